package io.byssus.simulation;

import io.byssus.clustermap.ClusterImage;
import io.byssus.controlplane.state.OperationKind;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.EndOperationCommand;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.ShardAssignment;
import io.byssus.proto.internal.v1.StartOperationCommand;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationState;
import java.util.List;
import java.util.Map;

/** Somebody who moves shards, empties servers and changes the number of replicas, all the time. */
final class Operator {
  private final Simulation simulation;
  private final SimulatedProcess process;

  Operator(Simulation simulation) {
    this.simulation = simulation;
    this.process = simulation.process("operator");
  }

  void start() {
    process.after(simulation.schedule().between(500, 8_000), "operate", this::act);
  }

  private void act() {
    if (simulation.calm()) {
      return;
    }
    ClusterImage known = simulation.controlPlane().truth();
    ShardAssignment shard = any(List.copyOf(known.shards()));
    switch (simulation.schedule().random().nextInt(10)) {
      case 0, 1, 2, 3 ->
          begin(
              OperationKind.MOVE_SHARD,
              Map.of(
                  "shard",
                  Integer.toString(shard.getShard()),
                  "from",
                  any(shard.getReplicasList()),
                  "to",
                  any(servers(known)).getNodeId()));
      case 4 -> begin(OperationKind.DRAIN_NODE, Map.of("node", any(servers(known)).getNodeId()));
      case 5, 6 -> undrain(known);
      case 7 ->
          begin(
              OperationKind.SET_REPLICAS,
              Map.of("replicas", Integer.toString(2 + simulation.schedule().random().nextInt(2))));
      case 8 -> begin(OperationKind.REBALANCE, Map.of());
      default -> cancel();
    }
    start();
  }

  private static List<Node> servers(ClusterImage known) {
    return known.nodes().stream().filter(node -> node.getRole() == NodeRole.SERVER).toList();
  }

  /** Lets all servers be given replicas again. */
  void undrain(ClusterImage known) {
    servers(known).stream()
        .filter(Node::getDraining)
        .forEach(node -> begin(OperationKind.UNDRAIN_NODE, Map.of("node", node.getNodeId())));
  }

  private void cancel() {
    List<Operation> running = simulation.controlPlane().operations();
    if (!running.isEmpty()) {
      EndOperationCommand end =
          EndOperationCommand.newBuilder()
              .setId(any(running).getId())
              .setState(OperationState.CANCELLED)
              .build();
      simulation.request(process, command -> command.setEndOperation(end));
    }
  }

  private void begin(OperationKind kind, Map<String, String> arguments) {
    Operation asked = kind.with(arguments);
    simulation.request(
        process,
        command ->
            command.setStartOperation(StartOperationCommand.newBuilder().setOperation(asked)));
  }

  private <T> T any(List<T> all) {
    return all.get(simulation.schedule().random().nextInt(all.size()));
  }
}
