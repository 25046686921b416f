package io.byssus.replayer.freshness;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.byssus.proto.internal.v1.FreshnessReport;
import io.byssus.proto.kv.v1.ResultCondition;
import io.byssus.runtime.FreshnessReports;
import java.util.Map;
import java.util.Set;

/**
 * The times of a sink's mirrors. A held table ages only its own mirror.
 *
 * @param held the times of the mirrors whose tables are held, by the namespaces' own names
 * @param othersMs the time of all other mirrors
 * @param newColumn the mirrors whose rows can lack a new column
 */
record MirrorTimes(Map<String, Long> held, long othersMs, Set<String> newColumn) {
  static final MirrorTimes UNKNOWN = new MirrorTimes(Map.of(), 0, Set.of());

  static MirrorTimes of(Map<String, FreshnessReport> held, long othersMs) {
    return new MirrorTimes(
        Map.copyOf(Maps.transformValues(held, FreshnessReport::getAsOfMs)),
        othersMs,
        Set.copyOf(Maps.filterValues(held, FreshnessReport::getNewColumn).keySet()));
  }

  private long asOfMs(String mirror) {
    return held.getOrDefault(mirror, othersMs);
  }

  /** The times after the next round, of which none decreases. */
  MirrorTimes latest(MirrorTimes next) {
    return new MirrorTimes(
        Map.copyOf(
            Maps.transformEntries(next.held, (mirror, timeMs) -> Math.max(timeMs, asOfMs(mirror)))),
        Math.max(othersMs, next.othersMs),
        next.newColumn);
  }

  /**
   * Adds the mirrors to a report, if one of them is held or has not caught up since.
   *
   * @param current the reports of the tables that are held now, by their mirrors
   * @param common the obstacle of all mirrors
   */
  void addTo(
      FreshnessReport.Builder report,
      Map<String, FreshnessReport> current,
      ResultCondition common) {
    for (String mirror : Sets.union(held.keySet(), current.keySet())) {
      var own =
          FreshnessReport.newBuilder()
              .setAsOfMs(asOfMs(mirror))
              .setNewColumn(newColumn.contains(mirror));
      if (current.containsKey(mirror)) {
        FreshnessReports.hold(own, FreshnessReports.condition(current.get(mirror)));
      }
      report.putHeldMirrors(mirror, FreshnessReports.hold(own, common).build());
    }
    if (report.getHeldMirrorsCount() > 0) {
      FreshnessReports.hold(report.getOtherMirrorsBuilder().setAsOfMs(othersMs), common);
    }
  }
}
