package io.byssus.controlplane.backups;

import io.byssus.controlplane.log.LogProvisioner;
import io.byssus.model.Formats;
import io.byssus.model.Limits;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.proto.log.v1.Tick;
import io.byssus.runtime.kafka.Topics;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.RetriableException;

/**
 * Inspects, trims and seals a cluster's log. All methods block, and fail with a {@link
 * KafkaException}. For one thread.
 */
final class ClusterLog implements AutoCloseable {
  private static final Duration MAX_SEGMENT_AGE = Duration.ofHours(6);

  private final LogProvisioner kafka;
  private final Cluster cluster;
  private final String topic;
  private final Topics topics;

  /** What the control plane finds in Kafka. */
  enum Presence {
    OURS,
    /** The log's Kafka cluster no longer has the topic. */
    DELETED,
    /** Another Kafka cluster responds; the log may still exist elsewhere. */
    OTHER_KAFKA
  }

  /** A partition holds the offsets from {@code start}, and before {@code end}. */
  record Range(long start, long end) {}

  ClusterLog(LogProvisioner kafka, Cluster cluster) {
    this.kafka = kafka;
    this.cluster = cluster;
    this.topic = cluster.getLog().getTopic();
    this.topics = kafka.topics(cluster);
  }

  /** Call this before any change: Kafka's requests name a topic, not its id. */
  Presence presence() {
    String kafkaId =
        Topics.get(topics.admin().describeCluster().clusterId(), "read the cluster id");
    if (!kafkaId.equals(cluster.getLog().getKafkaClusterId())) {
      return Presence.OTHER_KAFKA;
    }
    Optional<String> id = topics.describe(topic).map(found -> found.topicId().toString());
    return id.equals(Optional.of(cluster.getLog().getTopicId())) ? Presence.OURS : Presence.DELETED;
  }

  /** The topic that a recovery has created to replace this log, if Kafka has one. */
  Optional<String> successor() {
    return Optional.of(topics.newestLog()).filter(newest -> !newest.equals(topic));
  }

  /** The offsets of every shard, by shard. */
  List<Range> ranges() {
    List<TopicPartition> partitions = partitions();
    Map<TopicPartition, Long> starts = topics.offsets(partitions, OffsetSpec.earliest());
    Map<TopicPartition, Long> ends = topics.ends(partitions);
    return partitions.stream().map(each -> new Range(starts.get(each), ends.get(each))).toList();
  }

  /** Like {@link #ranges}, but omits the shards whose partitions are offline or time out. */
  Map<Integer, Range> availableRanges() {
    // A request for a partition without a leader would wait for its whole timeout.
    Set<Integer> online =
        topics.describe(topic).stream()
            .flatMap(found -> found.partitions().stream())
            .filter(Topics::isOnline)
            .map(TopicPartitionInfo::partition)
            .filter(shard -> shard < cluster.getShardCount())
            .collect(Collectors.toSet());
    Map<Integer, Long> starts = availableOffsets(online, OffsetSpec.earliest());
    Map<Integer, Range> ranges = new HashMap<>();
    availableOffsets(starts.keySet(), OffsetSpec.latest())
        .forEach((shard, end) -> ranges.put(shard, new Range(starts.get(shard), end)));
    return ranges;
  }

  private Map<Integer, Long> availableOffsets(Set<Integer> shards, OffsetSpec spec) {
    Map<TopicPartition, OffsetSpec> request = new HashMap<>();
    shards.forEach(shard -> request.put(new TopicPartition(topic, shard), spec));
    ListOffsetsResult result = topics.admin().listOffsets(request);
    Map<Integer, Long> offsets = new HashMap<>();
    for (TopicPartition each : request.keySet()) {
      Topics.getUnless(
              RetriableException.class, result.partitionResult(each), "read the offsets of " + each)
          .ifPresent(found -> offsets.put(each.partition(), found.offset()));
    }
    return offsets;
  }

  private List<TopicPartition> partitions() {
    return Topics.partitions(topic, cluster.getShardCount());
  }

  /** Opens a reader of the log's records. */
  LogReader reader() {
    return new LogReader(kafka, topic);
  }

  /** The size of the largest copy of each partition, summed; 0 if Kafka's ACLs hide it. */
  long bytes() {
    List<Integer> brokers =
        topics.brokers().stream()
            .filter(broker -> !broker.isFenced())
            .map(broker -> broker.id())
            .toList();
    Map<Integer, Long> largest = new HashMap<>();
    Topics.getUnless(
            AuthorizationException.class,
            topics.admin().describeLogDirs(brokers).allDescriptions(),
            "read the size of topic " + topic)
        .orElse(Map.of())
        .values()
        .stream()
        .flatMap(directories -> directories.values().stream())
        .flatMap(directory -> directory.replicaInfos().entrySet().stream())
        .filter(copy -> copy.getKey().topic().equals(topic))
        .forEach(
            copy -> largest.merge(copy.getKey().partition(), copy.getValue().size(), Math::max));
    return largest.values().stream().mapToLong(Long::longValue).sum();
  }

  /**
   * Deletes the records before an offset of each given shard. If one fails, Kafka still trims the
   * others.
   */
  void trim(Map<Integer, Long> before) {
    Map<TopicPartition, RecordsToDelete> request = new HashMap<>();
    before.forEach(
        (shard, offset) ->
            request.put(new TopicPartition(topic, shard), RecordsToDelete.beforeOffset(offset)));
    Topics.get(topics.admin().deleteRecords(request).all(), "trim topic " + topic);
  }

  /** Deletes the dead letters that were appended before a time. */
  void trimDeadLetters(long beforeMs) {
    String letters = cluster.getLog().getDeadLetterTopic();
    if (topics.describe(letters).isEmpty()) {
      return;
    }
    TopicPartition partition = new TopicPartition(letters, 0);
    List<TopicPartition> only = List.of(partition);
    // The end is read first, so that a letter that arrives in between is kept.
    long end = topics.ends(only).get(partition);
    long kept = topics.offsets(only, OffsetSpec.forTimestamp(Math.max(0, beforeMs))).get(partition);
    long before = kept < 0 ? end : kept;
    if (before > topics.offsets(only, OffsetSpec.earliest()).get(partition)) {
      var request = Map.of(partition, RecordsToDelete.beforeOffset(before));
      Topics.get(topics.admin().deleteRecords(request).all(), "trim topic " + letters);
    }
  }

  /** Kafka frees only whole segments, so they must not be much older than a backup period. */
  void limitSegmentAge(BackupConfig config) {
    String millis = Long.toString(config.everyOrAtMost(MAX_SEGMENT_AGE).toMillis());
    if (!millis.equals(setting(TopicConfig.SEGMENT_MS_CONFIG))) {
      topics.configure(topic, Map.of(TopicConfig.SEGMENT_MS_CONFIG, millis));
    }
  }

  private String setting(String name) {
    return topics.config(topic).get(name).value();
  }

  /** Makes the log refuse all records, and returns whether every partition has refused a probe. */
  boolean seal(long nowMs) {
    topics.configure(topic, Map.of(TopicConfig.MAX_MESSAGE_BYTES_CONFIG, "0"));
    // A valid record, because a broker that has not seen the setting yet appends it.
    byte[] probe =
        LogRecord.newBuilder()
            .setFormatVersion(Formats.FIRST)
            .setWriterTimeMs(nowMs)
            .setTick(Tick.getDefaultInstance())
            .build()
            .toByteArray();
    try (Producer<byte[], byte[]> producer = kafka.producer(Map.of("enable.idempotence", false))) {
      List<Future<RecordMetadata>> sent =
          partitions().stream()
              .map(
                  each -> producer.send(new ProducerRecord<>(topic, each.partition(), null, probe)))
              .toList();
      return sent.stream()
          .map(each -> Topics.getUnless(RecordTooLargeException.class, each, "seal topic " + topic))
          .allMatch(Optional::isEmpty);
    }
  }

  /** Makes a sealed log accept records again, and returns whether it was sealed. */
  boolean unseal() {
    boolean sealed = setting(TopicConfig.MAX_MESSAGE_BYTES_CONFIG).equals("0");
    if (sealed) {
      String bytes = Integer.toString(Limits.MAX_LOG_RECORD_BYTES);
      topics.configure(topic, Map.of(TopicConfig.MAX_MESSAGE_BYTES_CONFIG, bytes));
    }
    return sealed;
  }

  /** Whether a partition has several copies, so that an appended record is committed later. */
  boolean isReplicated() {
    return topics.describe(topic).stream()
        .flatMap(found -> found.partitions().stream())
        .anyMatch(partition -> partition.replicas().size() > 1);
  }

  @Override
  public void close() {
    topics.close();
  }
}
