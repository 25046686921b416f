package io.byssus.server;

import io.byssus.clustermap.ClusterImage;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.Replacement;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.proto.log.v1.NamespaceRules;
import io.byssus.storage.NameMarks;
import java.util.Comparator;
import java.util.List;

/** Reports what the leader needs from each replica to end a replace or a rollback. */
final class SwitchReports {
  private static final int MAX_REPORTED = 100;

  private final List<NamespaceRules> previous;
  private final List<NamespaceEntry> loads;

  SwitchReports(ClusterImage map) {
    List<NamespaceEntry> latestFirst =
        map.namespaces().stream()
            .filter(entry -> entry.hasReplacement() && ClusterImage.isActive(entry))
            .sorted(Comparator.comparingLong(entry -> -entry.getReplacement().getRoleRevision()))
            .toList();
    previous =
        latestFirst.stream()
            .filter(entry -> entry.getReplacement().getRole() == Replacement.Role.PREVIOUS)
            .map(NamespaceEntry::getRules)
            .toList();
    loads =
        latestFirst.stream()
            .filter(entry -> entry.getReplacement().getWatchedVersion() != 0)
            .filter(entry -> map.isInUse(entry.getReplacement().getExpectedId()))
            .toList();
  }

  /** Adds to a report that already has its applied loads, so that no earlier write is missed. */
  ReplicaReport.Builder addTo(ReplicaReport.Builder report, Replica replica) {
    previous.stream()
        .filter(
            rules ->
                marks(replica, rules.getNamespaceId()).rulesVersion() < rules.getRetiredVersion())
        .limit(MAX_REPORTED)
        .forEach(rules -> report.addUnretiredNamespaces(rules.getNamespaceId()));
    loads.stream()
        .filter(entry -> isOvertaken(entry.getReplacement(), replica))
        .limit(MAX_REPORTED)
        .forEach(entry -> report.addOvertakenLoads(entry.getRules().getNamespaceId()));
    return report;
  }

  private static boolean isOvertaken(Replacement load, Replica replica) {
    return marks(replica, load.getExpectedId()).writtenVersion() >= load.getWatchedVersion();
  }

  private static NameMarks marks(Replica replica, int namespaceId) {
    return replica.shardIfOpen().map(shard -> shard.marks(namespaceId)).orElse(NameMarks.NONE);
  }
}
