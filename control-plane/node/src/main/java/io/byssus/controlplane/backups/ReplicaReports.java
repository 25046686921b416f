package io.byssus.controlplane.backups;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Pools;
import io.byssus.controlplane.placement.NodeReports;
import io.byssus.controlplane.state.FloorPlanner;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.proto.internal.v1.ShardAssignment;
import io.byssus.proto.operations.v1.OperationProgress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** What servers last reported of the replicas in a cluster map. */
record ReplicaReports(ClusterImage image, NodeReports reports) {
  /** The reports of a shard's replicas under its current assignment, by server in listed order. */
  Map<String, ReplicaReport> current(ShardAssignment shard) {
    Map<String, ReplicaReport> current = last(shard);
    current.values().removeIf(report -> report.getEpoch() != shard.getEpoch());
    return current;
  }

  /**
   * As {@link #current}, including reports from before the assignment last changed. Standby
   * replicas follow the serving ones, and outvoted replicas come last.
   */
  Map<String, ReplicaReport> last(ShardAssignment shard) {
    Map<String, ReplicaReport> found = new LinkedHashMap<>();
    List<String> servers = new ArrayList<>(Pools.holders(shard));
    servers.sort(Comparator.comparing(server -> Pools.isOutvoted(shard, server)));
    for (String server : servers) {
      image
          .node(server)
          .flatMap(node -> reports.replica(node, shard.getShard()))
          .ifPresent(report -> found.put(server, report));
    }
    return found;
  }

  /** Counts the shards with a replica that has reached the end of the current log. */
  OperationProgress ready() {
    OperationProgress.Builder progress =
        OperationProgress.newBuilder()
            .setUnit("shards")
            .setTotal(image.cluster().orElseThrow().getShardCount())
            .setStep("waiting for replicas to follow the new log");
    for (ShardAssignment shard : image.shards()) {
      Map<String, ReplicaReport> serving = current(shard);
      serving.keySet().retainAll(shard.getReplicasList());
      Collection<ReplicaReport> replicas = serving.values();
      if (replicas.stream()
          .filter(report -> FloorPlanner.nextOffset(report, shard.getIncarnation()) > 0)
          .anyMatch(report -> report.getState() == ReplicaState.CAUGHT_UP)) {
        progress.setDone(progress.getDone() + 1);
      } else {
        replicas.stream()
            .filter(report -> report.getState() == ReplicaState.HALTED)
            .forEach(
                report ->
                    progress.setStep(
                        "waiting for shard %d, whose replica has halted: %s"
                            .formatted(shard.getShard(), report.getHaltReason())));
      }
    }
    return progress.build();
  }
}
