package io.byssus.controlplane.namespaces;

import io.byssus.clustermap.ClusterImage;
import io.byssus.proto.admin.v1.Quota;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.QuotaDemand;
import io.byssus.proto.internal.v1.QuotaShare;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The leader's memory of what processes were asked for of namespaces with a quota, and how the
 * limits are shared by it. Another leader listens for a heartbeat's time before it gives anybody a
 * share: it would give the whole limit to the first who asks. Thread-safe.
 */
final class QuotaLedger {
  /** So much more than its last demand a process is given: it may grow until the next heartbeat. */
  private static final double ROOM_TO_GROW = 1.1;

  private final long heartbeatNanos;
  private final Map<Integer, Map<String, Demand>> demands = new HashMap<>();
  private final long tellsFromNanos;

  private record Demand(double asked, double taken, long atNanos) {}

  /** What was asked for and taken of a namespace, by all processes, a second. */
  record Usage(long asked, long taken) {}

  QuotaLedger(Duration lease, long nowNanos) {
    this.heartbeatNanos = lease.dividedBy(3).toNanos();

    tellsFromNanos = nowNanos + heartbeatNanos;
  }

  /** Takes a process' demands, and answers its shares. */
  synchronized List<QuotaShare> exchange(
      ClusterImage image, String node, List<QuotaDemand> reported, long nowNanos) {
    List<QuotaShare> shares = new ArrayList<>();
    for (QuotaDemand demand : reported) {
      int id = demand.getNamespaceId();
      Quota quota =
          image.namespace(id).map(NamespaceEntry::getQuota).orElse(Quota.getDefaultInstance());
      Map<String, Demand> ofAll = demands.computeIfAbsent(id, any -> new HashMap<>());
      ofAll.put(node, new Demand(demand.getAskedPerSecond(), demand.getTakenPerSecond(), nowNanos));
      ofAll.values().removeIf(other -> nowNanos - other.atNanos > 2 * heartbeatNanos);
      if (quota.getUnitsPerSecond() != 0 && nowNanos - tellsFromNanos >= 0) {
        shares.add(
            QuotaShare.newBuilder()
                .setNamespaceId(id)
                .setUnitsPerSecond(shareOf(quota.getUnitsPerSecond(), ofAll, node))
                .build());
      }
    }
    return shares;
  }

  /**
   * Max-min fair: nobody gets more than it asks for while another lacks something. What nobody asks
   * for is spread evenly, so that whoever needs more before the next heartbeat has it.
   */
  static double share(double limit, Map<String, Double> asked, String node) {
    List<Map.Entry<String, Double>> least = new ArrayList<>(asked.entrySet());
    least.sort(
        Map.Entry.<String, Double>comparingByValue().thenComparing(Map.Entry.comparingByKey()));
    double left = limit;
    double own = 0;
    for (int i = 0; i < least.size(); i++) {
      double share = Math.min(least.get(i).getValue(), left / (least.size() - i));
      left -= share;
      own = least.get(i).getKey().equals(node) ? share : own;
    }
    return own + left / least.size();
  }

  private static double shareOf(double limit, Map<String, Demand> demands, String node) {
    Map<String, Double> asked = new HashMap<>();
    demands.forEach((id, demand) -> asked.put(id, ROOM_TO_GROW * demand.asked));
    return share(limit, asked, node);
  }

  /** What a namespace is used for now. */
  synchronized Usage usage(int namespaceId, long nowNanos) {
    List<Demand> now =
        demands.getOrDefault(namespaceId, Map.of()).values().stream()
            .filter(demand -> nowNanos - demand.atNanos <= 2 * heartbeatNanos)
            .sorted(Comparator.comparingDouble(Demand::asked))
            .toList();
    return new Usage(
        (long) now.stream().mapToDouble(Demand::asked).sum(),
        (long) now.stream().mapToDouble(Demand::taken).sum());
  }
}
