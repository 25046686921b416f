package io.byssus.controlplane.state;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Pools;
import io.byssus.controlplane.placement.PoolViews;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.MapChange;
import io.byssus.proto.internal.v1.PoolCommand;
import io.byssus.proto.internal.v1.ShardAssignment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** How pools change their roles. Pure: state and command in, changes out. */
public final class PoolRules {
  private PoolRules() {}

  static Changes apply(ControlPlaneState state, PoolCommand command, long nowMs) {
    ClusterImage image = state.image();
    return switch (command.getChangeCase()) {
      case ADD -> Changes.of(add(image, StoreOperations.requirePlaced(state), command.getAdd()));
      case CUT_OVER -> Changes.of(cutOver(image, command.getCutOver()));
      case RETIRE -> Changes.of(retire(image, command.getRetire()));
      case ADOPT -> Changes.of(adopt(image, command.getAdopt()));
      case COMPARE -> ComparisonRules.compare(state, command.getCompare(), nowMs);
      case REBUILD -> ComparisonRules.rebuild(state, command.getRebuild(), nowMs);
      case REPAIR -> ComparisonRules.repair(state, command.getRepair(), nowMs);
      case MISMATCHES -> Changes.of(ComparisonRules.record(image, command.getMismatches()));
      case CHANGE_NOT_SET -> throw ByssusException.invalid("change", "must be set");
    };
  }

  /** The names of all pools: the serving one, the standby one, then the others in order. */
  public static List<String> names(ClusterImage image) {
    Stream<String> ofServers =
        image.nodes().stream()
            .filter(node -> node.getRole() == NodeRole.SERVER)
            .map(Pools::of)
            .sorted();
    return Stream.of(Stream.of(Pools.serving(image)), Pools.standby(image).stream(), ofServers)
        .flatMap(names -> names)
        .distinct()
        .toList();
  }

  private static void requireKnown(ClusterImage image, String pool) {
    RequestChecks.initialised(image);
    if (!Pools.isName(pool)) {
      throw ByssusException.invalid("pool", "must be " + Pools.NAME_RULE);
    }
    if (!names(image).contains(pool)) {
      throw new ByssusException(
          ErrorCode.NOT_FOUND_IN_CLUSTER,
          "no server has the setting 'pool: %s'; the pools are: %s"
              .formatted(pool, String.join(", ", names(image))));
    }
  }

  private static List<MapChange> add(ClusterImage image, Cluster cluster, String pool) {
    requireKnown(image, pool);
    if (Pools.isStandby(image, pool)) {
      return List.of();
    }
    if (pool.equals(Pools.serving(image))) {
      throw ByssusException.invalid("pool", "must not be the serving pool, got '" + pool + "'");
    }
    long servers = ClusterOperations.takers(PoolViews.of(image, pool));
    RequestChecks checks = new RequestChecks();
    checks.require(
        cluster.getStandbyPool().isEmpty(),
        "pool",
        "would be a second standby pool; first run 'byssus admin pools retire %s'"
            .formatted(cluster.getStandbyPool()));
    checks.require(
        servers >= image.replicasWanted(),
        "pool",
        "needs %d servers that are up and not draining (the replication factor), but has %d"
            .formatted(image.replicasWanted(), servers));
    checks.done();
    return List.of(changed(cluster.toBuilder().setStandbyPool(pool)));
  }

  /** Every epoch rises, so that no plan from before the swap applies to the wrong list. */
  private static List<MapChange> cutOver(ClusterImage image, String pool) {
    requireKnown(image, pool);
    if (pool.equals(Pools.serving(image))) {
      return List.of();
    }
    if (!Pools.isStandby(image, pool)) {
      throw ByssusException.invalid(
          "pool", "must be the standby pool; first run 'byssus admin pools add " + pool + "'");
    }
    List<MapChange> changes = new ArrayList<>();
    for (ShardAssignment shard : image.shards()) {
      if (shard.getStandbyList().stream().noneMatch(id -> image.node(id).orElseThrow().getUp())) {
        throw new ByssusException(
            ErrorCode.CLUSTER_NOT_READY,
            "pool %s has no replica of shard %d on a server that is up; 'byssus admin shards' lists the replicas"
                .formatted(pool, shard.getShard()));
      }
      changes.add(next(PoolViews.swapped(shard)));
    }
    Cluster.Builder cluster = image.cluster().orElseThrow().toBuilder();
    changes.add(changed(cluster.setServingPool(pool).setStandbyPool(Pools.serving(image))));
    return changes;
  }

  /** A server that is down would otherwise stay in the map; the others leave when they stop. */
  private static List<MapChange> retire(ClusterImage image, String pool) {
    requireKnown(image, pool);
    if (pool.equals(Pools.serving(image))) {
      throw ByssusException.invalid(
          "pool", "must not be the serving pool, got '" + pool + "'; first cut over to another");
    }
    List<MapChange> changes = new ArrayList<>();
    if (Pools.isStandby(image, pool)) {
      for (ShardAssignment shard : image.shards()) {
        changes.add(next(shard.toBuilder().clearStandby().clearStandbyLeaving().build()));
      }
      changes.add(changed(image.cluster().orElseThrow().toBuilder().clearStandbyPool()));
    }
    Pools.servers(image, pool).stream()
        .filter(server -> !server.getUp())
        .forEach(
            server ->
                changes.add(MapChange.newBuilder().setNodeRemoved(server.getNodeId()).build()));
    return changes;
  }

  /**
   * The pool that should serve in a new or restored cluster whose servers all name a pool: the
   * first that has enough servers for the first placement.
   */
  public static Optional<String> toAdopt(ClusterImage image) {
    if (!image.logReady()
        || !image.shards().isEmpty()
        || ClusterOperations.takers(PoolViews.serving(image)) > 0) {
      return Optional.empty();
    }
    int needed =
        Math.max(image.replicasWanted(), image.cluster().orElseThrow().getExpectedServers());
    return names(image).stream()
        .filter(pool -> ClusterOperations.takers(PoolViews.of(image, pool)) >= needed)
        .findFirst();
  }

  private static List<MapChange> adopt(ClusterImage image, String pool) {
    requireKnown(image, pool);
    return image.shards().isEmpty()
        ? List.of(changed(image.cluster().orElseThrow().toBuilder().setServingPool(pool)))
        : List.of();
  }

  private static MapChange next(ShardAssignment shard) {
    return MapChange.newBuilder()
        .setShard(ComparisonRules.pruned(shard.toBuilder().setEpoch(shard.getEpoch() + 1).build()))
        .build();
  }

  private static MapChange changed(Cluster.Builder cluster) {
    return MapChange.newBuilder().setCluster(cluster).build();
  }
}
