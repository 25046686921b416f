package io.byssus.controlplane.state;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Pools;
import io.byssus.controlplane.placement.NodeReports;
import io.byssus.controlplane.placement.PlacementPlanner;
import io.byssus.controlplane.placement.PoolViews;
import io.byssus.controlplane.placement.ShardSteps;
import io.byssus.model.ByssusException;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.EndOperationCommand;
import io.byssus.proto.internal.v1.MapChange;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.PlannedShard;
import io.byssus.proto.internal.v1.ShardAssignment;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Operations about the cluster and no definition. One changes the map when it begins, and again
 * when it is cancelled; what lies between is done by {@link PlacementPlanner}, from the map alone.
 * So the record steers nothing: it shows who asked for what, and how far that is.
 */
public final class ClusterOperations {
  private ClusterOperations() {}

  /** Whether an operation is one of these. */
  static boolean isOne(Operation operation) {
    return operation.getDefinitionKind().isEmpty();
  }

  /** What changes at once. */
  static List<MapChange> begin(ClusterImage image, Operation asked) {
    Cluster cluster = RequestChecks.initialised(image);
    return switch (OperationKind.of(asked)) {
      case MOVE_SHARD -> List.of(changed(image, asked, move(image, asked)));
      case DRAIN_NODE -> draining(image, server(image, asked, "node"), true);
      case UNDRAIN_NODE -> draining(image, server(image, asked, "node"), false);
      case REBALANCE -> List.of();
      case SET_REPLICAS -> setReplicas(image, cluster, number(asked, "replicas"));
      default ->
          throw ByssusException.invalid(
              "operation.kind",
              "must be an AdminService operation if no definition is named, got '"
                  + asked.getKind()
                  + "'");
    };
  }

  /** The view of the pool that an operation concerns. */
  static ClusterImage pool(ClusterImage image, Operation operation) {
    return PoolViews.around(image, subject(operation));
  }

  private static String subject(Operation operation) {
    return operation.getArgumentsOrDefault("from", operation.getArgumentsOrDefault("node", ""));
  }

  private static PlannedShard move(ClusterImage image, Operation asked) {
    int number = number(asked, "shard");
    ShardAssignment shard =
        pool(image, asked)
            .shard(number)
            .orElseThrow(
                () ->
                    ByssusException.invalid(
                        "shard",
                        "must be the number of a shard that is assigned to servers, got "
                            + number));
    Node from = server(image, asked, "from");
    Node to = server(image, asked, "to");
    if (!Pools.of(from).equals(Pools.of(to))) {
      throw ByssusException.invalid(
          "to_node",
          "must be in pool %s like the source, but is in pool %s"
              .formatted(Pools.of(from), Pools.of(to)));
    }
    RequestChecks checks = new RequestChecks();
    checks.require(
        shard.getReplicasList().contains(from.getNodeId()),
        "from_node",
        "must hold shard " + number + ", which is on " + shard.getReplicasList());
    checks.require(
        !shard.getLeavingList().contains(from.getNodeId()),
        "from_node",
        "is already the source of a move of shard "
            + number
            + "; 'byssus operations list' shows the move");
    checks.require(
        !shard.getReplicasList().contains(to.getNodeId()),
        "to_node",
        "must not already hold shard " + number);
    checks.require(to.getUp(), "to_node", "must be up");
    checks.require(!to.getDraining(), "to_node", "is being drained and cannot receive replicas");
    checks.require(
        shard.getReplicasCount() < RequestChecks.MAX_LISTED,
        "shard",
        "has too many moves in progress; wait for one to finish");
    checks.done();
    return ShardSteps.move(shard, from.getNodeId(), to.getNodeId()).orElseThrow();
  }

  private static List<MapChange> setReplicas(ClusterImage image, Cluster cluster, int replicas) {
    long servers = takers(PoolViews.serving(image));
    RequestChecks checks = new RequestChecks();
    checks.range("replicas", replicas, 1, RequestChecks.MAX_REPLICAS);
    checks.require(
        replicas <= servers,
        "replicas",
        "must be at most the number of servers that are up and not draining, which is"
            + " "
            + servers);
    checks.done();
    return image.replicasWanted() == replicas
        ? List.of()
        : List.of(
            MapChange.newBuilder()
                .setCluster(cluster.toBuilder().setWantedReplicas(replicas))
                .build());
  }

  /** How many servers can be given replicas. */
  static long takers(ClusterImage image) {
    return image.nodes().stream()
        .filter(node -> node.getRole() == NodeRole.SERVER)
        .filter(node -> node.getUp() && !node.getDraining())
        .count();
  }

  /** What changes when one is cancelled that has not ended. */
  static List<MapChange> cancel(ClusterImage image, Operation operation) {
    Map<String, String> arguments = operation.getArgumentsMap();
    return switch (OperationKind.of(operation)) {
      case MOVE_SHARD ->
          pool(image, operation)
              .shard(number(operation, "shard"))
              .flatMap(s -> ShardSteps.takeBack(s, arguments.get("from"), arguments.get("to")))
              .map(planned -> List.of(changed(image, operation, planned)))
              .orElse(List.of());
      case DRAIN_NODE ->
          image
              .node(arguments.get("node"))
              .map(node -> draining(image, node, false))
              .orElse(List.of());
      default -> List.of();
    };
  }

  private static List<MapChange> draining(ClusterImage image, Node server, boolean draining) {
    if (draining) {
      boolean another =
          PoolViews.around(image, server.getNodeId()).nodes().stream()
              .filter(node -> node.getRole() == NodeRole.SERVER && !node.equals(server))
              .anyMatch(node -> node.getUp() && !node.getDraining());
      RequestChecks checks = new RequestChecks();
      checks.require(
          another,
          "node_id",
          "names %s, the last server that is up in its pool, so no server can take its replicas"
              .formatted(server.getNodeId()));
      checks.done();
    }
    return server.getDraining() == draining
        ? List.of()
        : List.of(MapChange.newBuilder().setNode(server.toBuilder().setDraining(draining)).build());
  }

  private static MapChange changed(ClusterImage image, Operation move, PlannedShard planned) {
    ShardAssignment now = image.shard(planned.getShard()).orElseThrow();
    PlannedShard step =
        planned.toBuilder().setStandby(PoolViews.isStandby(image, subject(move))).build();
    return MapChange.newBuilder().setShard(ShardRules.next(step, now)).build();
  }

  private static Node server(ClusterImage image, Operation asked, String argument) {
    String id = asked.getArgumentsOrDefault(argument, "");
    return image
        .node(id)
        .filter(node -> node.getRole() == NodeRole.SERVER)
        .orElseThrow(
            () ->
                ByssusException.invalid(
                    argument.equals("node") ? "node_id" : argument + "_node",
                    "must be a server of this cluster, got '"
                        + id
                        + "' ('byssus admin nodes' lists them)"));
  }

  static int number(Operation operation, String argument) {
    try {
      return Integer.parseUnsignedInt(operation.getArgumentsOrDefault(argument, ""));
    } catch (NumberFormatException e) {
      throw ByssusException.invalid(argument, "must be a number");
    }
  }

  /**
   * How an operation that runs has ended, if it has.
   *
   * @param balanced whether nothing is left to be gained by moving replicas; asked where that
   *     counts
   * @return without the operation's id
   */
  public static Optional<EndOperationCommand> end(
      ClusterImage image, NodeReports reports, BooleanSupplier balanced, Operation operation) {
    Map<String, String> arguments = operation.getArgumentsMap();
    return switch (OperationKind.of(operation)) {
      case MOVE_SHARD ->
          pool(image, operation)
              .shard(number(operation, "shard"))
              .flatMap(shard -> endOfMove(shard, arguments.get("from"), arguments.get("to")));
      case DRAIN_NODE -> endOfDrain(image, arguments.get("node"));
      case SET_REPLICAS -> {
        boolean asked = image.replicasWanted() == number(operation, "replicas");
        if (!asked) {
          yield end(OperationState.CANCELLED, "a later request set a different replication factor");
        }
        yield PlacementPlanner.shardsAtRest(image, reports) == image.shards().size()
            ? end(
                OperationState.SUCCEEDED,
                "each shard is stored on " + image.replicasWanted() + " servers")
            : Optional.empty();
      }
      case REBALANCE ->
          balanced.getAsBoolean()
              ? end(OperationState.SUCCEEDED, "the servers are balanced")
              : Optional.empty();
      default -> end(OperationState.SUCCEEDED, "");
    };
  }

  private static Optional<EndOperationCommand> endOfMove(
      ShardAssignment shard, String from, String to) {
    if (!shard.getReplicasList().contains(from)) {
      return end(OperationState.SUCCEEDED, "shard " + shard.getShard() + " was moved off " + from);
    }
    return shard.getLeavingList().contains(from)
        ? Optional.empty()
        : end(
            OperationState.FAILED,
            "shard "
                + shard.getShard()
                + " stays on "
                + from
                + ": "
                + to
                + " went down, or made no progress in catching up with the log; try another"
                + " server");
  }

  private static Optional<EndOperationCommand> endOfDrain(ClusterImage image, String node) {
    if (!image.holdsReplicas(node)) {
      return end(
          OperationState.SUCCEEDED,
          "server " + node + " no longer holds replicas and can be stopped");
    }
    return image.node(node).map(Node::getDraining).orElse(true)
        ? Optional.empty()
        : end(
            OperationState.CANCELLED,
            "server " + node + " is no longer being drained and can receive replicas again");
  }

  private static Optional<EndOperationCommand> end(OperationState state, String text) {
    EndOperationCommand.Builder end = EndOperationCommand.newBuilder().setState(state);
    return Optional.of(
        (state == OperationState.FAILED ? end.setError(text) : end.setResult(text)).build());
  }
}
