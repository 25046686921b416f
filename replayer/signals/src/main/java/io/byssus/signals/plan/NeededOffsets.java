package io.byssus.signals.plan;

import io.byssus.engine.OffsetBackup;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.signals.remote.CopyStarts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * The offsets of source partitions from which a generation's results may need the events.
 *
 * <p>Kafka does not report the age of deleted records, so a generation records these offsets while
 * it can still see the records. They are stored in its {@link OffsetBackup}, as the offsets of a
 * group that has no members. Every stored offset stays true, so replayers may overwrite each
 * other's: a lower or missing one only withholds a rebuild. See decision 0065. For one thread.
 */
public final class NeededOffsets {
  private final Topics topics;
  private final KafkaClients kafka;
  private final String application;
  private final String group;
  private final OffsetBackup backup;
  private final Map<TopicPartition, Long> stored = new HashMap<>();

  public NeededOffsets(Topics topics, KafkaClients kafka, SignalNames names) {
    this.topics = topics;
    this.kafka = kafka;
    this.application = names.application();
    this.group = application + ".needed";
    this.backup = new OffsetBackup(kafka, names.cluster(), application);
  }

  /**
   * Records that the generation never reads what a topic has already lost.
   *
   * @param unstarted whether no replayer has started the generation; evaluated after the offsets
   *     are read, so that no replayer can have read an earlier record
   */
  public void recordStart(String topic, BooleanSupplier unstarted) {
    Map<TopicPartition, Long> starts =
        topics.offsets(topics.partitions(topic), OffsetSpec.earliest());
    starts.values().removeIf(offset -> offset == 0);
    if (!starts.isEmpty() && unstarted.getAsBoolean()) {
      store(starts);
    }
  }

  /** Records the ends of the partitions that have no record newer than {@code keptMs}. */
  public void recordIdle(String topic, long keptMs) {
    List<TopicPartition> partitions = topics.partitions(topic);
    // In this order, the newest timestamp covers every record before the end.
    Map<TopicPartition, Long> ends = topics.ends(partitions);
    Map<TopicPartition, Long> newest = timestamps(topics, partitions, OffsetSpec.maxTimestamp());
    ends.keySet()
        .removeIf(
            at -> ends.get(at) <= stored.getOrDefault(at, 0L) || !isOld(newest.get(at), keptMs));
    if (!ends.isEmpty()) {
      // A partition that was emptied in between may have held newer records.
      Map<TopicPartition, Long> starts = topics.offsets(ends.keySet(), OffsetSpec.earliest());
      ends.keySet().removeIf(at -> starts.get(at) >= ends.get(at));
      store(ends);
    }
  }

  private void store(Map<TopicPartition, Long> offsets) {
    if (offsets.isEmpty()) {
      return;
    }
    Map<TopicPartition, OffsetBackup.Saved> before = backup.saved(group, offsets.keySet());
    Map<TopicPartition, OffsetAndMetadata> raised = new HashMap<>();
    offsets.forEach(
        (at, offset) -> {
          if (!before.containsKey(at) || before.get(at).offset().offset() < offset) {
            raised.put(at, new OffsetAndMetadata(offset));
          }
        });
    if (!raised.isEmpty()) {
      try (var producer = kafka.producer(group, Map.of())) {
        backup.records(group, raised).stream()
            .map(producer::send)
            .toList()
            .forEach(sent -> Topics.get(sent, "store the offsets of " + group));
      }
    }
    stored.putAll(offsets);
  }

  /**
   * For each partition, an offset before which no result needs an event.
   *
   * @param keptMs events up to this time have no part in a result any more
   */
  Map<TopicPartition, Long> read(List<TopicPartition> partitions, long keptMs) {
    Map<TopicPartition, Long> needed = new HashMap<>();
    partitions.forEach(at -> needed.put(at, 0L));
    backup.saved(group, partitions).forEach((at, saved) -> needed.put(at, saved.offset().offset()));
    backup
        .saved(application, partitions)
        .forEach(
            (at, commit) -> {
              if (commit.timestampMs() <= keptMs) {
                needed.merge(at, commit.offset().offset(), Math::max);
              }
            });
    return needed;
  }

  /**
   * Whether Kafka has deleted events from the start of a partition that a result may need.
   *
   * @param hasTopics whether Kafka still has the generation's topics, and so its stored offsets
   */
  boolean areDeleted(String topic, long keptMs, boolean hasTopics) {
    List<TopicPartition> partitions = topics.partitions(topic);
    Map<TopicPartition, Long> starts = topics.offsets(partitions, OffsetSpec.earliest());
    Map<TopicPartition, Long> oldest = timestamps(topics, partitions, OffsetSpec.forTimestamp(0));
    List<TopicPartition> suspect =
        partitions.stream()
            .filter(at -> starts.get(at) > 0 && !isOld(oldest.get(at), keptMs))
            .toList();
    if (suspect.isEmpty() || !hasTopics) {
      return !suspect.isEmpty();
    }
    Map<TopicPartition, Long> needed = read(suspect, keptMs);
    return suspect.stream().anyMatch(at -> needed.get(at) < starts.get(at));
  }

  /** Whether the other cluster had deleted events that a result may need before a copy began. */
  boolean precede(CopyStarts copy, long keptMs) {
    String topic = copy.of().copy(copy.clusterName());
    List<TopicPartition> trimmed =
        copy.read().keySet().stream().map(number -> new TopicPartition(topic, number)).toList();
    return timestamps(topics, trimmed, OffsetSpec.forTimestamp(0)).values().stream()
        .anyMatch(oldest -> !isOld(oldest, keptMs));
  }

  /** Kafka reports -1 if there is no record, or if it has no timestamp. */
  private static boolean isOld(long timestampMs, long keptMs) {
    return timestampMs >= 0 && timestampMs <= keptMs;
  }

  public static Map<TopicPartition, Long> timestamps(
      Topics topics, List<TopicPartition> partitions, OffsetSpec spec) {
    Map<TopicPartition, OffsetSpec> request = new HashMap<>();
    partitions.forEach(partition -> request.put(partition, spec));
    Map<TopicPartition, ListOffsetsResultInfo> found =
        Topics.get(topics.admin().listOffsets(request).all(), "read offsets of " + partitions);
    Map<TopicPartition, Long> timestamps = new HashMap<>();
    found.forEach((partition, info) -> timestamps.put(partition, info.timestamp()));
    return timestamps;
  }
}
