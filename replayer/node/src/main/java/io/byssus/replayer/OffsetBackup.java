package io.byssus.replayer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InterruptException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A permanent copy of the offsets of a generation's consumer groups. Kafka drops a group's offsets
 * a week after its last member stops, and the group would then process its input again.
 *
 * <p>Every commit is also written to the compacted topic {@code <application>.offsets}. A consumer
 * that commits in transactions writes both in the same transaction, so the copy is exact after any
 * crash. A consumer calls {@link #restore} for each assignment, which also covers a running process
 * that was disconnected from Kafka for a week.
 *
 * <p>A record's key is {@code GROUP TOPIC TOPIC_ID PARTITION} and its value {@code OFFSET
 * METADATA}, in UTF-8. The id keeps the offsets of a deleted topic from being applied to a new one
 * of the same name. Thread-safe; holds no client between calls.
 */
public final class OffsetBackup {
  private static final Logger log = LoggerFactory.getLogger(OffsetBackup.class);

  /** Each assignment reads the whole topic, so old commits and transaction markers go early. */
  private static final Map<String, String> TOPIC_SETTINGS =
      Map.of(
          "cleanup.policy", "compact",
          "retention.ms", "-1",
          "segment.bytes", String.valueOf(1 << 20),
          "delete.retention.ms", "600000");

  /** Closing a consumer waits for its last fetch, which finds no records. */
  private static final Map<String, Integer> SCAN_SETTINGS = Map.of("fetch.max.wait.ms", 10);

  private static final int RETENTION_CHECK_TIMEOUT_MILLIS = 2_000;
  private static final int TRANSACTION_TIMEOUT_MILLIS = 8_000;
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

  private final KafkaClients kafka;
  private final String clusterName;
  private final TopicPartition copy;
  private final Map<String, Uuid> topicIds = new ConcurrentHashMap<>();
  private final Map<String, String> warnings = new ConcurrentSkipListMap<>();

  /**
   * Does not connect to Kafka yet.
   *
   * @param application the prefix of the generation's topics, without the final dot
   */
  public OffsetBackup(KafkaClients kafka, String clusterName, String application) {
    this.kafka = kafka;
    this.clusterName = clusterName;
    this.copy = new TopicPartition(application + ".offsets", 0);
  }

  /**
   * Makes the group and the copy agree on newly assigned partitions. Call it first in {@code
   * onPartitionsAssigned}. If the group has an offset, the copy gets it: an older release or an
   * operator may have set it. Otherwise the group gets the copy's offset and metadata.
   *
   * @throws KafkaException if that fails. The caller must then close the consumer, which would
   *     otherwise start at the beginning
   */
  public void restore(Consumer<?, ?> consumer, Collection<TopicPartition> assigned) {
    if (assigned.isEmpty()) {
      return;
    }
    ConsumerGroupMetadata group = consumer.groupMetadata();
    Map<TopicPartition, OffsetAndMetadata> committed = consumer.committed(Set.copyOf(assigned));
    Map<TopicPartition, OffsetAndMetadata> differing = new HashMap<>();
    try (Topics topics = kafka.topics(clusterName)) {
      assigned.stream().map(TopicPartition::topic).distinct().forEach(t -> identify(topics, t));
      Map<String, OffsetAndMetadata> saved = read(topics);
      ListOffsetsResult earliest =
          topics
              .admin()
              .listOffsets(
                  assigned.stream().collect(Collectors.toMap(p -> p, p -> OffsetSpec.earliest())),
                  new ListOffsetsOptions().timeoutMs(RETENTION_CHECK_TIMEOUT_MILLIS));
      for (TopicPartition partition : assigned) {
        OffsetAndMetadata inGroup = committed.get(partition);
        OffsetAndMetadata inCopy = saved.get(key(group.groupId(), partition));
        OffsetAndMetadata offset = inGroup == null ? inCopy : inGroup;
        if (offset == null) {
          continue;
        }
        if (inGroup == null) {
          log.info(
              "Restoring offset {} of {} for group {}",
              offset.offset(),
              partition,
              group.groupId());
        }
        if (inGroup == null || inCopy == null || !value(inGroup).equals(value(inCopy))) {
          differing.put(partition, offset);
        }
        checkRetained(group.groupId(), partition, offset.offset(), earliest);
      }
    }
    if (!differing.isEmpty()) {
      commit(differing, group);
    }
  }

  private void identify(Topics topics, String topic) {
    TopicDescription found =
        topics
            .describe(topic)
            .orElseThrow(() -> new KafkaException("Assigned topic " + topic + " was not found"));
    topicIds.put(topic, found.topicId());
  }

  /** Skips a partition without a leader, which must not delay the other assigned partitions. */
  private void checkRetained(
      String group, TopicPartition partition, long next, ListOffsetsResult starts) {
    long earliest;
    try {
      earliest =
          Topics.get(starts.partitionResult(partition), "find the start of " + partition).offset();
    } catch (InterruptException e) {
      throw e;
    } catch (KafkaException e) {
      log.warn("Cannot check whether group {} has missed records: {}", group, e.getMessage());
      return;
    }
    if (next < earliest) {
      String warning =
          ("Kafka deleted offsets %d to %d of %s before group %s read them, so results may be"
                  + " incomplete; raise the topic's retention")
              .formatted(next, earliest - 1, partition, group);
      log.warn("{}", warning);
      warnings.put(group + " " + partition.topic(), warning);
    }
  }

  /** The group's generation fences the transaction, so a former member cannot overwrite a copy. */
  private void commit(Map<TopicPartition, OffsetAndMetadata> offsets, ConsumerGroupMetadata group) {
    String id = copy.topic() + "." + UUID.randomUUID();
    Producer<byte[], byte[]> producer =
        kafka.producer(
            id,
            Map.of("transactional.id", id, "transaction.timeout.ms", TRANSACTION_TIMEOUT_MILLIS));
    try {
      producer.initTransactions();
      producer.beginTransaction();
      sendOffsets(producer, offsets, group);
      producer.commitTransaction();
    } finally {
      producer.close(CLOSE_TIMEOUT);
    }
  }

  /** Like {@link Producer#sendOffsetsToTransaction}, and adds the copy to the same transaction. */
  public void sendOffsets(
      Producer<byte[], byte[]> producer,
      Map<TopicPartition, OffsetAndMetadata> offsets,
      ConsumerGroupMetadata group) {
    producer.sendOffsetsToTransaction(offsets, group);
    for (ProducerRecord<byte[], byte[]> record : records(group.groupId(), offsets)) {
      // If the send fails, so does the commit.
      var unused = producer.send(record);
    }
  }

  /** The records that copy a commit. Each partition must have been passed to {@link #restore}. */
  public List<ProducerRecord<byte[], byte[]>> records(
      String group, Map<TopicPartition, OffsetAndMetadata> offsets) {
    return offsets.entrySet().stream()
        .map(
            offset ->
                new ProducerRecord<>(
                    copy.topic(),
                    copy.partition(),
                    key(group, offset.getKey()).getBytes(UTF_8),
                    value(offset.getValue()).getBytes(UTF_8)))
        .toList();
  }

  /**
   * Whether neither Kafka nor the copy has an offset of the group. Then the group has never
   * committed, or its offsets expired under a release that kept no copy.
   */
  public boolean isEmpty(String group) {
    try (Topics topics = kafka.topics(clusterName)) {
      return topics.committed(group).isEmpty()
          && read(topics).keySet().stream().noneMatch(key -> key.startsWith(group + " "));
    }
  }

  /** Unread records that {@link #restore} found deleted; at most one line per group and topic. */
  public List<String> warnings() {
    return List.copyOf(warnings.values());
  }

  private Map<String, OffsetAndMetadata> read(Topics topics) {
    topics.create(copy.topic(), 1, TOPIC_SETTINGS);
    long end = topics.ends(List.of(copy)).get(copy);
    Map<String, OffsetAndMetadata> saved = new HashMap<>();
    try (var reader = kafka.consumer(copy.topic() + "." + UUID.randomUUID(), SCAN_SETTINGS)) {
      PartitionScan.scan(
          reader,
          copy,
          0,
          end,
          record -> {
            String[] value = new String(record.value(), UTF_8).split(" ", 2);
            saved.put(
                new String(record.key(), UTF_8),
                new OffsetAndMetadata(Long.parseLong(value[0]), value[1]));
            return true;
          });
    }
    return saved;
  }

  private String key(String group, TopicPartition partition) {
    Uuid id = Objects.requireNonNull(topicIds.get(partition.topic()), "not restored");
    return group + " " + partition.topic() + " " + id + " " + partition.partition();
  }

  private static String value(OffsetAndMetadata offset) {
    return offset.offset() + " " + offset.metadata();
  }
}
