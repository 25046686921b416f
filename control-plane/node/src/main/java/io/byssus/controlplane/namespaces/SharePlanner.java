package io.byssus.controlplane.namespaces;

import io.byssus.model.CallerNames;
import io.byssus.proto.internal.v1.CallerDemand;
import io.byssus.proto.internal.v1.CallerShare;
import io.byssus.proto.internal.v1.CallerShare.Standing;
import io.byssus.proto.internal.v1.QuotaDemand;
import io.byssus.proto.internal.v1.QuotaShare;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Divides a limit max-min fairly: first among the callers, by their demand in the whole cluster,
 * and then each caller's part among the processes that it calls. The remainder is spread evenly
 * over the processes, for demand that grows before the next heartbeat.
 */
final class SharePlanner {
  /** A caller is given this multiple of its last demand, which may grow. */
  private static final double ROOM_TO_GROW = 1.1;

  private final double heartbeatSeconds;
  private final int processes;
  private final Map<String, Demand> callers = new HashMap<>();
  private final double fairShare;
  private final double unused;

  /** One caller's demand in the whole cluster, in units per second. */
  private static final class Demand {
    final List<Double> neededByProcess = new ArrayList<>();
    double wanted;
    double needed;
  }

  SharePlanner(double limit, Collection<QuotaDemand> reports, double heartbeatSeconds) {
    this.heartbeatSeconds = heartbeatSeconds;
    this.processes = reports.size();
    for (QuotaDemand report : reports) {
      for (CallerDemand each : callers(report)) {
        Demand demand = callers.computeIfAbsent(each.getCaller(), absent -> new Demand());
        demand.neededByProcess.add(needed(each));
        demand.wanted += wanted(each);
        demand.needed += needed(each);
      }
    }
    List<Double> needs = callers.values().stream().map(demand -> demand.needed).toList();
    this.fairShare = level(limit, needs);
    this.unused = Math.max(0, limit - needs.stream().mapToDouble(Double::doubleValue).sum());
  }

  /** Demand that is reported without callers counts as that of one anonymous caller. */
  private static List<CallerDemand> callers(QuotaDemand report) {
    return report.getCallersCount() > 0
        ? report.getCallersList()
        : List.of(
            CallerDemand.newBuilder()
                .setCaller(CallerNames.ANONYMOUS)
                .setAskedPerSecond((double) report.getAskedPerSecond())
                .build());
  }

  private static double wanted(CallerDemand demand) {
    return demand.getAskedPerSecond() * ROOM_TO_GROW;
  }

  /** Includes the rate that pays the debt by the next heartbeat. */
  private double needed(CallerDemand demand) {
    return wanted(demand) + demand.getDebt() / heartbeatSeconds;
  }

  /** The highest amount that any demand receives; infinite if the limit covers them all. */
  private static double level(double limit, List<Double> demands) {
    double left = limit;
    int remaining = demands.size();
    for (double demand : demands.stream().sorted().toList()) {
      if (demand > left / remaining) {
        return left / remaining;
      }
      left -= demand;
      remaining--;
    }
    return Double.POSITIVE_INFINITY;
  }

  /** The share of the process that has sent one of the reports. */
  QuotaShare shareOf(QuotaDemand report) {
    var share =
        QuotaShare.newBuilder()
            .setNamespaceId(report.getNamespaceId())
            .setLimitedCaller(report.getLimitedCaller());
    double units = unused / processes;
    for (CallerDemand each : callers(report)) {
      Demand demand = callers.get(each.getCaller());
      double level = level(fairShare, demand.neededByProcess);
      double part = Math.min(needed(each), level);
      units += part;
      if (Double.isFinite(fairShare)) {
        share.addCallers(
            CallerShare.newBuilder()
                .setCaller(each.getCaller())
                // The level instead of the part: the caller's demand here may grow up to it.
                .setWeight(Math.min(1, level / fairShare))
                .setStanding(standing(demand)));
      }
    }
    return share.setUnitsPerSecond(units).build();
  }

  private Standing standing(Demand demand) {
    if (demand.wanted > fairShare) {
      return Standing.OVER_SHARE;
    }
    return callers.size() > 1 ? Standing.WITHIN_SHARE : Standing.STANDING_UNSPECIFIED;
  }
}
