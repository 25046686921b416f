package io.byssus.signals.plan;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import io.byssus.engine.OffsetBackup;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.signals.remote.CopyStarts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * The offsets of source partitions from which a generation's results may need the events.
 *
 * <p>Kafka does not report the age of deleted records, so a generation records these offsets while
 * it can still see the records. Those at its start are in its plan. Later ones are stored in its
 * {@link OffsetBackup}, as the offsets of a group that has no members. Every stored offset stays
 * true, so replayers may overwrite each other's: a lower or missing one only withholds a rebuild.
 * See decision 0065. For one thread.
 */
public final class NeededOffsets {
  /** Keeps a plan within its size limit. */
  private static final int MAX_STARTS = 4_096;

  private final Topics topics;
  private final KafkaClients kafka;
  private final String application;
  private final String group;
  private final OffsetBackup backup;
  private final Map<String, List<Long>> starts;
  private final Map<TopicPartition, Long> stored = new HashMap<>();

  public NeededOffsets(
      Topics topics, KafkaClients kafka, SignalNames names, Map<String, List<Long>> starts) {
    this.starts = starts;
    this.topics = topics;
    this.kafka = kafka;
    this.application = names.application();
    this.group = application + ".needed";
    this.backup = new OffsetBackup(kafka, names.cluster(), application);
  }

  /**
   * For a generation's plan: by topic id, the first offset of each partition. The generation never
   * reads what a topic has lost before it starts.
   */
  static Map<String, List<Long>> starts(Topics topics, List<String> sources) {
    Map<String, List<Long>> starts = new HashMap<>();
    int room = MAX_STARTS;
    for (TopicDescription topic : topics.describe(sources.stream().distinct().toList())) {
      List<TopicPartition> partitions = Topics.partitions(topic.name(), topic.partitions().size());
      Map<TopicPartition, Long> first = topics.offsets(partitions, OffsetSpec.earliest());
      if (partitions.size() <= room && first.values().stream().anyMatch(offset -> offset > 0)) {
        starts.put(topic.topicId().toString(), partitions.stream().map(first::get).toList());
        room -= partitions.size();
      }
    }
    return starts;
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
      Map<TopicPartition, Long> first = topics.offsets(ends.keySet(), OffsetSpec.earliest());
      ends.keySet().removeIf(at -> first.get(at) >= ends.get(at));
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
  Map<TopicPartition, Long> read(String topic, List<TopicPartition> partitions, long keptMs) {
    List<Long> planned =
        topics
            .describe(topic)
            .map(found -> starts.get(found.topicId().toString()))
            .orElse(List.of());
    Map<TopicPartition, Long> needed = new HashMap<>();
    partitions.forEach(at -> needed.put(at, Iterables.get(planned, at.partition(), 0L)));
    backup
        .saved(group, partitions)
        .forEach((at, saved) -> needed.merge(at, saved.offset().offset(), Math::max));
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
    Map<TopicPartition, Long> first = topics.offsets(partitions, OffsetSpec.earliest());
    Map<TopicPartition, Long> oldest = timestamps(topics, partitions, OffsetSpec.forTimestamp(0));
    List<TopicPartition> suspect =
        partitions.stream()
            .filter(at -> first.get(at) > 0 && !isOld(oldest.get(at), keptMs))
            .toList();
    if (suspect.isEmpty() || !hasTopics) {
      return !suspect.isEmpty();
    }
    Map<TopicPartition, Long> needed = read(topic, suspect, keptMs);
    return suspect.stream().anyMatch(at -> needed.get(at) < first.get(at));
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
    var found = topics.admin().listOffsets(Maps.toMap(partitions, _ -> spec)).all();
    return Maps.transformValues(
        Topics.get(found, "read offsets of " + partitions), ListOffsetsResultInfo::timestamp);
  }
}
