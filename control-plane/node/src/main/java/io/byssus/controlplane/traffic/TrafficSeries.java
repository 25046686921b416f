package io.byssus.controlplane.traffic;

import io.byssus.proto.admin.v1.TrafficSample;
import io.byssus.proto.internal.v1.NamespaceCounts;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.ObjDoubleConsumer;

/** Traffic in intervals of 5 seconds, for the last 15 minutes. Not thread-safe. */
final class TrafficSeries {
  static final int INTERVAL_MS = 5_000;
  static final long HISTORY_MS = Duration.ofMinutes(15).toMillis();

  /** By the time at which each begins. */
  private final NavigableMap<Long, Interval> intervals = new TreeMap<>();

  /** The traffic of some period. */
  static final class Interval {
    final TrafficSum reads = new TrafficSum();
    final TrafficSum writes = new TrafficSum();
    double throttled;

    void add(NamespaceCounts counts, double share) {
      reads.add(counts.getReads(), share);
      writes.add(counts.getWrites(), share);
      throttled += share * counts.getThrottled();
    }
  }

  /** Spreads counts evenly over their period, so rates do not depend on when heartbeats arrive. */
  void add(NamespaceCounts counts, long fromMs, long untilMs) {
    intervals.headMap(untilMs - HISTORY_MS).clear();
    spread(
        fromMs,
        untilMs,
        (start, share) ->
            intervals.computeIfAbsent(start, key -> new Interval()).add(counts, share));
  }

  /** Passes on the start of each interval that a period overlaps, and its share of the period. */
  static void spread(long fromMs, long untilMs, ObjDoubleConsumer<Long> each) {
    for (long start = fromMs - fromMs % INTERVAL_MS; start < untilMs; start += INTERVAL_MS) {
      double overlap = (double) (Math.min(untilMs, start + INTERVAL_MS) - Math.max(fromMs, start));
      each.accept(start, overlap / (untilMs - fromMs));
    }
  }

  /** The starts of the intervals with a report that lie within a period. */
  List<Long> starts(long fromMs, long untilMs) {
    return intervals.tailMap(fromMs).keySet().stream()
        .filter(start -> start + INTERVAL_MS <= untilMs)
        .toList();
  }

  Interval sum(List<Long> starts) {
    var sum = new Interval();
    starts.stream()
        .map(intervals::get)
        .filter(Objects::nonNull)
        .forEach(
            each -> {
              sum.reads.add(each.reads);
              sum.writes.add(each.writes);
              sum.throttled += each.throttled;
            });
    return sum;
  }

  List<TrafficSample> samples(List<Long> starts) {
    return starts.stream()
        .map(
            start -> {
              Interval each = sum(List.of(start));
              return TrafficSample.newBuilder()
                  .setEndMs(start + INTERVAL_MS)
                  .setReads(each.reads.per(INTERVAL_MS))
                  .setWrites(each.writes.per(INTERVAL_MS))
                  .build();
            })
        .toList();
  }
}
