package io.byssus.replayer.sleep;

import com.google.protobuf.InvalidProtocolBufferException;
import io.byssus.proto.internal.v1.SleepRecord;
import io.byssus.runtime.ServiceLoop;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.InvalidOffsetException;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the topics of all {@link Sleepers} with one consumer, and reads and writes the topic of
 * sleep records. Owns one thread.
 */
final class SleepWatcher implements AutoCloseable {
  static final Duration KAFKA_TIMEOUT = Duration.ofSeconds(10);

  private static final Logger log = LoggerFactory.getLogger(SleepWatcher.class);
  private static final Duration POLL = Duration.ofMillis(250);
  private static final long LISTING_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** Each generation writes its record again after {@link SleepTimes#MAX_SLEEP}. */
  private static final Map<String, String> TOPIC_SETTINGS =
      Map.of(
          "cleanup.policy", "compact,delete",
          "retention.ms", "" + SleepTimes.MAX_SLEEP.multipliedBy(6).toMillis(),
          "segment.bytes", "" + (4 << 20));

  private static final Map<String, Object> CONSUMER_SETTINGS =
      Map.of(
          // The generation starts while its first record's transaction is still open.
          "isolation.level",
          "read_uncommitted",
          "auto.offset.reset",
          "none",
          "max.partition.fetch.bytes",
          64 << 10,
          // Only the offsets matter, and a damaged record must not stop the other partitions.
          "check.crcs",
          false);

  private final KafkaClients kafka;
  private final String clusterName;
  private final String clusterId;
  private final TopicPartition records;
  private final Sleepers sleepers;
  private final Clock clock;
  private final Runnable onLoaded;
  private final ServiceLoop loop;
  private volatile boolean loaded;

  SleepWatcher(
      KafkaClients kafka,
      String clusterName,
      String clusterId,
      Sleepers sleepers,
      Clock clock,
      Runnable onLoaded) {
    this.kafka = kafka;
    this.clusterName = clusterName;
    this.clusterId = clusterId;
    this.records = new TopicPartition(clusterName + ".sleeping-definitions", 0);
    this.sleepers = sleepers;
    this.clock = clock;
    this.onLoaded = onLoaded;
    this.loop = ServiceLoop.named("sleep-watcher").build(this::run);
  }

  SleepWatcher start() {
    loop.start();
    return this;
  }

  /** Whether the stored records have been read, or reading them has failed. */
  boolean isLoaded() {
    return loaded || !problem().isEmpty();
  }

  /** Why sleeping generations may not wake now; empty if they do. */
  String problem() {
    return loop.lastError();
  }

  /**
   * Stores a record that covers all timers, for the other replayers and for the next start.
   *
   * @throws KafkaException if that fails
   */
  void store(SleepRecord record) {
    SleepRecord own = record.toBuilder().setClusterId(clusterId).build();
    try (Topics topics = kafka.topics(clusterName, KAFKA_TIMEOUT);
        var producer = kafka.producer("byssus-sleep", KAFKA_TIMEOUT, Map.of())) {
      if (topics.describe(records.topic()).isEmpty()) {
        topics.create(records.topic(), 1, TOPIC_SETTINGS);
      }
      byte[] key = (clusterId + " " + record.getGeneration()).getBytes(StandardCharsets.UTF_8);
      Topics.get(
          producer.send(new ProducerRecord<>(records.topic(), 0, key, own.toByteArray())),
          "write to topic " + records.topic());
    }
  }

  private void run() {
    Consumer<byte[], byte[]> consumer = kafka.consumer("byssus-sleep-watcher", CONSUMER_SETTINGS);
    try (Topics topics = kafka.topics(clusterName, KAFKA_TIMEOUT)) {
      var session = new Session(consumer, topics);
      while (loop.isOpen()) {
        sleepers.advanceTime(clock.millis());
        session.step();
        loop.succeeded();
      }
    } finally {
      consumer.close(CloseOptions.timeout(Duration.ZERO));
    }
  }

  @Override
  public void close() {
    loop.close();
  }

  /** The state of one consumer. */
  private final class Session {
    private final Consumer<byte[], byte[]> consumer;
    private final Topics topics;
    private boolean assigned;
    private long listAt = System.nanoTime();

    /** The end of the topic of records when the consumer began to read it. */
    private long loadEnd;

    Session(Consumer<byte[], byte[]> consumer, Topics topics) {
      this.consumer = consumer;
      this.topics = topics;
    }

    void step() {
      sleepers.takeAssignment(!assigned).ifPresent(this::assign);
      assigned = true;
      if (System.nanoTime() - listAt >= 0 && !(readsRecords() && sleepers.all().isEmpty())) {
        listTopics();
        listAt = System.nanoTime() + LISTING_INTERVAL_NANOS;
      }
      if (consumer.assignment().isEmpty()) {
        markLoaded();
        loop.pause(POLL);
        return;
      }
      try {
        take(consumer.poll(POLL));
        if (!loaded && (!readsRecords() || consumer.position(records, KAFKA_TIMEOUT) >= loadEnd)) {
          markLoaded();
        }
      } catch (InvalidOffsetException e) {
        sleepers.wake(e.partitions()::contains);
        if (e.partitions().contains(records)) {
          consumer.seekToBeginning(Set.of(records));
        }
      } catch (TopicAuthorizationException e) {
        sleepers.wake(partition -> e.unauthorizedTopics().contains(partition.topic()));
        if (e.unauthorizedTopics().contains(records.topic())) {
          throw e;
        }
      } catch (KafkaException e) {
        // The failure names no partition, and may repeat, so the ends decide instead.
        if (loop.isOpen()) {
          topics.ends(consumer.assignment()).forEach(sleepers::reached);
        }
        throw e;
      }
    }

    private boolean readsRecords() {
      return consumer.assignment().contains(records);
    }

    private void markLoaded() {
      if (!loaded) {
        loaded = true;
        onLoaded.run();
      }
    }

    private void assign(Sleepers.Assignment assignment) {
      Set<TopicPartition> all = new HashSet<>(assignment.partitions());
      if (readsRecords()) {
        all.add(records);
      }
      consumer.assign(all);
      assignment.seeks().forEach(consumer::seek);
    }

    private void take(ConsumerRecords<byte[], byte[]> polled) {
      polled.records(records).forEach(this::load);
      polled.nextOffsets().forEach((partition, next) -> sleepers.reached(partition, next.offset()));
    }

    private void load(ConsumerRecord<byte[], byte[]> stored) {
      try {
        SleepRecord record =
            SleepRecord.parseFrom(stored.value() == null ? new byte[0] : stored.value());
        if (record.getClusterId().equals(clusterId)) {
          sleepers.store(record);
        }
      } catch (InvalidProtocolBufferException e) {
        // Without a record, its generation starts.
        log.warn("Skipping an invalid record in {} at offset {}", stored.topic(), stored.offset());
      }
    }

    private void listTopics() {
      List<Sleepers.Sleeper> asked = sleepers.all();
      NavigableMap<String, String> ids = new TreeMap<>();
      Topics.get(topics.admin().listTopics().listings(), "list topics")
          .forEach(topic -> ids.put(topic.name(), topic.topicId().toString()));
      if (ids.containsKey(records.topic()) && !readsRecords()) {
        loadEnd = topics.ends(List.of(records)).get(records);
        Set<TopicPartition> all = new HashSet<>(consumer.assignment());
        all.add(records);
        consumer.assign(all);
        consumer.seekToBeginning(Set.of(records));
      }
      sleepers.compareTopics(asked, ids, partitionCounts(ids.keySet()));
    }

    /** Only users add partitions, and only to their own topics. */
    private Map<String, Integer> partitionCounts(Set<String> existing) {
      List<String> names =
          consumer.assignment().stream()
              .map(TopicPartition::topic)
              .distinct()
              .filter(topic -> existing.contains(topic) && !Topics.isInternal(clusterName, topic))
              .toList();
      Map<String, Integer> counts = new HashMap<>();
      topics.describe(names).forEach(topic -> counts.put(topic.name(), topic.partitions().size()));
      return counts;
    }
  }
}
