package io.byssus.server;

import io.byssus.clustermap.ClusterImage;
import io.byssus.model.ByssusException;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.storage.Shard;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Namespaces that a map wants gone and that replicas still hold. */
final class UndroppedNamespaces {
  /** Ids in one report. */
  private static final int MOST_REPORTED = 100;

  private UndroppedNamespaces() {}

  /** What a replica still holds: the lowest ids, a hundred at the most. */
  static List<Integer> of(ClusterImage map, Replica replica) {
    Set<Integer> held = replica.shardIfOpen().map(Shard::namespaces).orElse(Set.of());
    return map.namespacesToDrop().stream().filter(held::contains).limit(MOST_REPORTED).toList();
  }

  /** The replicas' heartbeat reports, with their undropped namespaces and {@link AppliedLoads}. */
  static List<ReplicaReport> reports(ClusterImage map, ReplicaHost host) {
    List<ReplicaReport> reports = new ArrayList<>();
    List<Integer> sealed = AppliedLoads.sealed(map);
    SwitchReports switches = new SwitchReports(map);
    for (ReplicaReport report : host.reports()) {
      try {
        Replica replica = host.replica(report.getShard());
        ReplicaReport.Builder extended =
            report.toBuilder()
                .addAllUndroppedNamespaces(of(map, replica))
                .addAllAppliedLoads(sealed.stream().filter(replica.loads::contains).toList());
        reports.add(switches.addTo(extended, replica).build());
      } catch (ByssusException e) {
        // Closed this moment: there is nothing to report of it.
        continue;
      }
    }
    return reports;
  }
}
