package io.byssus.changes.source;

import io.byssus.tables.ChangeTopics;
import io.byssus.tables.TableName;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.connect.errors.ConnectException;

/** Creates the topics of tables, and finds where they end. For one thread. */
final class TableTopics implements AutoCloseable {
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

  private static final long WAIT_NANOS = TimeUnit.MINUTES.toNanos(2);
  private static final long RETRY_MILLIS = 100;

  private final Admin admin;
  private final ChangeTopics names;
  private final int partitions;
  private final Map<TableName, String> created = new HashMap<>();
  private final Set<String> others = new HashSet<>();
  private Set<TableName> tables;

  TableTopics(Admin admin, ChangeTopics names, int partitions) {
    this.admin = admin;
    this.names = names;
    this.partitions = partitions;
  }

  /** How many partitions each topic has. */
  int partitions() {
    return partitions;
  }

  /** The tables that have a topic, also by an earlier task; without those that were forgotten. */
  Set<TableName> tables() {
    if (tables == null) {
      tables = new HashSet<>(created.keySet());
      names().forEach(topic -> names.table(topic).ifPresent(tables::add));
    }
    return Set.copyOf(tables);
  }

  /** Takes note that there is no such table any more; its topic stays. */
  void forget(TableName table) {
    created.remove(table);
    if (tables != null) {
      tables.remove(table);
    }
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
    return other(names.positions(), Map.of("retention.ms", "3600000"));
  }

  private String other(String topic, Map<String, String> settings) {
    if (!others.contains(topic)) {
      create(topic, 1, settings);
      ends(topic, 1);
      others.add(topic);
    }
    return topic;
  }

  /** The topic of a table, which takes records. */
  String topic(TableName table) {
    String known = created.get(table);
    if (known == null) {
      known = names.topic(table);
      create(known, partitions, SETTINGS);
      // A topic answers before its brokers host it, and the first records would be lost.
      ends(known, partitions);
      created.put(table, known);
      if (tables != null) {
        tables.add(table);
      }
    }
    return known;
  }

  /** The end of each partition of a table's topic: the offset that its next record gets. */
  List<Long> ends(TableName table) {
    return ends(topic(table), partitions);
  }

  private Set<String> names() {
    try {
      return admin.listTopics().names().get();
    } catch (ExecutionException e) {
      throw new ConnectException("Kafka's topics are unknown: " + e.getCause().getMessage(), e);
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  private void create(String topic, int partitions, Map<String, String> settings) {
    var wanted = new NewTopic(topic, Optional.of(partitions), Optional.empty()).configs(settings);
    try {
      admin.createTopics(List.of(wanted)).all().get();
    } catch (ExecutionException e) {
      if (!(e.getCause() instanceof TopicExistsException)) {
        throw new ConnectException(
            "topic " + topic + " was not created: " + e.getCause().getMessage(), e.getCause());
      }
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  private List<Long> ends(String topic, int partitions) {
    Map<TopicPartition, OffsetSpec> question = new HashMap<>();
    for (int p = 0; p < partitions; p++) {
      question.put(new TopicPartition(topic, p), OffsetSpec.latest());
    }
    long deadline = System.nanoTime() + WAIT_NANOS;
    while (true) {
      try {
        var answers = admin.listOffsets(question).all().get();
        long[] ends = new long[partitions];
        answers.forEach((partition, end) -> ends[partition.partition()] = end.offset());
        return Arrays.stream(ends).boxed().toList();
      } catch (ExecutionException e) {
        if (!(e.getCause() instanceof RetriableException) || System.nanoTime() > deadline) {
          throw new ConnectException(
              "the end of topic " + topic + " is unknown: " + e.getCause().getMessage(),
              e.getCause());
        }
        pause();
      } catch (InterruptedException e) {
        throw interrupted(e);
      }
    }
  }

  private static void pause() {
    try {
      Thread.sleep(RETRY_MILLIS);
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  private static ConnectException interrupted(InterruptedException e) {
    Thread.currentThread().interrupt();
    return new ConnectException("interrupted while waiting for Kafka", e);
  }

  @Override
  public void close() {
    admin.close();
  }
}
