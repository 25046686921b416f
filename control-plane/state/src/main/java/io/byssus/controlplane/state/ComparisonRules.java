package io.byssus.controlplane.state;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Pools;
import io.byssus.model.ByssusException;
import io.byssus.proto.admin.v1.CompareReplicasRequest;
import io.byssus.proto.admin.v1.RebuildReplicaRequest;
import io.byssus.proto.admin.v1.ShardMismatch;
import io.byssus.proto.internal.v1.MapChange;
import io.byssus.proto.internal.v1.RepairCommand;
import io.byssus.proto.internal.v1.ShardAssignment;
import io.byssus.proto.internal.v1.ShardMismatches;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.operations.v1.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * How comparisons and rebuilds of replicas begin, and how their results are stored. The leader runs
 * both operations. Pure.
 */
public final class ComparisonRules {
  /** The argument of a rebuild that replaces a damaged replica: who has decided it. */
  private static final String REPAIR = "repair";

  private static final String AUTOMATIC = "automatic";

  private ComparisonRules() {}

  /** The kind and arguments of the operation that serves a request. */
  public static Operation operation(CompareReplicasRequest request) {
    return OperationKind.COMPARE.with(
        request.hasShard() ? Map.of("shard", Integer.toString(request.getShard())) : Map.of());
  }

  /** The kind and arguments of the operation that serves a request. */
  public static Operation operation(RebuildReplicaRequest request) {
    return OperationKind.REBUILD_REPLICA.with(
        Map.of("shard", Integer.toString(request.getShard()), "node", request.getNodeId()));
  }

  static Changes compare(ControlPlaneState state, CompareReplicasRequest request, long nowMs) {
    shard(state, request.getShard());
    return StoreOperations.start(
        state, OperationKind.COMPARE, operation(request).getArgumentsMap(), nowMs);
  }

  /** Damage is not replicated state, so the leader has checked it. */
  static Changes repair(ControlPlaneState state, RepairCommand command, long nowMs) {
    heldShard(state, command.getShard(), command.getNodeId());
    if (runningRebuild(state, command.getShard(), command.getNodeId()).isPresent()) {
      return Changes.NONE;
    }
    Map<String, String> arguments =
        Map.of(
            "shard",
            Integer.toString(command.getShard()),
            "node",
            command.getNodeId(),
            REPAIR,
            command.getAutomatic() ? AUTOMATIC : "requested");
    return StoreOperations.start(state, OperationKind.REBUILD_REPLICA, arguments, nowMs);
  }

  /** Whether a rebuild replaces a damaged replica, rather than one whose data may be wrong. */
  public static boolean isRepair(Operation rebuild) {
    return rebuild.containsArguments(REPAIR);
  }

  /** Whether the leader has started a rebuild by itself. */
  public static boolean isAutomatic(Operation rebuild) {
    return rebuild.getArgumentsOrDefault(REPAIR, "").equals(AUTOMATIC);
  }

  /** The rebuilds of a replica that the state still holds, newest first. */
  public static List<Operation> rebuilds(ControlPlaneState state, int shard, String server) {
    return state.operations().newestFirst().stream()
        .filter(operation -> OperationKind.of(operation) == OperationKind.REBUILD_REPLICA)
        .filter(operation -> ClusterOperations.number(operation, "shard") == shard)
        .filter(operation -> operation.getArgumentsOrThrow("node").equals(server))
        .toList();
  }

  /** The operation that is rebuilding a replica. */
  public static Optional<Operation> runningRebuild(
      ControlPlaneState state, int shard, String server) {
    return rebuilds(state, shard, server).stream().filter(Operations::runs).findFirst();
  }

  private static ShardAssignment heldShard(ControlPlaneState state, int number, String server) {
    ShardAssignment shard = shard(state, number);
    if (!Pools.holders(shard).contains(server)) {
      throw ByssusException.invalid(
          "node_id",
          "must hold shard %d, which is on %s"
              .formatted(shard.getShard(), String.join(", ", Pools.holders(shard))));
    }
    return shard;
  }

  static Changes rebuild(ControlPlaneState state, RebuildReplicaRequest request, long nowMs) {
    String server = request.getNodeId();
    ShardAssignment shard = heldShard(state, request.getShard(), server);
    if (runningRebuild(state, shard.getShard(), server)
        .filter(each -> isRepair(each))
        .isPresent()) {
      return Changes.NONE;
    }
    RequestChecks checks = new RequestChecks();
    checks.require(
        shard.getReplicasList().stream()
            .anyMatch(other -> !other.equals(server) && !Pools.isOutvoted(shard, other)),
        "node_id",
        "must not hold the serving pool's only usable replica of shard %d; first add a replica, or cut over"
            .formatted(shard.getShard()));
    checks.require(
        rebuilding(state, shard.getShard()).orElse(server).equals(server),
        "shard",
        "has another replica that is being rebuilt; wait for it ('byssus operations list')");
    checks.done();
    return StoreOperations.start(
        state, OperationKind.REBUILD_REPLICA, operation(request).getArgumentsMap(), nowMs);
  }

  private static ShardAssignment shard(ControlPlaneState state, int number) {
    RequestChecks checks = new RequestChecks();
    checks.range("shard", number, 0, StoreOperations.requirePlaced(state).getShardCount() - 1);
    checks.done();
    return state.image().shard(number).orElseThrow();
  }

  private static Optional<String> rebuilding(ControlPlaneState state, int shard) {
    return Optional.ofNullable(rebuilding(state).get(shard));
  }

  /**
   * By shard, the server whose replica an operation is rebuilding because its data may be wrong. A
   * damaged replica is not among them: its snapshots passed their checksums when it uploaded them.
   */
  public static Map<Integer, String> rebuilding(ControlPlaneState state) {
    Map<Integer, String> servers = new HashMap<>();
    for (Operation operation : OperationKind.REBUILD_REPLICA.running(state)) {
      if (!isRepair(operation)) {
        servers.put(
            ClusterOperations.number(operation, "shard"), operation.getArgumentsOrThrow("node"));
      }
    }
    return servers;
  }

  /**
   * Whether other replicas may be built from a server's snapshots.
   *
   * @param rebuilding see {@link #rebuilding(ControlPlaneState)}
   */
  public static boolean isTrusted(
      ShardAssignment shard, String server, Map<Integer, String> rebuilding) {
    return !Pools.isOutvoted(shard, server) && !server.equals(rebuilding.get(shard.getShard()));
  }

  /**
   * Whether a shard's newest snapshot may hold wrong data, so that a new one is due. A rebuild also
   * needs a new one if the server of the newest no longer holds the shard, and so is not compared.
   */
  public static boolean needsSnapshot(
      Catalog catalog, ShardAssignment shard, Map<Integer, String> rebuilding) {
    return catalog
        .newest(shard.getShard())
        .map(ShardSnapshot::getServer)
        .filter(
            server ->
                !isTrusted(shard, server, rebuilding)
                    || (rebuilding.containsKey(shard.getShard())
                        && !shard.getReplicasList().contains(server)))
        .isPresent();
  }

  static List<MapChange> record(ClusterImage image, ShardMismatches results) {
    List<MapChange> changes = new ArrayList<>();
    for (ShardAssignment shard : image.shards()) {
      ShardMismatch found = results.getShardsMap().get(shard.getShard());
      ShardAssignment next =
          found == null ? shard : pruned(shard.toBuilder().setMismatch(found).build());
      if (!next.equals(shard)) {
        changes.add(MapChange.newBuilder().setShard(next).build());
      }
    }
    return changes;
  }

  /** Limits a mismatch to the servers that hold the shard. A single replica differs from none. */
  static ShardAssignment pruned(ShardAssignment shard) {
    List<String> holders = Pools.holders(shard);
    List<String> servers =
        shard.getMismatch().getServersList().stream().filter(holders::contains).toList();
    return servers.isEmpty() || holders.size() < 2
        ? shard.toBuilder().clearMismatch().build()
        : shard.toBuilder()
            .setMismatch(shard.getMismatch().toBuilder().clearServers().addAllServers(servers))
            .build();
  }
}
