package io.byssus.controlplane.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.proto.internal.v1.DefinitionText;
import io.byssus.proto.internal.v1.StoredDefinition;
import io.byssus.proto.internal.v1.StoredKindProperties;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class StoredKindPropertiesTest {
  private final LiveState live = LiveState.ready(1, 1, 1);

  @BeforeEach
  void storeTwoKindsWithPropertiesAndTwoWithout() {
    live.granted(DefinitionCommands.raise(5));
    live.granted(
        DefinitionCommands.store(
            1,
            declared("Counter", true),
            declared("Export", false),
            DefinitionCommands.text("Signal", "a", "released"),
            DefinitionCommands.text("View", "a", "released")));
  }

  private static DefinitionText declared(String kind, boolean selfContained) {
    return DefinitionCommands.text(kind, "a", "first").toBuilder()
        .setProperties(StoredKindProperties.newBuilder().setSelfContained(selfContained))
        .build();
  }

  @Test
  void aTakeOverFreezesByTheStoredPropertiesOrElseByTheReleasedKinds() {
    List<String> frozen =
        DefinitionRecovery.takeOver(live.state(), 0).definitions().stream()
            .filter(each -> each.getGenerationsList().stream().anyMatch(one -> one.getFrozen()))
            .map(StoredDefinition::getKind)
            .toList();
    assertEquals(List.of("Export", "View"), frozen);
  }

  /** A rebuild stores texts without properties. */
  @Test
  void aTextWithoutPropertiesKeepsTheStoredOnes() {
    live.granted(DefinitionCommands.store(2, DefinitionCommands.text("Counter", "a", "second")));
    StoredDefinition counter =
        live.state().definitions().get(new DefinitionKey("Counter", "a")).orElseThrow();
    assertTrue(ReleasedKinds.properties(counter).getSelfContained());
  }
}
