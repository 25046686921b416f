package io.byssus.engine.feed;

import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.TopicReader;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * What a sink's committed offsets say of it as a whole. Each carries a mark once the end of a
 * snapshot was passed; so any process knows which tables are complete, also one that has just been
 * started.
 */
final class CommittedOffsets {
  private static final String COMPLETE = "complete";

  /** The ends of a topic when all its partitions were first seen to be complete. */
  private final Map<TopicPartition, Long> ends = new HashMap<>();

  private final Set<String> arrived = new HashSet<>();
  private final KafkaClients kafka;

  CommittedOffsets(KafkaClients kafka) {
    this.kafka = kafka;
  }

  /** An offset with its mark. */
  static OffsetAndMetadata of(OffsetAndMetadata offset, boolean complete) {
    return new OffsetAndMetadata(offset.offset(), offset.leaderEpoch(), complete ? COMPLETE : "");
  }

  /** Whether the end of a snapshot lies before an offset; false for null. */
  static boolean isComplete(OffsetAndMetadata offset) {
    return offset != null && offset.metadata().equals(COMPLETE);
  }

  /** Looks at the topics that had not arrived before. */
  void look(Collection<TopicPartition> partitions, Consumer<?, ?> group, Duration limit) {
    Map<String, Set<TopicPartition>> left =
        partitions.stream()
            .filter(partition -> !arrived.contains(partition.topic()))
            .collect(
                Collectors.groupingBy(TopicPartition::topic, HashMap::new, Collectors.toSet()));
    if (left.isEmpty()) {
      return;
    }
    Map<TopicPartition, OffsetAndMetadata> committed =
        group.committed(
            left.values().stream().flatMap(Set::stream).collect(Collectors.toSet()), limit);
    left.values().removeIf(of -> !of.stream().allMatch(p -> isComplete(committed.get(p))));
    readEnds(
        left.values().stream().flatMap(Set::stream).filter(p -> !ends.containsKey(p)).toList(),
        limit);
    left.forEach(
        (topic, of) -> {
          if (of.stream().allMatch(p -> committed.get(p).offset() >= ends.get(p))) {
            arrived.add(topic);
            ends.keySet().removeAll(of);
          }
        });
  }

  /** Uses a new consumer, because a request of the group's would wait behind its idle fetch. */
  private void readEnds(List<TopicPartition> partitions, Duration limit) {
    try (var reader = new TopicReader(kafka, "byssus-ends", limit, Map.of())) {
      ends.putAll(reader.ends(partitions));
    }
  }

  /**
   * The topics whose tables are complete: carried up to the end that they had when the last
   * partition's snapshot had ended.
   */
  Set<String> arrived() {
    return Set.copyOf(arrived);
  }
}
