package io.byssus.controlplane.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.EndOperationCommand;
import io.byssus.proto.internal.v1.PlannedShard;
import io.byssus.proto.internal.v1.ShardAssignment;
import io.byssus.proto.internal.v1.StartOperationCommand;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationState;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ClusterOperationsTest {
  private final LiveState live = LiveState.ready(4, 2, 4);

  @BeforeEach
  void place() {
    live.place(0);
    live.granted(DefinitionCommands.raise());
  }

  private static ControlCommand start(OperationKind kind, Map<String, String> arguments) {
    return start(kind.with(arguments).getKind(), arguments);
  }

  private static ControlCommand start(String kind, Map<String, String> arguments) {
    return ControlPlaneStateMachine.sealed(
        ControlCommand.newBuilder()
            .setNowMs(1)
            .setStartOperation(
                StartOperationCommand.newBuilder()
                    .setOperation(Operation.newBuilder().setKind(kind).putAllArguments(arguments)))
            .build());
  }

  private ShardAssignment shard() {
    return live.image().shard(0).orElseThrow();
  }

  private String other() {
    return List.of("s0", "s1", "s2", "s3").stream()
        .filter(server -> !shard().getReplicasList().contains(server))
        .findFirst()
        .orElseThrow();
  }

  private ControlCommand move(String from, String to) {
    return start(OperationKind.MOVE_SHARD, Map.of("shard", "0", "from", from, "to", to));
  }

  @Test
  void aMoveListsTheTargetAndTheSourceGoesWhenAllAreReady() {
    String from = shard().getReplicas(0);
    String to = other();
    live.granted(move(from, to));
    assertEquals(3, shard().getReplicasCount());
    assertEquals(List.of(from), shard().getLeavingList());
    live.settle(1);
    assertEquals(2, shard().getReplicasCount());
    assertTrue(shard().getReplicasList().contains(to));
    assertFalse(shard().getReplicasList().contains(from));
  }

  @Test
  void aMoveThatIsCancelledLosesNothing() {
    List<String> before = shard().getReplicasList();
    live.granted(move(before.get(0), other()));
    live.granted(
        ControlPlaneStateMachine.sealed(
            ControlCommand.newBuilder()
                .setEndOperation(
                    EndOperationCommand.newBuilder().setId(1).setState(OperationState.CANCELLED))
                .build()));
    assertEquals(3, shard().getReplicasCount(), "the target goes when the others are ready");
    live.settle(1);
    assertEquals(before, shard().getReplicasList());
  }

  @Test
  void aServerIsEmptiedAndGivenNothingUntilThatIsTakenBack() {
    live.granted(start(OperationKind.DRAIN_NODE, Map.of("node", "s1")));
    live.settle(1);
    assertFalse(live.image().holdsReplicas("s1"));
    live.granted(Commands.change("s1", false, 2));
    live.granted(Commands.register("s1", 3));
    assertTrue(live.image().node("s1").orElseThrow().getDraining(), "also after a restart");
    live.granted(start(OperationKind.UNDRAIN_NODE, Map.of("node", "s1")));
    assertFalse(live.image().node("s1").orElseThrow().getDraining());
  }

  @Test
  void whereNobodyCanTakeTheReplicasTheOperationSaysSo() {
    for (String server : List.of("s0", "s1", "s2")) {
      live.granted(start(OperationKind.DRAIN_NODE, Map.of("node", server)));
    }
    live.settle(1);
    Operation last = live.state().operations().newestFirst().iterator().next();
    String step = ClusterProgress.of(live.image(), live.reports(), last).getStep();
    assertTrue(step.endsWith("replica(s) left to move; waiting for another server to join"), step);
  }

  @Test
  void theNumberOfReplicasChangesBothWays() {
    live.granted(start(OperationKind.SET_REPLICAS, Map.of("replicas", "3")));
    live.settle(1);
    live.image().shards().forEach(s -> assertEquals(3, s.getReplicasCount()));
    live.granted(start(OperationKind.SET_REPLICAS, Map.of("replicas", "1")));
    live.settle(1);
    live.image().shards().forEach(s -> assertEquals(1, s.getReplicasCount()));
  }

  @Test
  void aRemovalThatWouldLeaveTooFewByNowChangesNothing() {
    String from = shard().getReplicas(0);
    live.granted(move(from, other()));
    List<PlannedShard> removal = live.plan(1, LiveState.ALWAYS);
    assertEquals(1, removal.size());
    live.granted(start(OperationKind.SET_REPLICAS, Map.of("replicas", "3")));
    assertEquals(List.of(), live.granted(Commands.assign(removal)));
    assertEquals(3, shard().getReplicasCount());
  }

  @Test
  void whatCannotBeDoneIsRefusedByName() {
    String holder = shard().getReplicas(0);
    assertProblem("from_node", move(other(), other()));
    assertProblem("to_node", move(holder, shard().getReplicas(1)));
    assertProblem("to_node", move(holder, "nobody"));
    assertProblem(
        "shard", start(OperationKind.MOVE_SHARD, Map.of("shard", "99", "from", "s0", "to", "s1")));
    assertProblem("replicas", start(OperationKind.SET_REPLICAS, Map.of("replicas", "5")));
    assertProblem("operation.kind", start("dance", Map.of()));
    for (String server : List.of("s0", "s1", "s2")) {
      live.granted(start(OperationKind.DRAIN_NODE, Map.of("node", server)));
    }
    assertProblem("node_id", start(OperationKind.DRAIN_NODE, Map.of("node", "s3")));
  }

  private void assertProblem(String field, ControlCommand command) {
    ByssusException refusal = live.refused(command);
    assertEquals(ErrorCode.INVALID_REQUEST, refusal.code());
    assertTrue(
        refusal.problems().stream().anyMatch(problem -> problem.field().equals(field)),
        refusal.getMessage());
  }
}
