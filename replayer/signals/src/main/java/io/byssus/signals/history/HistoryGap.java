package io.byssus.signals.history;

import io.byssus.definitions.family.CopyProgress;
import io.byssus.runtime.Await;
import io.byssus.runtime.kafka.Topics;
import io.byssus.signals.plan.NeededOffsets;
import io.byssus.signals.remote.CopyStarts;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds a gap between the end of a history and the start of its topic.
 *
 * @param copy present if the topic is the copy of another cluster's
 * @param lifetime how long an event has a part in a result; empty: forever
 */
public record HistoryGap(
    Topics topics,
    String topic,
    Optional<CopyStarts> copy,
    Optional<Duration> lifetime,
    Clock clock) {
  /** A topic that has deleted nothing may begin this long after the history without a warning. */
  private static final Duration QUIET_PERIOD = Duration.ofHours(1);

  private static final Duration COPY_CHECK_INTERVAL = Duration.ofSeconds(1);

  private static final String NEXT_STEP =
      ". If there were events in between, the results lack them; add them to 'history', and apply"
          + " the changed definition";

  /**
   * The offsets of a partition.
   *
   * @param firstMs the timestamp of its first record, or the current time if it has none
   */
  record Range(int partition, long start, long end, long firstMs) {
    /** The range of a copy's partition on the other cluster, where its end is unknown. */
    private Range asOriginal(Map<Integer, Long> starts) {
      long first = Math.max(start, starts.getOrDefault(partition, 0L));
      return new Range(partition, first, Long.MAX_VALUE, firstMs);
    }
  }

  /**
   * Returns the warning, if there may be a gap.
   *
   * @param offsets see {@link LakeListing#offsets}
   * @param newestMs the time of the history's latest event; 0 if it is unknown
   * @param progress receives the text for the generation's status
   */
  Optional<String> find(
      Map<String, Map<Integer, Long>> offsets, long newestMs, Consumer<String> progress)
      throws InterruptedException {
    List<Range> ranges;
    Map<Integer, Long> exported = offsets.getOrDefault(topic, Map.of());
    String name = copy.map(starts -> starts.of().toString()).orElse(topic);
    if (copy.isEmpty() || !exported.isEmpty()) {
      ranges = ranges();
    } else {
      while (!hasFirstEvents(copy.get())) {
        progress.accept(
            "waiting for the first events of " + name + ", to compare them with 'history'");
        Await.pause(COPY_CHECK_INTERVAL);
      }
      Map<Integer, Long> starts = copy.get().read();
      List<Range> own = ranges();
      // The original offsets show where the copy starts only until it deletes events itself.
      if (!starts.isEmpty() && own.stream().allMatch(range -> range.start == 0)) {
        exported = offsets.getOrDefault(copy.get().of().topic(), Map.of());
      }
      ranges = own.stream().map(range -> range.asOriginal(starts)).toList();
    }
    long keptMs = lifetime.map(age -> clock.millis() - age.toMillis()).orElse(Long.MIN_VALUE);
    return between(exported, newestMs, ranges, keptMs)
        .map(gap -> "the history of topic " + name + " may have a gap: " + gap + NEXT_STEP);
  }

  /** A partition of a copy that has only just begun would look as if Kafka had emptied it. */
  private boolean hasFirstEvents(CopyStarts starts) {
    Map<String, CopyProgress> all = CopyProgress.read(topics, starts.clusterName());
    return all.getOrDefault(topic, CopyProgress.UNKNOWN).asOfMs() > 0
        || !topics.offsets(topics.partitions(topic), OffsetSpec.forTimestamp(0)).containsValue(-1L);
  }

  private List<Range> ranges() {
    List<TopicPartition> partitions = topics.partitions(topic);
    Map<TopicPartition, Long> starts = topics.offsets(partitions, OffsetSpec.earliest());
    Map<TopicPartition, Long> ends = topics.ends(partitions);
    Map<TopicPartition, Long> firsts =
        NeededOffsets.timestamps(topics, partitions, OffsetSpec.forTimestamp(0));
    long nowMs = clock.millis();
    return partitions.stream()
        .map(
            at ->
                new Range(
                    at.partition(),
                    starts.get(at),
                    ends.get(at),
                    firsts.get(at) < 0 ? nowMs : firsts.get(at)))
        .toList();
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
