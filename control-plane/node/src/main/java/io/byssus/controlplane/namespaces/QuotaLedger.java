package io.byssus.controlplane.namespaces;

import io.byssus.clustermap.ClusterImage;
import io.byssus.proto.internal.v1.QuotaDemand;
import io.byssus.proto.internal.v1.QuotaShare;
import io.byssus.runtime.quotas.QuotaGate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The leader's record of the demand that processes report for quotas and callers' limits. A new
 * leader collects reports for one heartbeat interval before it gives out shares; otherwise the
 * first process would get the whole limit. Thread-safe.
 */
final class QuotaLedger {
  private final long heartbeatNanos;
  private final Map<Limit, Map<String, Report>> reports = new HashMap<>();
  private final long tellsFromNanos;
  private long sweptNanos;

  /** A caller's limit, or the namespace's quota if {@code caller} is empty. */
  private record Limit(int namespaceId, String caller) {}

  private record Report(QuotaDemand demand, long atNanos) {}

  /** The units per second that all processes together were asked for, and admitted. */
  record Usage(long asked, long taken) {}

  QuotaLedger(Duration lease, long nowNanos) {
    this.heartbeatNanos = lease.dividedBy(3).toNanos();
    this.tellsFromNanos = nowNanos + heartbeatNanos;
    this.sweptNanos = nowNanos;
  }

  /** Records a process's demands, and returns its shares. */
  synchronized List<QuotaShare> exchange(
      ClusterImage image, String node, List<QuotaDemand> reported, long nowNanos) {
    if (nowNanos - sweptNanos > heartbeatNanos) {
      sweptNanos = nowNanos;
      reports.values().forEach(all -> all.values().removeIf(each -> isStale(each, nowNanos)));
      reports.values().removeIf(Map::isEmpty);
    }
    List<QuotaShare> shares = new ArrayList<>();
    for (QuotaDemand demand : reported) {
      var limit = new Limit(demand.getNamespaceId(), demand.getLimitedCaller());
      reports
          .computeIfAbsent(limit, any -> new HashMap<>())
          .put(node, new Report(demand, nowNanos));
      long units =
          image
              .namespace(limit.namespaceId)
              .map(entry -> QuotaGate.limit(entry, limit.caller))
              .orElse(0L);
      if (units != 0 && nowNanos - tellsFromNanos >= 0) {
        var planner = new SharePlanner(units, current(limit, nowNanos), heartbeatNanos / 1e9);
        shares.add(planner.shareOf(demand));
      }
    }
    return shares;
  }

  /** The current use of a caller's limit, or of the namespace's quota if the caller is empty. */
  synchronized Usage usage(int namespaceId, String caller, long nowNanos) {
    List<QuotaDemand> all = current(new Limit(namespaceId, caller), nowNanos);
    return new Usage(
        all.stream().mapToLong(QuotaDemand::getAskedPerSecond).sum(),
        all.stream().mapToLong(QuotaDemand::getTakenPerSecond).sum());
  }

  private List<QuotaDemand> current(Limit limit, long nowNanos) {
    return reports.getOrDefault(limit, Map.of()).values().stream()
        .filter(report -> !isStale(report, nowNanos))
        .map(Report::demand)
        .toList();
  }

  private boolean isStale(Report report, long nowNanos) {
    return nowNanos - report.atNanos > 2 * heartbeatNanos;
  }
}
