package io.byssus.controlplane.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.SetDefinitionPauseRequest;
import io.byssus.proto.internal.v1.StoredDefinition;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class DefinitionPauseTest {
  private final LiveState live = LiveState.ready(1, 1, 1);

  @BeforeEach
  void pauseAView() {
    live.granted(DefinitionCommands.raise(5));
    store("first");
    setPaused(7, true);
  }

  private void store(String yaml) {
    live.granted(DefinitionCommands.store(1, DefinitionCommands.text("View", "v", yaml)));
  }

  private void setPaused(long nowMs, boolean paused) {
    var pause =
        SetDefinitionPauseRequest.newBuilder().setKind("View").setName("v").setPaused(paused);
    live.granted(
        ControlPlaneStateMachine.sealed(
            ControlCommand.newBuilder().setSetDefinitionPause(pause).setNowMs(nowMs).build()));
  }

  private StoredDefinition view() {
    return live.state().definitions().get(new DefinitionKey("View", "v")).orElseThrow();
  }

  @Test
  void aPauseOutlastsChangesAndRepetitionsUntilItIsEnded() {
    live.granted(DefinitionCommands.serve(8, 1, Map.of()));
    store("second");
    setPaused(9, true);
    assertEquals(7, view().getPause().getSinceMs());

    setPaused(10, false);
    assertFalse(view().hasPause());
    assertEquals(2, view().getGenerationsCount());
  }

  @Test
  void aDefinitionThatIsDeletedAndAppliedAgainRuns() {
    live.granted(DefinitionCommands.remove(8, "View", "v"));
    store("first");
    assertFalse(view().hasPause());
  }
}
