package io.byssus.controlplane.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.model.ErrorCode;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.EndOperationCommand;
import io.byssus.proto.internal.v1.OperationReport;
import io.byssus.proto.internal.v1.StartOperationCommand;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationProgress;
import io.byssus.proto.operations.v1.OperationState;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OperationRulesTest {
  private final LiveState live = LiveState.ready(1, 1, 1);
  private long now = 1_000;
  private int started;

  @BeforeEach
  void defineASource() {
    live.granted(DefinitionCommands.raise());
    live.granted(DefinitionCommands.store(now, DefinitionCommands.text("Source", "db", "a")));
  }

  private ControlCommand sealed(ControlCommand.Builder command) {
    return ControlPlaneStateMachine.sealed(command.setNowMs(now).build());
  }

  private ControlCommand start(String kind, String definition) {
    return start(kind, definition, started++);
  }

  private ControlCommand start(String kind, String definition, int argument) {
    return sealed(
        ControlCommand.newBuilder()
            .setStartOperation(
                StartOperationCommand.newBuilder()
                    .setOperation(
                        Operation.newBuilder()
                            .setKind(kind)
                            .setDefinitionKind("Source")
                            .setDefinitionName(definition)
                            .putArguments("part", "" + argument))));
  }

  private ControlCommand end(long id, OperationState state) {
    return sealed(
        ControlCommand.newBuilder()
            .setEndOperation(EndOperationCommand.newBuilder().setId(id).setState(state)));
  }

  private void replayer(String id, boolean up) {
    live.granted(
        up
            ? ControlPlaneStateMachine.sealed(
                Commands.register(
                    Commands.server(id, "i-" + id, Map.of()).toBuilder()
                        .setRole(NodeRole.REPLAYER)
                        .build(),
                    "",
                    now))
            : Commands.change(id, false, now));
  }

  private void plan(Map<String, List<OperationReport>> reports) {
    for (ControlCommand step :
        OperationPlanner.plan(live.state(), now, reports, any -> Set.of(), any -> 0)) {
      live.granted(sealed(step.toBuilder()));
    }
  }

  private Operation operation(long id) {
    return live.state().operations().get(id).orElseThrow();
  }

  private static Map<String, List<OperationReport>> reported(
      String node, long id, OperationState state) {
    return Map.of(
        node,
        List.of(
            OperationReport.newBuilder()
                .setId(id)
                .setState(state)
                .setProgress(OperationProgress.newBuilder().setDone(7))
                .setResult("fine")
                .build()));
  }

  @Test
  void anOperationIsGivenToOneReplayerAndToAnotherWhereThatIsLost() {
    live.granted(start("verify", "db"));
    plan(Map.of());
    assertEquals("", operation(1).getNodeId());
    replayer("r1", true);
    plan(Map.of());
    assertEquals("r1", operation(1).getNodeId());
    replayer("r2", true);
    live.granted(start("verify", "db"));
    plan(Map.of());
    assertEquals("r1", operation(1).getNodeId());
    assertEquals("r2", operation(2).getNodeId(), "it has less to do");
    replayer("r1", false);
    plan(Map.of());
    assertEquals(List.of(1L, 2L), ids("r2"));
    plan(reported("r1", 1, OperationState.SUCCEEDED));
    assertEquals(OperationState.RUNNING, operation(1).getState(), "r1 does it no longer");
    plan(reported("r2", 1, OperationState.SUCCEEDED));
    assertEquals(OperationState.SUCCEEDED, operation(1).getState());
    assertEquals("fine", operation(1).getResult());
    assertEquals(7, operation(1).getProgress().getDone());
    assertEquals(now, operation(1).getEndedMs());
    assertEquals(List.of(2L), ids("r2"));
  }

  private List<Long> ids(String node) {
    return live.state().operations().runningOn(node).stream().map(Operation::getId).toList();
  }

  @Test
  void whatHasEndedStaysAsItIsAndIsForgottenAfterAWeek() {
    live.granted(start("verify", "db"));
    live.granted(end(1, OperationState.CANCELLED));
    live.granted(end(1, OperationState.SUCCEEDED));
    assertEquals(OperationState.CANCELLED, operation(1).getState());
    now += OperationPlanner.KEPT.toMillis();
    plan(Map.of());
    assertEquals(1, live.state().operations().newestFirst().size());
    now += 1;
    plan(Map.of());
    assertTrue(live.state().operations().newestFirst().isEmpty());
    assertEquals(
        ErrorCode.NOT_FOUND_IN_CLUSTER, live.refused(end(1, OperationState.CANCELLED)).code());
    live.granted(start("verify", "db"));
    assertEquals(2, live.state().operations().last(), "ids are never used again");
    assertEquals(
        live.state().toSnapshot(), ControlPlaneState.of(live.state().toSnapshot()).toSnapshot());
  }

  @Test
  void whatIsRunningIsNotStartedASecondTime() {
    live.granted(start("verify", "db", 1));
    live.granted(start("verify", "db", 1));
    live.granted(start("verify", "db", 2));
    assertEquals(2, live.state().operations().newestFirst().size());
    live.granted(end(1, OperationState.CANCELLED));
    live.granted(start("verify", "db", 1));
    assertEquals(3, live.state().operations().newestFirst().size());
  }

  @Test
  void anOperationFailsWhenItsDefinitionIsDeleted() {
    live.granted(start("verify", "db"));
    live.granted(DefinitionCommands.remove(now, "Source", "db"));
    plan(Map.of());
    assertEquals(OperationState.FAILED, operation(1).getState());
    assertEquals("Source db was deleted while the operation was running", operation(1).getError());
  }

  @Test
  void thereAreLimits() {
    assertEquals(ErrorCode.INVALID_REQUEST, live.refused(start("", "db")).code());
    assertEquals(ErrorCode.DEFINITION_NOT_FOUND, live.refused(start("verify", "x")).code());
    for (int i = 1; i <= OperationRules.MAX_KEPT + 1; i++) {
      live.granted(start("verify", "db"));
      live.granted(end(i, OperationState.FAILED));
    }
    assertEquals(OperationRules.MAX_KEPT, live.state().operations().newestFirst().size());
    assertTrue(live.state().operations().get(1).isEmpty());
    for (int i = 0; i < OperationRules.MAX_RUNNING; i++) {
      live.granted(start("verify", "db"));
    }
    assertEquals(ErrorCode.OVERLOADED, live.refused(start("verify", "db")).code());
  }
}
