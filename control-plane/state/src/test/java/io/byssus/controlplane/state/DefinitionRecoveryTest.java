package io.byssus.controlplane.state;

import static io.byssus.controlplane.state.RecoveredDefinitions.SINK;
import static io.byssus.controlplane.state.RecoveredDefinitions.SOURCE;
import static io.byssus.controlplane.state.RecoveredDefinitions.sink;
import static io.byssus.controlplane.state.RecoveredDefinitions.source;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.byssus.model.ErrorCode;
import io.byssus.model.Formats;
import io.byssus.proto.internal.v1.GenerationReport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DefinitionRecoveryTest {
  private final RecoveredDefinitions world = new RecoveredDefinitions();

  @Test
  void aFrozenGenerationServesUntilItsRebuildIsReady() {
    world.freeze();
    assertEquals("2 SERVING frozen", world.generations(SINK));
    assertEquals(List.of("Source/db", "Sink/copy"), DefinitionRecovery.frozen(world.state));

    world.rebuild();
    assertEquals("3 BUILDING, 1 SERVING frozen", world.generations(SOURCE));
    assertEquals("4 BUILDING, 2 SERVING frozen", world.generations(SINK));
    assertEquals(3, world.generation(4).getInputs(0).getGeneration());
    assertEquals("_g2-films", world.served("films"));
    assertEquals(List.of(), DefinitionRecovery.frozen(world.state));

    world.rebuild();
    world.serve(3);
    world.serve(4, "films");
    assertEquals("4 SERVING, 2 KEPT frozen", world.generations(SINK));
    assertEquals("_g4-films", world.served("films"));

    world.grant(DefinitionCommands.retire(world.now + DefinitionCommands.KEEP_MS, 2));
    assertEquals("4 SERVING, 2 REMOVING frozen", world.generations(SINK));
  }

  @Test
  void reportsFromBeforeTheFreezeSwitchNoName() {
    world.apply(sink("b"));
    world.grant(Commands.namespace("_g3-films"));
    world.grant(Commands.namespace("_g2-actors"));
    var reports =
        new GenerationReports(
            Map.of("r", List.of(ready(3, "films", "_g3-films"), ready(2, "actors", "_g2-actors"))),
            true);
    var planner = new GenerationPlanner(Duration.ofDays(1));
    assertEquals(2, planner.plan(world.state, world.now, reports).size());

    world.freeze();
    assertEquals(List.of(), planner.plan(world.state, world.now, reports));
    world.serve(3, "films");
    world.serve(2, "actors");
    assertEquals("3 BUILDING frozen, 2 SERVING frozen", world.generations(SINK));
    assertEquals("none", world.served("actors"));
  }

  private static GenerationReport ready(int generation, String name, String namespace) {
    return GenerationReport.newBuilder()
        .setGeneration(generation)
        .setReady(true)
        .putNamespaces(name, namespace)
        .build();
  }

  @Test
  void applyingStoresAChangeButStartsNothingUntilTheRebuild() {
    world.freeze();
    world.apply(source("a"), sink("a"));
    assertEquals("1 SERVING frozen", world.generations(SOURCE));

    world.apply(source("b"));
    assertEquals("3 BUILDING frozen, 1 SERVING frozen", world.generations(SOURCE));
    assertEquals("4 BUILDING frozen, 2 SERVING frozen", world.generations(SINK));

    world.rebuild();
    assertEquals("5 BUILDING, 1 SERVING frozen, 3 REMOVING frozen", world.generations(SOURCE));
    assertEquals("b", world.generation(5).getYaml());
  }

  @Test
  void aNewDefinitionIsFrozenOnlyIfItReadsFromAFrozenOne() {
    world.freeze();
    world.apply(
        DefinitionCommands.text("Sink", "second", "a", "Source db"),
        DefinitionCommands.text("Source", "other", "a"));
    DefinitionKey other = new DefinitionKey("Source", "other");
    assertEquals("3 BUILDING frozen", world.generations(new DefinitionKey("Sink", "second")));
    assertEquals("4 BUILDING", world.generations(other));

    world.rebuild();
    assertEquals("4 BUILDING", world.generations(other));
  }

  @Test
  void aRebuiltDefinitionNeverReturnsToAFrozenGeneration() {
    world.freeze();
    world.rebuild();
    world.apply(source("b"));
    world.apply(source("a"));
    assertEquals("7 BUILDING, 1 SERVING frozen, 5 REMOVING, 3 REMOVING", world.generations(SOURCE));

    world.serve(7);
    assertEquals(
        ErrorCode.DEFINITION_FROZEN,
        world.refuse(DefinitionCommands.revert(world.now, "Source", "db", 1)).code());
  }

  @Test
  void aRollbackOfAFrozenDefinitionOnlySwitchesItsNames() {
    world.apply(source("b"));
    world.serve(3);
    world.serve(4, "films");
    world.freeze();
    world.grant(DefinitionCommands.revert(world.now, "Source", "db", 1));
    assertEquals("2 SERVING frozen, 4 KEPT frozen", world.generations(SINK));
    assertEquals("_g2-films", world.served("films"));

    world.rebuild();
    assertEquals("a", world.generation(5).getYaml());
  }

  @Test
  void aDeletedDefinitionIsNotRebuilt() {
    world.freeze();
    world.grant(DefinitionCommands.remove(world.now, "Sink", "copy"));
    assertEquals(List.of("Source/db"), DefinitionRecovery.frozen(world.state));
    world.rebuild();
    assertEquals("2 REMOVING frozen", world.generations(SINK));
    assertEquals("none", world.served("films"));
  }

  @Test
  void runningGenerationsShareAnEpochThatNoFrozenOneHas() {
    world.freeze();
    world.grant(DefinitionCommands.remove(world.now, "Sink", "copy"));
    world.rebuild();
    world.apply(source("b"), sink("a"));
    assertEquals(0, world.generation(1).getEpoch());
    assertEquals(3, world.generation(3).getEpoch());
    assertEquals(3, world.generation(4).getEpoch());
    assertEquals("5 BUILDING, 2 REMOVING frozen", world.generations(SINK));
    assertEquals(5, world.generation(5).getEpoch());
  }

  @Test
  void aClusterBelowFormatThreeStoresNoTimesOfNames() {
    LiveState live = LiveState.ready(1, 1, 1);
    live.granted(DefinitionCommands.raise());
    live.granted(DefinitionCommands.store(1, source("a")));
    live.granted(Commands.namespace("_own"));
    live.granted(DefinitionCommands.serve(2, 1, Map.of("name", "_own")));
    assertEquals(2, Formats.neededBy(live.state().toSnapshot()));
  }

  @Test
  void aNamedRebuildLeavesTheOtherDefinitionsFrozen() {
    world.raiseFormat(4);
    world.freeze();

    world.rebuild("Source/db");
    world.serve(3);
    assertEquals("2 SERVING frozen", world.generations(SINK));
    world.apply(sink("b"));
    assertEquals("4 BUILDING frozen, 2 SERVING frozen", world.generations(SINK));

    world.rebuild("Sink/copy", "Source/db");
    assertEquals("3 SERVING, 1 KEPT frozen", world.generations(SOURCE));
    assertEquals("5 BUILDING, 2 SERVING frozen, 4 REMOVING frozen", world.generations(SINK));
    assertEquals(3, world.generation(5).getInputs(0).getGeneration());
  }

  @Test
  void aNamedRebuildNeedsTheNewFormatAndExistingNamesWithTheirFrozenInputs() {
    world.freeze();
    assertRefused(ErrorCode.FORMAT_NOT_RAISED, "Source/db");
    world.raiseFormat(4);
    assertRefused(ErrorCode.INVALID_REQUEST, "db");
    assertRefused(ErrorCode.DEFINITION_NOT_FOUND, "Source/db", "Sink/db");
    assertRefused(ErrorCode.DEFINITION_FROZEN, "Sink/copy");

    world.rebuild("Sink/copy", "Source/db");
    assertEquals(3, world.generation(4).getInputs(0).getGeneration());
  }

  @Test
  void onlyGenerationsThatAreCreatedInTheNewFormatRecordTheirCluster() {
    world.raiseFormat(4);
    world.apply(sink("b"));
    world.freeze();
    world.rebuild();
    String id = world.state.image().clusterId();
    assertNotEquals("", id);
    assertEquals(
        List.of("", "", id, id, id),
        Stream.of(1, 2, 3, 4, 5).map(n -> world.generation(n).getCreatorClusterId()).toList());
  }

  private void assertRefused(ErrorCode code, String... names) {
    assertEquals(code, world.refuse(world.rebuildCommand(names)).code());
  }
}
