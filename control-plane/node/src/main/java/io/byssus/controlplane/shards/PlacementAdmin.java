package io.byssus.controlplane.shards;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Pools;
import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.leader.Leadership;
import io.byssus.controlplane.placement.PoolViews;
import io.byssus.controlplane.placement.Rebalancer;
import io.byssus.controlplane.placement.ServerSpace;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.OperationKind;
import io.byssus.model.ByssusException;
import io.byssus.proto.admin.v1.DrainNodeRequest;
import io.byssus.proto.admin.v1.DrainNodeResponse;
import io.byssus.proto.admin.v1.MoveShardRequest;
import io.byssus.proto.admin.v1.MoveShardResponse;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.admin.v1.PlanRebalanceResponse;
import io.byssus.proto.admin.v1.PlannedMove;
import io.byssus.proto.admin.v1.RebalanceResponse;
import io.byssus.proto.admin.v1.ServerLoad;
import io.byssus.proto.admin.v1.SetReplicasRequest;
import io.byssus.proto.admin.v1.SetReplicasResponse;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.ShardAssignment;
import io.byssus.proto.internal.v1.StartOperationCommand;
import io.byssus.proto.operations.v1.Operation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What administrators ask of the placement of shards: operations that the leader does itself. */
public final class PlacementAdmin {
  private static final int MOST_PLANNED = 10_000;

  private final Leadership leadership;

  public PlacementAdmin(Leadership leadership) {
    this.leadership = leadership;
  }

  public MoveShardResponse move(MoveShardRequest request) {
    requireSpace(request.getShard(), request.getToNode());
    Map<String, String> arguments =
        Map.of(
            "shard",
            Integer.toUnsignedString(request.getShard()),
            "from",
            request.getFromNode(),
            "to",
            request.getToNode());
    return MoveShardResponse.newBuilder()
        .setOperation(start(OperationKind.MOVE_SHARD, arguments))
        .build();
  }

  /** A target that holds the shard passes, because the request may repeat a running move. */
  private void requireSpace(int shard, String target) {
    LeaderTerm term = leadership.term();
    ClusterImage image = term.state().image();
    ServerSpace space = new ServerSpace(PoolViews.around(image, target), term.reports());
    Optional<String> shortage =
        image
            .shard(shard)
            .filter(assignment -> !Pools.holders(assignment).contains(target))
            .flatMap(assignment -> space.shortage(shard, target));
    if (shortage.isPresent()) {
      throw ByssusException.invalid(
          "to_node",
          "must have disk space for the replica: "
              + shortage.get()
              + "; choose another server ('byssus admin nodes' shows the free space)");
    }
  }

  public DrainNodeResponse drain(DrainNodeRequest request) {
    OperationKind kind = request.getUndo() ? OperationKind.UNDRAIN_NODE : OperationKind.DRAIN_NODE;
    return DrainNodeResponse.newBuilder()
        .setOperation(start(kind, Map.of("node", request.getNodeId())))
        .build();
  }

  public RebalanceResponse rebalance() {
    return RebalanceResponse.newBuilder()
        .setOperation(start(OperationKind.REBALANCE, Map.of()))
        .build();
  }

  public SetReplicasResponse setReplicas(SetReplicasRequest request) {
    Map<String, String> arguments =
        Map.of("replicas", Integer.toUnsignedString(request.getReplicas()));
    return SetReplicasResponse.newBuilder()
        .setOperation(start(OperationKind.SET_REPLICAS, arguments))
        .build();
  }

  private synchronized Operation start(OperationKind kind, Map<String, String> arguments) {
    Operation asked = kind.with(arguments);
    LeaderTerm term = leadership.term();
    endIfOver(term, asked);
    ControlCommand.Builder command =
        ControlCommand.newBuilder()
            .setStartOperation(StartOperationCommand.newBuilder().setOperation(asked));
    // The state right after this command: nothing can have ended the operation yet.
    return term.submit(command).operations().running(asked).orElseThrow();
  }

  /**
   * A request equal to a running operation joins it and changes nothing. An operation that was
   * undone or has finished is still running until the leader's next turn, so it is ended here.
   */
  private static void endIfOver(LeaderTerm term, Operation asked) {
    ControlPlaneState state = term.state();
    state
        .operations()
        .running(asked)
        .flatMap(earlier -> term.task(ShardPlacement.class).end(state.image(), earlier))
        .ifPresent(end -> term.submit(end.toBuilder()));
  }

  public PlanRebalanceResponse planned() {
    LeaderTerm term = leadership.term();
    ClusterImage image = PoolViews.serving(term.state().image());
    List<Rebalancer.Move> moves = term.task(ShardPlacement.class).rebalancing(image, MOST_PLANNED);
    Map<String, Integer> before = new HashMap<>();
    for (ShardAssignment shard : image.shards()) {
      shard.getReplicasList().forEach(id -> before.merge(id, 1, Integer::sum));
    }
    Map<String, Integer> after = new HashMap<>(before);
    PlanRebalanceResponse.Builder answer = PlanRebalanceResponse.newBuilder();
    for (Rebalancer.Move move : moves) {
      after.merge(move.from(), -1, Integer::sum);
      after.merge(move.to(), 1, Integer::sum);
      answer.addMoves(
          PlannedMove.newBuilder()
              .setShard(move.shard())
              .setFromNode(move.from())
              .setToNode(move.to()));
    }
    for (Node node : image.nodes()) {
      if (node.getRole() == NodeRole.SERVER) {
        answer.addServers(
            ServerLoad.newBuilder()
                .setNodeId(node.getNodeId())
                .setReplicas(before.getOrDefault(node.getNodeId(), 0))
                .setReplicasAfter(after.getOrDefault(node.getNodeId(), 0)));
      }
    }
    return answer.build();
  }
}
