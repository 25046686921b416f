package io.byssus.signals.run;

import io.byssus.runtime.kafka.Topics;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds a gap between the end of a history and the start of its topic.
 *
 * @param lifetime how long an event has a part in a result; empty: forever
 */
record HistoryGap(Topics topics, String topic, Optional<Duration> lifetime, Clock clock) {
  /** A topic that has deleted nothing may begin this long after the history without a warning. */
  private static final Duration QUIET_PERIOD = Duration.ofHours(1);

  private static final String NEXT_STEP =
      ". If there were events in between, the results lack them; add them to 'history', and apply"
          + " the changed definition";

  /**
   * The offsets of a partition.
   *
   * @param firstMs the timestamp of its first record, or the current time if it has none
   */
  record Range(int partition, long start, long end, long firstMs) {}

  /**
   * Returns the warning, if there may be a gap.
   *
   * @param offsets see {@link LakeListing#offsets}
   * @param newestMs the time of the history's latest event; 0 if it is unknown
   */
  Optional<String> find(Map<String, Map<Integer, Long>> offsets, long newestMs) {
    List<TopicPartition> partitions = topics.partitions(topic);
    Map<TopicPartition, Long> starts = topics.offsets(partitions, OffsetSpec.earliest());
    Map<TopicPartition, Long> ends = topics.ends(partitions);
    Map<TopicPartition, Long> firsts =
        NeededOffsets.timestamps(topics, partitions, OffsetSpec.forTimestamp(0));
    long nowMs = clock.millis();
    List<Range> ranges =
        partitions.stream()
            .map(
                at ->
                    new Range(
                        at.partition(),
                        starts.get(at),
                        ends.get(at),
                        firsts.get(at) < 0 ? nowMs : firsts.get(at)))
            .toList();
    long keptMs = lifetime.map(age -> nowMs - age.toMillis()).orElse(Long.MIN_VALUE);
    return between(offsets.getOrDefault(topic, Map.of()), newestMs, ranges, keptMs)
        .map(gap -> "the history of topic " + topic + " may have a gap: " + gap + NEXT_STEP);
  }

  /**
   * Describes a gap, by offsets if the history has them, and otherwise by time.
   *
   * @param keptMs events up to this time have no part in a result
   */
  static Optional<String> between(
      Map<Integer, Long> offsets, long newestMs, List<Range> ranges, long keptMs) {
    List<Range> trimmed =
        ranges.stream().filter(range -> range.start > 0 && range.firstMs > keptMs).toList();
    // Offsets beyond the end belong to an earlier topic of the same name.
    if (!offsets.isEmpty()
        && ranges.stream().allMatch(at -> offsets.getOrDefault(at.partition, 0L) <= at.end)) {
      return trimmed.stream()
          .filter(at -> offsets.getOrDefault(at.partition, 0L) < at.start)
          .findFirst()
          .map(
              at ->
                  "it ends before offset %d of partition %d, but Kafka retains that partition only from offset %d"
                      .formatted(offsets.getOrDefault(at.partition, 0L), at.partition, at.start));
    }
    boolean whole = ranges.stream().allMatch(range -> range.start == 0);
    long startMs =
        whole
            ? ranges.stream().mapToLong(Range::firstMs).min().orElseThrow()
            : trimmed.stream().mapToLong(Range::firstMs).max().orElse(Long.MIN_VALUE);
    if (startMs <= Math.max(keptMs, newestMs + (whole ? QUIET_PERIOD.toMillis() : 0))) {
      return Optional.empty();
    }
    return Optional.of(
        (newestMs == 0
                ? "the time of its latest event cannot be determined"
                : "its latest event is from " + Instant.ofEpochMilli(newestMs))
            + ", and Kafka has all of the topic's events only from "
            + Instant.ofEpochMilli(startMs));
  }
}
