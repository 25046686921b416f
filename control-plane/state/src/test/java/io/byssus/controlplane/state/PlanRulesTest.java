package io.byssus.controlplane.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;
import io.byssus.model.Formats;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.StoreTypesCommand;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PlanRulesTest {
  private final LiveState live = LiveState.ready(1, 1, 1);

  @Test
  void aGenerationWithoutNamespacesRecordsWhenItFirstServed() {
    live.granted(DefinitionCommands.raise(ReleasedFormats.TYPES));
    live.granted(DefinitionCommands.store(1, DefinitionCommands.text("ChangeSource", "s", "a")));
    live.granted(DefinitionCommands.serve(5, 1, Map.of()));
    live.granted(DefinitionCommands.serve(9, 1, Map.of()));

    assertEquals(
        5, live.state().definitions().generation(1).orElseThrow().generation().getServedMs());
  }

  @Test
  void theFirstPlanWinsWithItsTypesAndKeepsTypesThatRelease5Stored() {
    live.granted(DefinitionCommands.raise(Formats.PLANS));
    live.granted(DefinitionCommands.store(1, DefinitionCommands.text("View", "begun", "a")));
    live.granted(DefinitionCommands.store(2, DefinitionCommands.text("View", "new", "b")));
    var types = ControlCommand.newBuilder().setNowMs(3);
    types.getStoreTypesBuilder().setGeneration(1).getTypesBuilder().setResults("released");
    live.granted(ControlPlaneStateMachine.sealed(types.build()));

    for (String proposal : List.of("first", "second")) {
      for (int generation : List.of(1, 2)) {
        var command = ControlCommand.newBuilder().setNowMs(3);
        var store = command.getStorePlanBuilder().setGeneration(generation);
        store.getTypesBuilder().setResults(proposal);
        store.getPlanBuilder().setDecisions(ByteString.copyFromUtf8(proposal));
        live.granted(ControlPlaneStateMachine.sealed(command.build()));
      }
    }

    assertEquals(
        List.of("released first", "first first"),
        Stream.of(1, 2)
            .map(number -> live.state().definitions().generation(number).orElseThrow().generation())
            .map(
                one ->
                    one.getTypes().getResults() + " " + one.getPlan().getDecisions().toStringUtf8())
            .toList());
  }

  @Test
  void onlyAGenerationOfFormat5StoresTypesAndTheFirstProposalWins() {
    live.granted(DefinitionCommands.raise(ReleasedFormats.TYPES - 1));
    live.granted(DefinitionCommands.store(1, DefinitionCommands.text("View", "old", "a")));
    live.granted(DefinitionCommands.raise(ReleasedFormats.TYPES));
    live.granted(DefinitionCommands.store(2, DefinitionCommands.text("View", "new", "b")));

    for (String results : List.of("first", "second")) {
      for (int generation : List.of(1, 2)) {
        var store = StoreTypesCommand.newBuilder().setGeneration(generation);
        store.getTypesBuilder().setResults(results);
        live.granted(
            ControlPlaneStateMachine.sealed(
                ControlCommand.newBuilder().setStoreTypes(store).setNowMs(3).build()));
      }
    }

    Definitions stored = live.state().definitions();
    assertFalse(stored.generation(1).orElseThrow().generation().hasTypes());
    assertEquals("first", stored.generation(2).orElseThrow().generation().getTypes().getResults());
  }
}
