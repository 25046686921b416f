package io.byssus.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.clustermap.health.SkippedChanges;
import io.byssus.engine.StoredWarnings.Gap;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.TopicReader;
import io.byssus.runtime.kafka.TopicSpec;
import io.byssus.runtime.kafka.Topics;
import java.time.Clock;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.OffsetSpec;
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
 * of the same name, even if a running consumer has committed them to the group. The topic also
 * holds {@link StoredWarnings}, which every {@link #restore} loads, so they outlast restarts and
 * changes of owner. Thread-safe; holds no client between calls.
 */
public final class OffsetBackup {
  private static final Logger log = LoggerFactory.getLogger(OffsetBackup.class);

  private static final Clock CLOCK = Clock.systemUTC();
  private static final int RETENTION_CHECK_TIMEOUT_MILLIS = 2_000;
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

  private final KafkaClients kafka;
  private final String clusterName;
  private final TopicSpec topic;
  private final TopicPartition copy;
  private final Map<TopicPartition, Uuid> topicIds = new ConcurrentHashMap<>();
  private final StoredWarnings warnings = new StoredWarnings();

  /**
   * The copy of a committed offset.
   *
   * @param timestampMs when it was written
   */
  public record Saved(OffsetAndMetadata offset, long timestampMs) {}

  /**
   * Does not connect to Kafka yet.
   *
   * @param application the prefix of the generation's topics, without the final dot
   */
  public OffsetBackup(KafkaClients kafka, String clusterName, String application) {
    this.kafka = kafka;
    this.clusterName = clusterName;
    this.topic = topic(application);
    this.copy = new TopicPartition(topic.name(), 0);
  }

  /** The copy's topic. Each assignment reads all of it, so old commits and markers go early. */
  public static TopicSpec topic(String application) {
    Map<String, String> settings =
        Map.of(
            "cleanup.policy", "compact",
            "retention.ms", "-1",
            "segment.bytes", String.valueOf(1 << 20),
            "delete.retention.ms", "600000");
    return new TopicSpec(application + ".offsets", 1, settings);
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
    restore(consumer, assigned, current -> {});
  }

  /**
   * Like {@link #restore(Consumer, Collection)}.
   *
   * @param check receives the copies from which the group continues, before any is written again
   */
  public void restore(
      Consumer<?, ?> consumer,
      Collection<TopicPartition> assigned,
      java.util.function.Consumer<Map<TopicPartition, Saved>> check) {
    if (assigned.isEmpty()) {
      return;
    }
    ConsumerGroupMetadata group = consumer.groupMetadata();
    Map<TopicPartition, OffsetAndMetadata> committed = consumer.committed(Set.copyOf(assigned));
    Map<TopicPartition, OffsetAndMetadata> differing = new HashMap<>();
    Map<TopicPartition, Saved> current = new HashMap<>();
    try (Topics topics = kafka.topics(clusterName)) {
      identify(topics, assigned);
      Map<String, Saved> saved = read(topics);
      saved.forEach((key, value) -> warnings.load(key, value.offset()));
      checkRecreated(group.groupId(), assigned, saved);
      ListOffsetsResult earliest =
          topics
              .admin()
              .listOffsets(
                  assigned.stream().collect(Collectors.toMap(p -> p, p -> OffsetSpec.earliest())),
                  new ListOffsetsOptions().timeoutMs(RETENTION_CHECK_TIMEOUT_MILLIS));
      for (TopicPartition partition : assigned) {
        OffsetAndMetadata inGroup = committed.get(partition);
        Saved copied = saved.get(key(group.groupId(), partition));
        OffsetAndMetadata inCopy = copied == null ? null : copied.offset();
        OffsetAndMetadata offset = inGroup == null ? inCopy : inGroup;
        if (offset == null) {
          continue;
        }
        Uuid id = topicIds.get(partition);
        String suffix = " " + partition.partition();
        if (inCopy == null
            && ofDeletedTopics(saved, group.groupId(), partition.topic(), id, suffix)
                .anyMatch(old -> old.offset().offset() == inGroup.offset())) {
          log.warn(
              "Consumer group {} reads {} from offset 0, because the topic was deleted and"
                  + " recreated",
              group.groupId(),
              partition);
          offset = new OffsetAndMetadata(0);
        }
        if (inCopy != null && inCopy.offset() == offset.offset()) {
          current.put(partition, copied);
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
    check.accept(current);
    if (!differing.isEmpty()) {
      commit(differing, group);
    }
  }

  /** Stores the ids of event topics, and a warning for each that has replaced another. */
  private void checkRecreated(
      String group, Collection<TopicPartition> assigned, Map<String, Saved> saved) {
    Map<String, Uuid> ids = new HashMap<>();
    assigned.forEach(partition -> ids.put(partition.topic(), topicIds.get(partition)));
    ids.keySet().removeIf(name -> Topics.isInternal(clusterName, name));
    ids.forEach(
        (name, id) ->
            StoredWarnings.keysForTopic(saved, group, name, id, CLOCK.millis())
                .forEach(key -> store(key, new OffsetAndMetadata(0))));
  }

  /** A partition that stays assigned keeps its id, since its position belongs to that topic. */
  private void identify(Topics topics, Collection<TopicPartition> assigned) {
    Map<String, Uuid> ids = new HashMap<>();
    for (TopicPartition partition : assigned) {
      topicIds.put(partition, ids.computeIfAbsent(partition.topic(), topic -> id(topics, topic)));
    }
  }

  private static Uuid id(Topics topics, String topic) {
    return topics
        .describe(topic)
        .orElseThrow(() -> new KafkaException("Topic " + topic + " was not found"))
        .topicId();
  }

  /** When a group last committed an offset of a deleted topic with this name; empty if never. */
  public OptionalLong lastCommitToDeletedTopicMs(String group, String topic) {
    try (Topics topics = kafka.topics(clusterName)) {
      return ofDeletedTopics(read(topics), group, topic, id(topics, topic), "")
          .mapToLong(Saved::timestampMs)
          .max();
    }
  }

  /** The copies of a group's offsets. Afterwards, {@link #records} accepts these partitions. */
  public Map<TopicPartition, Saved> saved(String group, Collection<TopicPartition> partitions) {
    try (Topics topics = kafka.topics(clusterName)) {
      identify(topics, partitions);
      Map<String, Saved> all = read(topics);
      return partitions.stream()
          .filter(partition -> all.containsKey(key(group, partition)))
          .collect(Collectors.toMap(p -> p, p -> all.get(key(group, p))));
    }
  }

  /** The copies whose keys end with {@code suffix} and have another topic id. */
  private static Stream<Saved> ofDeletedTopics(
      Map<String, Saved> saved, String group, String topic, Uuid id, String suffix) {
    String prefix = group + " " + topic + " ";
    return saved.keySet().stream()
        .filter(key -> key.startsWith(prefix) && !key.startsWith(prefix + id))
        .filter(key -> key.endsWith(suffix))
        .map(saved::get);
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
    checkRetained(group, partition, next, earliest);
  }

  /**
   * Stores a warning if Kafka has deleted records that a group has not read.
   *
   * @param next the next offset that the group wants
   * @param earliest the first offset that the partition has
   * @throws KafkaException if the warning could not be stored; the group must not skip them then
   */
  public void checkRetained(String group, TopicPartition partition, long next, long earliest) {
    var gap = new Gap(group, partition.toString(), next, earliest, CLOCK.millis());
    if (next < earliest && !warnings.covers(gap)) {
      log.warn("{}", gap.skipped("").warning());
      store(gap.key(), gap.value());
    }
  }

  /**
   * Stores a warning, which {@link #warnings} then returns.
   *
   * @throws KafkaException if that fails; the caller must not skip the changes then
   */
  public void addWarning(SkippedChanges skipped) {
    log.warn("{}: {}", copy.topic(), skipped.warning());
    try (Topics topics = kafka.topics(clusterName)) {
      topics.create(List.of(topic));
    }
    store(StoredWarnings.key(skipped), new OffsetAndMetadata(0));
  }

  private void store(String key, OffsetAndMetadata value) {
    try (Producer<byte[], byte[]> producer = kafka.producer(copy.topic() + ".gap", Map.of())) {
      Topics.get(producer.send(record(key, value)), "store a warning in " + copy.topic());
    }
    warnings.load(key, value);
  }

  /** Loads the stored warnings, for a caller that does not {@link #restore} offsets. */
  public void loadWarnings() {
    try (Topics topics = kafka.topics(clusterName)) {
      if (topics.describe(copy.topic()).isPresent()) {
        read(topics).forEach((key, value) -> warnings.load(key, value.offset()));
      }
    }
  }

  /** The group's generation fences the transaction, so a former member cannot overwrite a copy. */
  private void commit(Map<TopicPartition, OffsetAndMetadata> offsets, ConsumerGroupMetadata group) {
    Producer<byte[], byte[]> producer = kafka.transactionalProducer(copy.topic(), Map.of());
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
      var _ = producer.send(record);
    }
  }

  /** The records that copy a commit. Each partition must have been passed to {@link #restore}. */
  public List<ProducerRecord<byte[], byte[]>> records(
      String group, Map<TopicPartition, OffsetAndMetadata> offsets) {
    return offsets.entrySet().stream()
        .map(offset -> record(key(group, offset.getKey()), offset.getValue()))
        .toList();
  }

  private ProducerRecord<byte[], byte[]> record(String key, OffsetAndMetadata offset) {
    return new ProducerRecord<>(
        copy.topic(), copy.partition(), key.getBytes(UTF_8), value(offset).getBytes(UTF_8));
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

  /** The warnings about the changes that were skipped in the last week. Does not block. */
  public List<String> warnings() {
    return warnings.shown(CLOCK.millis());
  }

  /** The changes that were skipped at any time. Does not block. */
  public List<SkippedChanges> losses() {
    return warnings.losses();
  }

  /** The number of offsets that were found deleted unread in the last week. */
  public long deletedUnread() {
    return warnings.deletedUnread(CLOCK.millis());
  }

  private Map<String, Saved> read(Topics topics) {
    topics.create(List.of(topic));
    Map<String, Saved> saved = new HashMap<>();
    try (var reader = new TopicReader(kafka, copy.topic())) {
      reader.scanAll(
          List.of(copy),
          record -> {
            String[] value = new String(record.value(), UTF_8).split(" ", 2);
            saved.put(
                new String(record.key(), UTF_8),
                new Saved(
                    new OffsetAndMetadata(Long.parseLong(value[0]), value[1]), record.timestamp()));
            return true;
          });
    }
    return saved;
  }

  private String key(String group, TopicPartition partition) {
    Uuid id =
        Objects.requireNonNull(
            topicIds.get(partition), "the partition's offsets have not been restored yet");
    return group + " " + partition.topic() + " " + id + " " + partition.partition();
  }

  private static String value(OffsetAndMetadata offset) {
    return offset.offset() + " " + offset.metadata();
  }
}
