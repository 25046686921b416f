package io.byssus.controlplane.state;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Pools;
import io.byssus.controlplane.placement.NodeReports;
import io.byssus.controlplane.placement.PlacementPlanner;
import io.byssus.controlplane.placement.ServerSpace;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.proto.internal.v1.ShardAssignment;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationProgress;
import java.util.Optional;

/** Describes how far an operation on the cluster is, and what it waits for. */
public final class ClusterProgress {
  private ClusterProgress() {}

  /** The progress of a running placement operation. */
  public static OperationProgress of(
      ClusterImage cluster, NodeReports reports, Operation operation) {
    ClusterImage image = ClusterOperations.pool(cluster, operation);
    OperationProgress.Builder progress = operation.getProgress().toBuilder();
    switch (OperationKind.of(operation)) {
      case MOVE_SHARD ->
          image
              .node(operation.getArgumentsOrDefault("to", ""))
              .flatMap(to -> reports.replica(to, ClusterOperations.number(operation, "shard")))
              .ifPresent(report -> progress.setStep(moveStep(report)));
      case DRAIN_NODE -> {
        long left = replicas(image, operation.getArgumentsOrDefault("node", ""));
        boolean stuck = ClusterOperations.takers(image) < image.replicasWanted();
        progress
            .setDone(Math.max(0, progress.getTotal() - left))
            .setStep(
                left
                    + " replica(s) left to move"
                    + (stuck ? "; waiting for another server to join" : ""));
      }
      case SET_REPLICAS -> progress.setDone(PlacementPlanner.shardsAtRest(image, reports));
      case REBALANCE ->
          progress.setStep(
              image.shards().stream().filter(shard -> shard.getLeavingCount() > 0).count()
                  + " shards are moving");
      default -> {}
    }
    obstacle(image, reports, operation)
        .or(() -> shortage(image, reports, operation))
        .ifPresent(
            why ->
                progress.setStep(
                    progress.getStep().isEmpty() ? why : progress.getStep() + "; " + why));
    return progress.build();
  }

  private static String moveStep(ReplicaReport target) {
    if (target.getInstallingSnapshot() != 0) {
      return target.getDownloadBytesLeft() + " bytes left for the new replica to download";
    }
    return target.getBuilding()
        ? target.getLagRecords() + " log records left for the new replica to replay"
        : "waiting until all replicas are ready";
  }

  /** How much there is to do, as far as it is known when one begins. */
  static OperationProgress total(ClusterImage image, Operation asked) {
    OperationProgress.Builder progress = OperationProgress.newBuilder();
    if (OperationKind.of(asked) == OperationKind.DRAIN_NODE) {
      progress
          .setUnit("replicas")
          .setTotal(replicas(image, asked.getArgumentsOrDefault("node", "")));
    } else if (OperationKind.of(asked) == OperationKind.SET_REPLICAS) {
      progress.setUnit("shards").setTotal(image.shards().size());
    }
    return progress.build();
  }

  private static long replicas(ClusterImage image, String node) {
    return image.shards().stream().filter(s -> Pools.holders(s).contains(node)).count();
  }

  /**
   * Names a replica that cannot become ready by itself. A replica is removed only when all that
   * stay are ready, so one such replica blocks every move of its shard.
   */
  private static Optional<String> obstacle(
      ClusterImage image, NodeReports reports, Operation operation) {
    for (ShardAssignment shard : image.shards()) {
      if (!involves(operation, shard)) {
        continue;
      }
      for (String server : shard.getReplicasList()) {
        Optional<String> problem =
            image
                .node(server)
                .filter(node -> !node.getDraining() && !shard.getLeavingList().contains(server))
                .flatMap(node -> problem(reports, node, shard.getShard()));
        if (problem.isPresent()) {
          return Optional.of(
              "waiting for shard "
                  + shard.getShard()
                  + " on "
                  + server
                  + ", which "
                  + problem.get());
        }
      }
    }
    return Optional.empty();
  }

  /** Names a shard that needs another replica, for which no server has disk space. */
  private static Optional<String> shortage(
      ClusterImage image, NodeReports reports, Operation operation) {
    ServerSpace space = new ServerSpace(image, reports);
    return image.shards().stream()
        .filter(shard -> involves(operation, shard))
        .flatMap(shard -> space.shortage(shard).stream())
        .findFirst()
        .map(why -> "waiting for disk space: " + why);
  }

  private static boolean involves(Operation operation, ShardAssignment shard) {
    return switch (OperationKind.of(operation)) {
      case MOVE_SHARD -> shard.getShard() == ClusterOperations.number(operation, "shard");
      case DRAIN_NODE ->
          shard.getReplicasList().contains(operation.getArgumentsOrDefault("node", ""));
      case REBALANCE -> shard.getLeavingCount() > 0;
      case SET_REPLICAS -> true;
      default -> false;
    };
  }

  private static Optional<String> problem(NodeReports reports, Node server, int shard) {
    if (!server.getUp()) {
      return Optional.of("is down: start that server or drain it");
    }
    return reports
        .replica(server, shard)
        .filter(
            report ->
                report.getState() == ReplicaState.HALTED && report.getInstallingSnapshot() == 0)
        .map(
            report ->
                "has halted (" + report.getHaltReason() + "): repair that replica or move it");
  }
}
