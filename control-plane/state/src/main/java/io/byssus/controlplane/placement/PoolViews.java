package io.byssus.controlplane.placement;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Pools;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.ClusterMap;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.PlannedShard;
import io.byssus.proto.internal.v1.ShardAssignment;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/**
 * Presents one pool as if it were the whole cluster, so that the same code places, moves and
 * balances the replicas of both pools. Pure.
 */
public final class PoolViews {
  private PoolViews() {}

  /**
   * The map with only one pool's servers and replicas. It omits namespaces, and the shards that
   * have no replica in the pool.
   */
  public static ClusterImage of(ClusterImage image, String pool) {
    boolean serves = pool.equals(Pools.serving(image));
    List<Node> nodes =
        image.nodes().stream()
            .filter(node -> node.getRole() != NodeRole.SERVER || Pools.of(node).equals(pool))
            .toList();
    if (serves && nodes.size() == image.nodes().size()) {
      return image;
    }
    ClusterMap.Builder view = ClusterMap.newBuilder().setRevision(image.revision());
    view.addAllNodes(nodes);
    if (serves) {
      image.cluster().ifPresent(view::setCluster);
      view.addAllShards(image.shards());
    } else if (Pools.isStandby(image, pool)) {
      view.setCluster(image.cluster().orElseThrow().toBuilder().clearExpectedServers());
      image.shards().stream()
          .filter(shard -> shard.getStandbyCount() > 0)
          .forEach(shard -> view.addShards(swapped(shard)));
    }
    return ClusterImage.of(view.build());
  }

  /** The view of the serving pool. */
  public static ClusterImage serving(ClusterImage image) {
    return of(image, Pools.serving(image));
  }

  /** The view of the standby pool for one of its servers; otherwise that of the serving pool. */
  public static ClusterImage around(ClusterImage image, String server) {
    return isStandby(image, server)
        ? of(image, Pools.standby(image).orElseThrow())
        : serving(image);
  }

  /** Whether a server is in the standby pool. */
  public static boolean isStandby(ClusterImage image, String server) {
    return image.node(server).filter(node -> Pools.isStandby(image, Pools.of(node))).isPresent();
  }

  /** An assignment whose serving and standby replicas have changed places. */
  public static ShardAssignment swapped(ShardAssignment shard) {
    return shard.toBuilder()
        .clearReplicas()
        .clearLeaving()
        .clearStandby()
        .clearStandbyLeaving()
        .clearFeedOwner()
        .addAllReplicas(shard.getStandbyList())
        .addAllLeaving(shard.getStandbyLeavingList())
        .addAllStandby(shard.getReplicasList())
        .addAllStandbyLeaving(shard.getLeavingList())
        .build();
  }

  /**
   * Plans both pools. A shard takes one step at a time, and the serving pool's step comes first.
   *
   * @param planner plans the view of a pool
   */
  public static List<PlannedShard> plan(
      ClusterImage image, BiFunction<String, ClusterImage, List<PlannedShard>> planner) {
    List<PlannedShard> plan = new ArrayList<>(planner.apply(Pools.serving(image), serving(image)));
    Set<Integer> planned = plan.stream().map(PlannedShard::getShard).collect(Collectors.toSet());
    for (String pool : Pools.standby(image).stream().toList()) {
      for (PlannedShard step : planner.apply(pool, of(image, pool))) {
        if (!planned.contains(step.getShard())) {
          // A first placement has no epoch, because the view lacks the shard.
          long epoch = image.shard(step.getShard()).orElseThrow().getEpoch();
          plan.add(step.toBuilder().setStandby(true).setPlannedFromEpoch(epoch).build());
        }
      }
    }
    return plan;
  }
}
