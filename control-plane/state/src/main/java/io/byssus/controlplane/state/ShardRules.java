package io.byssus.controlplane.state;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Pools;
import io.byssus.model.ByssusException;
import io.byssus.proto.internal.v1.AssignShardsCommand;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.MapChange;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.PlannedShard;
import io.byssus.proto.internal.v1.ShardAssignment;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;

/** How shards are given to nodes. Pure: image and command in, changes out. */
final class ShardRules {
  private ShardRules() {}

  /**
   * A plan is made from an image that may have changed before the plan was committed: a shard whose
   * epoch is another by now is left for the next plan.
   */
  static List<MapChange> assign(ClusterImage image, AssignShardsCommand command) {
    Cluster cluster = RequestChecks.initialised(image);
    int shardCount = cluster.getShardCount();
    RequestChecks.planSize(command.getShardsCount());
    List<MapChange> changes = new ArrayList<>();
    for (PlannedShard planned : command.getShardsList()) {
      RequestChecks.plannedShard(image, planned, shardCount);
      Optional<ShardAssignment> present = image.shard(planned.getShard());
      long epoch = present.map(ShardAssignment::getEpoch).orElse(0L);
      if (epoch == planned.getPlannedFromEpoch()
          && keepsWanted(image, planned)
          && isInPool(image, planned)) {
        ShardAssignment.Builder from =
            present.orElse(ShardAssignment.getDefaultInstance()).toBuilder();
        from.setIncarnation(LogSwitch.incarnation(cluster));
        changes.add(MapChange.newBuilder().setShard(next(planned, from.build())).build());
      }
    }
    checkNoneTwice(command);
    return changes;
  }

  private static boolean keepsWanted(ClusterImage image, PlannedShard planned) {
    long up =
        planned.getReplicasList().stream()
            .filter(id -> !planned.getLeavingList().contains(id))
            .filter(id -> image.node(id).map(Node::getUp).orElse(false))
            .count();
    return !planned.getKeepsWanted() || up >= image.replicasWanted();
  }

  /** A server without replicas may have joined another pool since the plan was made. */
  private static boolean isInPool(ClusterImage image, PlannedShard planned) {
    String pool = planned.getStandby() ? Pools.standby(image).orElse("") : Pools.serving(image);
    return planned.getReplicasList().stream()
        .allMatch(id -> Pools.of(image.node(id).orElseThrow()).equals(pool));
  }

  static ShardAssignment next(PlannedShard planned, ShardAssignment present) {
    ShardAssignment.Builder next =
        present.toBuilder()
            .setShard(planned.getShard())
            .setEpoch(planned.getPlannedFromEpoch() + 1);
    if (planned.getStandby()) {
      next.clearStandby().addAllStandby(planned.getReplicasList());
      next.clearStandbyLeaving().addAllStandbyLeaving(planned.getLeavingList());
    } else {
      next.clearReplicas().addAllReplicas(planned.getReplicasList());
      next.clearLeaving().addAllLeaving(planned.getLeavingList());
      next.setFeedOwner(planned.getFeedOwner());
    }
    return ComparisonRules.pruned(next.build());
  }

  private static void checkNoneTwice(AssignShardsCommand command) {
    HashSet<Integer> seen = new HashSet<>();
    for (PlannedShard planned : command.getShardsList()) {
      if (!seen.add(planned.getShard())) {
        throw ByssusException.invalid(
            "shards", "must not list shard " + planned.getShard() + " twice");
      }
    }
  }
}
