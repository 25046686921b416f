package io.byssus.spark.kafka;

import static java.util.stream.Collectors.toSet;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;

/** Finds what lies between two places of a stream, and whether anything is missing there. */
final class OffsetRanges {
  private OffsetRanges() {}

  /**
   * The ranges that hold something, ordered by partition.
   *
   * @param earliest the first offsets of partitions that were added since {@code start}
   */
  static List<OffsetRange> between(
      Map<TopicPartition, Long> start,
      Map<TopicPartition, Long> end,
      Function<Set<TopicPartition>, Map<TopicPartition, Long>> earliest,
      DataLoss loss) {
    Set<TopicPartition> gone = new HashSet<>(start.keySet());
    gone.removeAll(end.keySet());
    if (!gone.isEmpty()) {
      loss.report(
          "the checkpoint contains partitions that no longer exist or are not subscribed: "
              + gone
              + "; if you changed the query's topics, use a new checkpoint location");
    }
    Map<TopicPartition, Long> from = withAdded(start, end.keySet(), earliest);
    Set<String> topics = start.keySet().stream().map(TopicPartition::topic).collect(toSet());
    from.forEach(
        (partition, first) -> {
          // A topic that is new here may be old; a partition that was added to one has lost some.
          if (!start.containsKey(partition) && topics.contains(partition.topic()) && first > 0) {
            loss.report(
                "Kafka no longer has the offsets 0 to %d of %s, a partition that was added while the query was reading its topic"
                    .formatted(first - 1, partition));
          }
        });
    List<OffsetRange> ranges = new ArrayList<>();
    end.forEach(
        (partition, until) -> {
          long begin = from.get(partition);
          if (begin < until) {
            ranges.add(new OffsetRange(partition, begin, until));
          } else if (begin > until) {
            loss.report(
                partition
                    + " ends at offset "
                    + until
                    + ", but the query has already read up to offset "
                    + begin
                    + ": either the topic was deleted and recreated, or Kafka lost records");
          }
        });
    ranges.sort(
        Comparator.comparing((OffsetRange range) -> range.partition().topic())
            .thenComparingInt(range -> range.partition().partition()));
    return ranges;
  }

  /** The start of each partition: of one that was added later, its first offset. */
  static Map<TopicPartition, Long> withAdded(
      Map<TopicPartition, Long> start,
      Set<TopicPartition> partitions,
      Function<Set<TopicPartition>, Map<TopicPartition, Long>> earliest) {
    Set<TopicPartition> added = new HashSet<>(partitions);
    added.removeAll(start.keySet());
    if (added.isEmpty()) {
      return start;
    }
    Map<TopicPartition, Long> from = new HashMap<>(start);
    from.putAll(earliest.apply(added));
    return from;
  }
}
