package io.byssus.controlplane.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.StoreTypesCommand;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TypeRulesTest {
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
