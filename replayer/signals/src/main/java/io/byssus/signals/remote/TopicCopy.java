package io.byssus.signals.remote;

import static io.byssus.signals.remote.StoredPositions.COPY_ID;
import static io.byssus.signals.remote.StoredPositions.TOPIC_ID;

import com.google.common.base.Utf8;
import com.google.common.collect.Maps;
import io.byssus.clustermap.health.SkippedChanges;
import io.byssus.definitions.CopiedTopic;
import io.byssus.definitions.family.CopyProgress;
import io.byssus.runtime.kafka.Topics;
import io.byssus.signals.remote.CopyWarnings.Cause;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidPartitionsException;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The copy of one topic. Its state is in Kafka Connect's offsets, so it is committed with the
 * events: the ids of the other cluster, of its topic and of the copy, the warnings, and a position
 * for each partition. A position's key has the ids of both topics, so it never applies to a topic
 * that was created again. For one thread.
 */
final class TopicCopy {
  private static final Logger log = LoggerFactory.getLogger(TopicCopy.class);
  private static final Schema BYTES = Schema.OPTIONAL_BYTES_SCHEMA;
  private static final String CLUSTER_ID = "clusterId";

  /** What Kafka adds to a header, at most. */
  private static final int HEADER_OVERHEAD_BYTES = 10;

  private final Surroundings task;
  private final CopiedTopic name;
  private final String copy;

  /**
   * The offsets to read next, and those of them that records have carried. Each has the leader
   * epoch of the record before it, if that is known: an offset alone stays valid in a log that was
   * truncated and has grown again.
   */
  private final Map<TopicPartition, OffsetAndMetadata> positions = new HashMap<>();

  private final Map<TopicPartition, OffsetAndMetadata> carried = new HashMap<>();

  /** Empty until the copy exists, and its state is known. */
  private String copyId = "";

  private String clusterId = "";
  private String topicId = "";
  private int partitions;
  private CopyWarnings warnings = new CopyWarnings(Map.of());
  private CopyTime time = new CopyTime(0);

  /**
   * What the topics of a task share.
   *
   * @param local this cluster's topics
   * @param output takes records, which are committed together before the next {@link #advance}
   */
  record Surroundings(
      CopyConfig config,
      Topics local,
      OffsetStorageReader offsets,
      Consumer<SourceRecord> output,
      Clock clock) {}

  TopicCopy(Surroundings task, String topic) {
    this.task = task;
    this.name = new CopiedTopic(task.config.source(), topic);
    this.copy = name.copy(task.config.clusterName());
  }

  /** The name of the copy. */
  String copy() {
    return copy;
  }

  /** Whether the copy exists, and its state is known. */
  boolean isOpen() {
    return !copyId.isEmpty();
  }

  /** Continues from the stored state, if that belongs to this copy. */
  boolean resume(TopicDescription local) {
    Map<String, Object> state = task.offsets.offset(stateKey());
    if (state == null || !local.topicId().toString().equals(state.get(COPY_ID))) {
      return false;
    }
    task.local.configure(copy, task.config.topicSettings());
    CopyProgress last =
        CopyProgress.read(task.local, task.config.clusterName())
            .getOrDefault(copy, CopyProgress.UNKNOWN);
    open(local, (String) state.get(CLUSTER_ID), (String) state.get(TOPIC_ID));
    partitions = Math.max(partitions, last.partitions());
    warnings = new CopyWarnings(state);
    time = new CopyTime(last.asOfMs());
    return true;
  }

  private void open(TopicDescription local, String cluster, String topic) {
    copyId = local.topicId().toString();
    clusterId = cluster;
    topicId = topic;
    partitions = local.partitions().size();
    warnings = new CopyWarnings(Map.of());
    time = new CopyTime(0);
    positions.clear();
    carried.clear();
  }

  /** Closes a copy that was deleted, until {@link #follow} begins another. */
  void closeUnless(Optional<TopicDescription> local) {
    if (local.filter(found -> found.topicId().toString().equals(copyId)).isEmpty()) {
      copyId = "";
    }
  }

  /**
   * Adapts the copy to the other cluster's topic.
   *
   * @param reader its consumer is rewound if the positions change
   * @return why the topic must not be copied; empty if it may
   */
  Optional<String> follow(String cluster, TopicDescription topic, RemoteReader reader) {
    Optional<String> expected = task.config.clusterId();
    if (expected.filter(id -> !id.equals(cluster)).isPresent()) {
      return Optional.of(
          "the addresses lead to Kafka cluster %s, but 'clusterId' is %s; correct one of them"
              .formatted(cluster, expected.get()));
    }
    if (!isOpen()) {
      reader.rewind();
      begin(cluster, topic, reader.topics());
    }
    if (!cluster.equals(clusterId) && expected.isEmpty()) {
      return Optional.of(
          ("the addresses lead to Kafka cluster %s, but the events were copied from cluster %s."
                  + " Correct the addresses, or set 'clusterId: %1$s' to copy the new cluster's"
                  + " topics from their start")
              .formatted(cluster, clusterId));
    }
    if (!cluster.equals(clusterId) || !isOf(topic)) {
      reader.rewind();
      replace(cluster, topic);
    }
    addPartitions(topic);
    positions.forEach(this::carry);
    return Optional.empty();
  }

  /** Whether the positions belong to this topic, and not to an earlier one of its name. */
  boolean isOf(TopicDescription topic) {
    return topic.topicId().toString().equals(topicId);
  }

  private void begin(String cluster, TopicDescription topic, Topics remote) {
    TopicDescription local = create(topic.partitions().size());
    // Before the state is read: a copy's state is committed before its first event.
    boolean empty =
        task.local.ends(Topics.partitions(local)).values().stream().allMatch(e -> e == 0);
    if (resume(local)) {
      return;
    }
    if (!empty) {
      log.warn("Deleting topic {}, which a deleted source of the same name has left", copy);
      var old = TopicCollection.ofTopicIds(List.of(local.topicId()));
      Topics.getUnless(
          UnknownTopicIdException.class,
          task.local.admin().deleteTopics(old).all(),
          "delete topic " + copy);
      throw new KafkaException("the copy of topic " + name.topic() + " is being created again");
    }
    Map<TopicPartition, Long> starts =
        remote.offsets(Topics.partitions(topic), OffsetSpec.earliest());
    new CopyStarts(task.config.local(), task.local, task.config.clusterName(), name)
        .store(local, starts);
    open(local, cluster, topic.topicId().toString());
    starts.forEach((partition, start) -> positions.put(partition, new OffsetAndMetadata(start)));
    positions.forEach(this::carry);
    carryState();
  }

  private TopicDescription create(int count) {
    return task.local.create(copy, count, task.config.topicSettings(), task.local.replication());
  }

  private void replace(String cluster, TopicDescription topic) {
    String change =
        cluster.equals(clusterId)
            ? "was deleted and created again on the other Kafka cluster"
            : "is now copied from Kafka cluster " + cluster;
    clusterId = cluster;
    topicId = topic.topicId().toString();
    positions.clear();
    carried.clear();
    time = new CopyTime(time.asOfMs());
    warn(
        Cause.REPLACED,
        "topic %s %s. The new topic is read from its start, but unread events of the old one are lost"
            .formatted(name, change));
  }

  /** A partition without a position begins at offset 0, so that expired events are reported. */
  private void addPartitions(TopicDescription topic) {
    int count = topic.partitions().size();
    if (partitions < count) {
      var increase = Map.of(copy, NewPartitions.increaseTo(count));
      Topics.getUnless(
          InvalidPartitionsException.class,
          task.local.admin().createPartitions(increase).all(),
          "add partitions to topic " + copy);
      partitions = create(count).partitions().size();
      if (partitions < count) {
        throw new KafkaException("the brokers do not have the new partitions of " + copy + " yet");
      }
    }
    Map<Map<String, String>, TopicPartition> added = new HashMap<>();
    Topics.partitions(topic).stream()
        .filter(partition -> !positions.containsKey(partition))
        .forEach(partition -> added.put(positionKey(partition), partition));
    if (!added.isEmpty()) {
      Map<Map<String, String>, Map<String, Object>> stored = task.offsets.offsets(added.keySet());
      added.forEach(
          (key, partition) -> {
            OffsetAndMetadata position = StoredPositions.decode(stored.get(key));
            positions.put(partition, position);
            carried.put(partition, position);
          });
    }
  }

  /** The offsets to read next. */
  Map<TopicPartition, OffsetAndMetadata> positions() {
    return positions;
  }

  private Map<TopicPartition, Long> offsets() {
    return Maps.transformValues(positions, OffsetAndMetadata::offset);
  }

  /** Copies an event, or skips it with a warning if it is too large. */
  void add(ConsumerRecord<byte[], byte[]> event) {
    var partition = new TopicPartition(event.topic(), event.partition());
    var next = new OffsetAndMetadata(event.offset() + 1, event.leaderEpoch(), "");
    long bytes =
        (long) Math.max(0, event.serializedKeySize()) + Math.max(0, event.serializedValueSize());
    var headers = new ConnectHeaders();
    for (Header header : event.headers()) {
      headers.add(header.key(), header.value(), BYTES);
      bytes +=
          HEADER_OVERHEAD_BYTES
              + Utf8.encodedLength(header.key())
              + (header.value() == null ? 0 : header.value().length);
    }
    if (bytes > CopyConfig.MAX_EVENT_BYTES) {
      warn(
          Cause.TOO_LARGE,
          "the event at offset %d of %s-%d was not copied, because it has %d bytes; the limit is %d MiB"
              .formatted(
                  event.offset(),
                  name,
                  event.partition(),
                  bytes,
                  CopyConfig.MAX_EVENT_BYTES >> 20));
      carry(partition, next);
      return;
    }
    headers.add(
        CopiedTopic.OFFSET_HEADER,
        Long.toString(event.offset()).getBytes(StandardCharsets.UTF_8),
        BYTES);
    carried.put(partition, next);
    task.output.accept(
        new SourceRecord(
            positionKey(partition),
            StoredPositions.encode(next),
            copy,
            event.partition(),
            BYTES,
            event.key(),
            BYTES,
            event.value(),
            event.timestamp() < 0 ? null : event.timestamp(),
            headers));
  }

  /** Takes the consumer's position after some events, markers and aborted records. */
  void fetched(TopicPartition partition, OffsetAndMetadata next) {
    positions.put(partition, next);
  }

  /**
   * Continues at an offset, with a warning, because the partition lacks the record before its
   * position.
   */
  void skipTo(TopicPartition partition, long next) {
    long position = positions.get(partition).offset();
    String at = name + "-" + partition.partition();
    if (next > position) {
      warn(
          Cause.EXPIRED,
          ("the other Kafka cluster deleted offsets %d to %d of %s before they were copied, so"
                  + " results may be incomplete; raise the topic's retention")
              .formatted(position, next - 1, at));
    } else {
      String lost = next < position ? "%d to %d".formatted(next, position - 1) : "before " + next;
      warn(
          Cause.TRUNCATED,
          ("the other Kafka cluster lost offsets %s of %s after they were copied, so newer"
                  + " events may be missing; check it for unclean leader elections")
              .formatted(lost, at));
      time = new CopyTime(time.asOfMs());
    }
    positions.put(partition, new OffsetAndMetadata(next));
    carry(partition, positions.get(partition));
  }

  private void warn(Cause cause, String reason) {
    var skipped = new SkippedChanges(time.asOfMs(), task.clock.millis(), reason);
    log.warn("{}", skipped.warning());
    warnings.add(cause, skipped);
    carryState();
  }

  /** Stores a position that no event has carried, or the expiry of a marker would be a gap. */
  private void carry(TopicPartition partition, OffsetAndMetadata position) {
    if (!Objects.equals(carried.put(partition, position), position)) {
      carry(positionKey(partition), StoredPositions.encode(position));
    }
  }

  private void carryState() {
    Map<String, Object> state =
        new HashMap<>(Map.of(CLUSTER_ID, clusterId, TOPIC_ID, topicId, COPY_ID, copyId));
    warnings.addTo(state);
    carry(stateKey(), state);
  }

  private void carry(Map<String, String> key, Map<String, ?> value) {
    task.output.accept(new SourceRecord(key, value, task.config.positionTopic(), 0, BYTES, null));
  }

  private Map<String, String> stateKey() {
    return Map.of("topic", name.topic());
  }

  private Map<String, String> positionKey(TopicPartition partition) {
    return StoredPositions.key(copyId, topicId, partition);
  }

  /** See {@link CopyTime#mark}. */
  void mark(long timeMs, Map<TopicPartition, Long> ends) {
    time.mark(timeMs, ends);
  }

  /** Returns whether the time has advanced. Call it only if all output is committed. */
  boolean advance() {
    long beforeMs = time.asOfMs();
    time.advance(offsets());
    return time.asOfMs() > beforeMs;
  }

  long lag() {
    return time.lag(offsets());
  }

  /** The progress, with a reason why the topic is not read; that may be empty. */
  CopyProgress progress(String problem) {
    long nowMs = task.clock.millis();
    String obstacle =
        problem.isEmpty() && time.isBehind()
            ? "it has %d records of %s to copy, or awaits an open transaction there"
                .formatted(lag(), name.topic())
            : problem;
    return new CopyProgress(time.asOfMs(), nowMs, partitions, obstacle, warnings.shown(nowMs));
  }
}
