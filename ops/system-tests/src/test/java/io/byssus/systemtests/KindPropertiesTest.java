package io.byssus.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.controlplane.state.ReleasedKinds;
import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.yaml.DefinitionKinds;
import io.byssus.dispatcher.definitions.KindDescriptions;
import io.byssus.proto.internal.v1.StoredDefinition;
import io.byssus.tables.TableInput;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares what the kinds declare with what other components assume about them. */
class KindPropertiesTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "Aggregate",
        "ChangeSource",
        "Connector",
        "MergeQueue",
        "Segment",
        "Session",
        "Signal",
        "Sink",
        "Verification",
        "View"
      })
  void aReleasedDefinitionKeepsItsPropertiesWhenItIsAppliedAgain(String kind) {
    assertEquals(
        ReleasedKinds.properties(StoredDefinition.newBuilder().setKind(kind).build()),
        KindDescriptions.stored(DefinitionKinds.byName().get(kind)));
  }

  @Test
  void replayersManageOnlySinksAndViews() {
    assertEquals(Set.of("Sink", "View"), KindDescriptions.managedByReplayers());
  }

  /** Dead letters are found beside the topic of a definition's table. */
  @Test
  void theKindsWithDeadLettersAreThoseWithATable() {
    assertEquals(
        Set.copyOf(TableInput.KINDS),
        DefinitionKinds.byName().values().stream()
            .filter(kind -> KindDescriptions.shown(kind).getHasDeadLetters())
            .map(DefinitionKind::name)
            .collect(Collectors.toSet()));
  }
}
