package io.byssus.controlplane.traffic;

import io.byssus.proto.admin.v1.CallerTraffic;
import io.byssus.proto.internal.v1.CallerCounts;
import io.byssus.runtime.quotas.CallerTally;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/** A namespace's recent traffic by caller, in the intervals of its series. Not thread-safe. */
final class CallerSeries {
  private static final int MAX_LISTED = 10;

  private final NavigableMap<Long, CallerTally> intervals = new TreeMap<>();

  void add(List<CallerCounts> callers, long fromMs, long untilMs) {
    intervals.headMap(untilMs - TrafficSeries.HISTORY_MS).clear();
    TrafficSeries.spread(
        fromMs,
        untilMs,
        (start, share) -> {
          CallerTally tally = intervals.computeIfAbsent(start, absent -> new CallerTally());
          for (CallerCounts each : callers) {
            CallerTally.Counts counts = tally.of(each.getCaller());
            counts.reads += share * each.getReads();
            counts.writes += share * each.getWrites();
            counts.units += share * each.getUnits();
            counts.throttled += share * each.getThrottled();
          }
        });
  }

  /** The averages of the busiest callers in some intervals. Discards older intervals. */
  List<CallerTraffic> busiest(List<Long> starts) {
    if (starts.isEmpty()) {
      return List.of();
    }
    intervals.headMap(starts.get(0)).clear();
    var sum = new CallerTally();
    starts.stream().map(intervals::get).filter(Objects::nonNull).forEach(sum::add);
    double seconds = starts.size() * (TrafficSeries.INTERVAL_MS / 1e3);
    return sum.busiest(MAX_LISTED).stream()
        .map(
            each ->
                CallerTraffic.newBuilder()
                    .setCaller(each.caller)
                    .setReadsPerSecond(each.reads / seconds)
                    .setWritesPerSecond(each.writes / seconds)
                    .setUnitsPerSecond(each.units / seconds)
                    .setThrottledPerSecond(each.throttled / seconds)
                    .build())
        .toList();
  }
}
