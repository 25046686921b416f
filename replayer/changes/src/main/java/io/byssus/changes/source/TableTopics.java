package io.byssus.changes.source;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.byssus.keys.TableName;
import io.byssus.runtime.Await;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.TopicReader;
import io.byssus.runtime.kafka.TopicSpec;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.ChangeTopics;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.connect.errors.ConnectException;

/** Creates the topics of tables, and finds where they end. For one thread. */
class TableTopics implements AutoCloseable {
  /**
   * A row as it was and as it is, each as large as the store takes, and what stands around them.
   */
  static final int MOST_RECORD_BYTES = 3 * 1024 * 1024;

  private static final long WEEK_MILLIS = TimeUnit.DAYS.toMillis(7);
  private static final Map<String, String> SETTINGS =
      Map.of(
          "cleanup.policy", "compact",
          "retention.ms", "-1",
          // A reader that is at most a week behind finds every change and every delete.
          "min.compaction.lag.ms", String.valueOf(WEEK_MILLIS),
          "delete.retention.ms", String.valueOf(WEEK_MILLIS),
          "max.message.bytes", String.valueOf(MOST_RECORD_BYTES));

  private static final Map<String, String> SHORT_LIVED =
      Map.of("retention.ms", "3600000", "segment.ms", "3600000");

  /** The partitions that one request creates. Brokers must host them within a timeout. */
  private static final int BATCH_PARTITIONS = 500;

  private static final Duration RETRY_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);

  private final Topics kafka;
  private final TopicReader reader;
  private final ChangeTopics names;
  private final int partitions;
  private final Map<TableName, String> created = new HashMap<>();
  private final Set<String> others = new HashSet<>();
  private Set<TableName> tables;

  /** Connects with the settings of a connector's clients. */
  static TableTopics open(
      KafkaClients clients, Map<String, Object> settings, ChangeTopics names, int partitions) {
    return new TableTopics(
        new Topics(clients.admin(names.prefix() + "topics", settings), names.cluster()),
        new TopicReader(clients, names.prefix() + "ends", RETRY_TIMEOUT, settings),
        names,
        partitions);
  }

  TableTopics(Topics kafka, TopicReader reader, ChangeTopics names, int partitions) {
    this.kafka = kafka;
    this.reader = reader;
    this.names = names;
    this.partitions = partitions;
  }

  /** How many partitions each topic has. */
  int partitions() {
    return partitions;
  }

  /** The tables that have a topic, also by an earlier task. */
  Set<TableName> tables() {
    if (tables == null) {
      tables = new HashSet<>(created.keySet());
      kafka.names().forEach(topic -> names.table(topic).ifPresent(tables::add));
    }
    return Set.copyOf(tables);
  }

  /** The name of the change source. */
  String source() {
    return names.source();
  }

  /** The topic of requests for snapshots, which takes records. */
  String requests() {
    return other(names.requests(), Map.of("retention.ms", "-1"));
  }

  /** The topic of records that are written for their position alone, which takes records. */
  String positions() {
    return other(names.positions(), SHORT_LIVED);
  }

  /** The topic of probes, which is created if necessary. */
  String probes() {
    return other(names.probes(), SHORT_LIVED);
  }

  /** The topic of cuts, which is created if necessary. */
  String cuts() {
    return other(names.cuts(), SHORT_LIVED);
  }

  /** The table of a topic; empty if there is no such topic of this source. */
  Optional<TableName> table(String topic) {
    return names.table(topic).filter(table -> kafka.describe(topic).isPresent());
  }

  /** Creates the topic for the schema history, which Debezium would create with fewer copies. */
  void createSchemaHistory() {
    other(
        names.schemaHistory(),
        Map.of("cleanup.policy", "delete", "retention.ms", "-1", "retention.bytes", "-1"));
  }

  private String other(String topic, Map<String, String> settings) {
    if (!others.contains(topic)) {
      kafka.create(topic, 1, settings);
      others.add(topic);
    }
    return topic;
  }

  /** The topic of a table, which takes records. */
  String topic(TableName table) {
    if (!created.containsKey(table)) {
      create(List.of(table), count -> {});
    }
    return created.get(table);
  }

  /**
   * Creates the missing topics of some tables, in batches.
   *
   * @param progress receives the number of finished tables before each batch
   */
  void create(List<TableName> wanted, IntConsumer progress) {
    int done = 0;
    for (List<TableName> batch :
        Lists.partition(wanted, Math.max(1, BATCH_PARTITIONS / partitions))) {
      progress.accept(done);
      kafka.create(
          batch.stream()
              .map(one -> new TopicSpec(names.topic(one), partitions, SETTINGS))
              .toList());
      batch.forEach(table -> created.put(table, names.topic(table)));
      if (tables != null) {
        tables.addAll(batch);
      }
      done += batch.size();
    }
  }

  /** The end of each partition of a table's topic: the offset that its next record gets. */
  List<Long> ends(TableName table) {
    return ends(topic(table));
  }

  /** As {@link #ends(TableName)}, for an existing topic. */
  List<Long> ends(String topic) {
    return ends(topic, partitions);
  }

  /** The offset after the last committed record in each partition of an existing topic. */
  List<Long> recordEnds(String topic) {
    List<TopicPartition> all = Topics.partitions(topic, partitions);
    List<Long> ends = ends(topic);
    Map<TopicPartition, Long> found =
        reader.recordEnds(Maps.toMap(all, partition -> ends.get(partition.partition())));
    return all.stream().map(found::get).toList();
  }

  /** The offset that the next request for a snapshot gets. */
  long requestsEnd() {
    return ends(requests(), 1).get(0);
  }

  private List<Long> ends(String topic, int count) {
    List<TopicPartition> all = Topics.partitions(topic, count);
    // A broker may not have received a new topic yet, and Kafka may be restarting.
    Await.Poll<Optional<Map<TopicPartition, Long>>, RuntimeException> ends =
        () -> {
          try {
            return Optional.of(kafka.ends(all));
          } catch (KafkaException e) {
            if (e.getCause() instanceof RetriableException) {
              return Optional.empty();
            }
            throw e;
          }
        };
    try {
      Map<TopicPartition, Long> found =
          Await.present(RETRY_TIMEOUT, RETRY_INTERVAL, ends)
              .orElseThrow(
                  () ->
                      new ConnectException(
                          "Kafka did not report the end of topic " + topic + " in time"));
      return all.stream().map(found::get).toList();
    } catch (InterruptedException e) {
      throw new InterruptException(e);
    }
  }

  @Override
  public void close() {
    try (kafka) {
      reader.close();
    }
  }
}
