package io.byssus.controlplane.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Formats;
import io.byssus.proto.admin.v1.NamespaceSpec;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.DefinitionText;
import io.byssus.proto.internal.v1.NamespaceEntry;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A source "db", a sink "copy" of it, and what becomes of their generations. */
class DefinitionRulesTest {
  private static final long KEEP = DefinitionCommands.KEEP_MS;

  private final LiveState live = LiveState.ready(1, 1, 1);
  private long now = 1_000;

  @BeforeEach
  void raiseTheFormat() {
    live.granted(DefinitionCommands.raise());
  }

  private static DefinitionText source(String yaml) {
    return DefinitionCommands.text("Source", "db", yaml);
  }

  private static DefinitionText sink(String yaml) {
    return DefinitionCommands.text("Sink", "copy", yaml, "Source db");
  }

  private void apply(DefinitionText... texts) {
    live.granted(DefinitionCommands.store(now++, texts));
  }

  private void serve(int generation, String... namespaces) {
    Map<String, String> names =
        Arrays.stream(namespaces)
            .collect(Collectors.toMap(name -> name, name -> own(generation, name)));
    live.granted(DefinitionCommands.serve(now++, generation, names));
  }

  /** The namespace that a generation writes, made where it is not there. */
  private String own(int generation, String name) {
    String own = "_g" + generation + "-" + name;
    if (live.image().namespace(own).isEmpty()) {
      live.granted(Commands.namespace(own));
    }
    return own;
  }

  /** Every generation, such as "2 SERVING, 1 KEPT", in its definition's order. */
  private String generations(String kind, String name) {
    return live.state().definitions().get(new DefinitionKey(kind, name)).stream()
        .flatMap(definition -> definition.getGenerationsList().stream())
        .map(generation -> generation.getNumber() + " " + generation.getState())
        .collect(Collectors.joining(", "));
  }

  private String source() {
    return generations("Source", "db");
  }

  private String sink() {
    return generations("Sink", "copy");
  }

  private String readsFrom(int generation) {
    return live
        .state()
        .definitions()
        .generation(generation)
        .orElseThrow()
        .generation()
        .getInputsList()
        .stream()
        .map(input -> input.getName() + " " + input.getGeneration())
        .collect(Collectors.joining(", "));
  }

  private Optional<String> served(String name) {
    return live.image().namespace(name).map(entry -> entry.getRules().getName());
  }

  @Test
  void aNewDefinitionIsBuiltAndServesOnceItsInputsDo() {
    apply(source("a"), sink("a"));
    assertEquals("1 BUILDING", source());
    assertEquals("2 BUILDING", sink());
    assertEquals("db 1", readsFrom(2));
    serve(2, "copy-film");
    assertEquals("2 BUILDING", sink(), "its source is not built yet");
    serve(1);
    serve(2, "copy-film");
    assertEquals("2 SERVING", sink());
    assertEquals(Optional.of("_g2-copy-film"), served("copy-film"));
  }

  @Test
  void whatIsAppliedAgainUnchangedStaysAsItIs() {
    apply(source("a"), sink("a"));
    ControlPlaneState before = live.state();
    apply(sink("a"), source("a"));
    assertEquals(before, live.state());
  }

  @Test
  void aChangedDefinitionIsBuiltBesideTheOneThatServesAndSoIsWhatReadsFromIt() {
    live.granted(CatalogCommands.at(now, CatalogCommands.raiseFormat(Formats.NAME_MARKS)));
    apply(source("a"), sink("a"));
    serve(1);
    serve(2, "copy-film");
    apply(source("b"));
    assertEquals("3 BUILDING, 1 SERVING", source());
    assertEquals("4 BUILDING, 2 SERVING", sink());
    assertEquals("db 3", readsFrom(4));
    assertEquals(Optional.of("_g2-copy-film"), served("copy-film"));
    serve(3);
    serve(4, "copy-film");
    assertEquals("3 SERVING, 1 KEPT", source());
    assertEquals("4 SERVING, 2 KEPT", sink());
    assertEquals(Optional.of("_g4-copy-film"), served("copy-film"));
    assertEquals("", live.image().namespace("_g2-copy-film").orElseThrow().getServedAs());
    assertEquals(
        2, live.image().namespace("_g2-copy-film").orElseThrow().getRules().getRetiredVersion());
  }

  @Test
  void aTextThatMeansTheSameTakesTheOldOnesPlace() {
    apply(source("a"), sink("a"));
    apply(source("a # with a comment").toBuilder().setSameAs(1).build());
    assertEquals("1 BUILDING", source());
    assertEquals("2 BUILDING", sink());
    assertEquals(
        "a # with a comment",
        live.state().definitions().generation(1).orElseThrow().generation().getYaml());
    apply(source("a").toBuilder().setSameAs(7).build());
    assertEquals("3 BUILDING, 1 REMOVING", source(), "it was compared with another");
  }

  /** Of two builds the older may end later, and would take the name back. */
  @Test
  void onlyTheNewestBuildTakesTheNames() {
    apply(source("a"));
    apply(source("b"));
    assertEquals("2 BUILDING, 1 REMOVING", source());
    serve(1);
    assertEquals("2 BUILDING, 1 REMOVING", source());
  }

  @Test
  void whatWasBeingBuiltIsGivenUpWhereTheTextIsAgainThatOfTheOneThatServes() {
    apply(source("a"));
    serve(1);
    apply(source("b"));
    apply(source("a"));
    assertEquals("1 SERVING, 2 REMOVING", source());
  }

  @Test
  void aRollbackLeadsBackToAKeptGenerationAndGivesUpWhatIsBeingBuilt() {
    apply(source("a"));
    serve(1);
    apply(source("b"));
    serve(2);
    apply(source("c"));
    serve(3);
    apply(source("d"));
    live.granted(DefinitionCommands.revert(now++, "Source", "db", 2));
    assertEquals("2 SERVING, 3 KEPT, 1 KEPT, 4 REMOVING", source());
    serve(4);
    assertEquals("2 SERVING, 3 KEPT, 1 KEPT, 4 REMOVING", source());
    assertEquals(List.of(), live.granted(DefinitionCommands.revert(now++, "Source", "db", 2)));
    assertEquals(
        ErrorCode.GENERATION_NOT_KEPT,
        live.refused(DefinitionCommands.revert(now, "Source", "db", 4)).code());
    live.granted(DefinitionCommands.revert(now++, "Source", "db", 3));
    assertEquals("3 SERVING, 2 KEPT, 1 KEPT, 4 REMOVING", source());
  }

  @Test
  void whatReadsFromADefinitionFollowsItsRollbackAtOnceWhereItCan() {
    apply(source("a"), sink("a"));
    serve(1);
    serve(2, "copy-film");
    apply(source("b"));
    serve(3);
    serve(4, "copy-film");
    live.granted(DefinitionCommands.revert(now++, "Source", "db", 1));
    assertEquals("1 SERVING, 3 KEPT", source());
    assertEquals("2 SERVING, 4 KEPT", sink());
    assertEquals(Optional.of("_g2-copy-film"), served("copy-film"));
  }

  @Test
  void aSinkThatWasRolledBackKeepsItsFormerSourceUntilItIsAppliedAgain() {
    apply(source("a"), sink("a"));
    serve(1);
    serve(2, "copy-film");
    apply(source("b"));
    serve(3);
    serve(4, "copy-film");
    live.granted(DefinitionCommands.revert(now, "Sink", "copy", 2));
    assertEquals("2 SERVING, 4 KEPT", sink());
    now += 2 * KEEP;
    retire(1);
    assertEquals("3 SERVING, 1 KEPT", source(), "the sink reads from it");
    apply(DefinitionCommands.text("Other", "x", "a"));
    assertEquals("2 SERVING, 4 KEPT", sink());
    apply(sink("a"));
    assertEquals("4 SERVING, 2 KEPT", sink());
  }

  private void retire(int generation) {
    live.granted(DefinitionCommands.retire(now++, generation));
  }

  @Test
  void aKeptGenerationGoesWhenItsTimeIsOverAndNothingReadsFromIt() {
    apply(source("a"), sink("a"));
    serve(1);
    serve(2, "copy-film");
    apply(source("b"));
    serve(3);
    now += 2 * KEEP;
    retire(1);
    assertEquals("3 SERVING, 1 KEPT", source(), "the sink still serves from it");
    retire(3);
    assertEquals("3 SERVING, 1 KEPT", source(), "what serves is not removed");
    serve(4, "copy-film");
    retire(2);
    assertEquals("4 SERVING, 2 KEPT", sink(), "it can still be rolled back to");
    now += 2 * KEEP;
    retire(2);
    retire(1);
    assertEquals("4 SERVING, 2 REMOVING", sink());
    assertEquals("3 SERVING, 1 REMOVING", source());
  }

  @Test
  void whatOthersReadFromIsNotDeletedAndADeletedDefinitionGoesWithItsLastGeneration() {
    apply(source("a"), sink("a"));
    serve(1);
    serve(2, "copy-film");
    ByssusException inUse = live.refused(DefinitionCommands.remove(now, "Source", "db"));
    assertEquals(ErrorCode.DEFINITION_IN_USE, inUse.code());
    assertTrue(inUse.getMessage().contains("Sink copy"), inUse.getMessage());

    live.granted(DefinitionCommands.remove(now, "Sink", "copy"));
    assertEquals("2 REMOVING", sink());
    assertEquals(Optional.empty(), served("copy-film"));
    live.granted(DefinitionCommands.remove(now, "Source", "db"));
    live.granted(DefinitionCommands.remove(now, "Source", "db"));
    live.granted(DefinitionCommands.forget(now, 1));
    live.granted(DefinitionCommands.forget(now, 2));
    assertTrue(live.state().definitions().all().isEmpty());
    assertEquals(
        ErrorCode.DEFINITION_NOT_FOUND,
        live.refused(DefinitionCommands.remove(now, "Source", "db")).code());
  }

  /** Its topics and consumer groups would begin where a deleted definition's ended. */
  @Test
  void numbersAreNeverUsedAgainAlsoNotAfterASnapshot() {
    apply(source("a"));
    live.granted(DefinitionCommands.remove(now, "Source", "db"));
    live.granted(DefinitionCommands.forget(now, 1));
    ControlPlaneState restored = ControlPlaneState.of(live.state().toSnapshot());
    assertEquals(live.state().toSnapshot(), restored.toSnapshot());
    ControlCommand store = DefinitionCommands.store(now, source("a"));
    Generation next =
        ControlPlaneStateMachine.decide(restored, store)
            .changes()
            .definitions()
            .get(0)
            .getGenerations(0);
    assertEquals(2, next.getNumber());
  }

  @Test
  void keptReadersOfADeletedDefinitionGoWithIt() {
    apply(source("a"), DefinitionCommands.text("Source", "other", "a"), sink("a"));
    serve(1);
    serve(3);
    serve(2, "copy-film");
    apply(DefinitionCommands.text("Sink", "copy", "b", "Source other"));
    assertEquals(
        ErrorCode.DEFINITION_IN_USE,
        live.refused(DefinitionCommands.remove(now, "Source", "db")).code());
    serve(4, "copy-film");
    live.granted(DefinitionCommands.remove(now, "Source", "db"));
    assertEquals("4 SERVING, 2 REMOVING", sink());
  }

  @Test
  void inputsMustBeThereAndNotLeadInACircle() {
    assertEquals(
        ErrorCode.DEFINITION_NOT_FOUND,
        live.refused(DefinitionCommands.store(now, sink("a"))).code());
    apply(source("a"), sink("a"));
    ByssusException circle =
        live.refused(
            DefinitionCommands.store(
                now, DefinitionCommands.text("Source", "db", "a", "Sink copy")));
    assertTrue(circle.getMessage().contains("cycle"), circle.getMessage());
  }

  @Test
  void whatReadsFromTwoChangedDefinitionsIsBuiltOnce() {
    apply(
        source("a"),
        DefinitionCommands.text("View", "left", "a", "Source db"),
        DefinitionCommands.text("View", "right", "a", "Source db"),
        DefinitionCommands.text("View", "both", "a", "View left", "View right"));
    apply(source("b"));
    assertEquals("8 BUILDING, 4 REMOVING", generations("View", "both"));
  }

  @Test
  void aNameThatBelongsToSomethingElseIsNotTaken() {
    live.granted(Commands.namespace("copy-film"));
    apply(source("a"), sink("a"));
    serve(1);
    String own = own(2, "copy-film");
    ByssusException taken =
        live.refused(DefinitionCommands.serve(now, 2, Map.of("copy-film", own)));
    assertEquals(ErrorCode.NAMESPACE_EXISTS, taken.code());
    assertEquals("2 BUILDING", sink());
    live.granted(Commands.delete("copy-film", 1_000, now));
    serve(2, "copy-film");

    apply(DefinitionCommands.text("Sink", "rival", "a", "Source db"));
    String rival = own(3, "copy-film");
    ByssusException served =
        live.refused(DefinitionCommands.serve(now, 3, Map.of("copy-film", rival)));
    assertTrue(served.getMessage().contains("used by Sink copy"), served.getMessage());
  }

  @Test
  void usersDoNotChangeWhatADefinitionServes() {
    apply(source("a"));
    serve(1, "films");
    NamespaceSpec spec = NamespaceSpec.newBuilder().setName("films").setMaxVersions(3).build();
    assertEquals(ErrorCode.NAMESPACE_READ_ONLY, live.refused(Commands.update(spec, 0)).code());
    assertEquals(
        ErrorCode.NAMESPACE_READ_ONLY, live.refused(Commands.delete("films", 1, now)).code());
    assertEquals(
        ErrorCode.NAMESPACE_READ_ONLY, live.refused(Commands.delete("_g1-films", 1, now)).code());
    ByssusException exists = live.refused(Commands.namespace("films"));
    assertEquals(ErrorCode.NAMESPACE_EXISTS, exists.code());
    assertTrue(exists.getMessage().contains("byssus describe Source db"), exists.getMessage());
  }

  @Test
  void tablesThatComeLaterAreServedToo() {
    apply(source("a"));
    serve(1, "films");
    serve(1, "actors");
    NamespaceEntry films = live.image().namespace("films").orElseThrow();
    assertEquals("films", films.getServedAs());
    assertEquals(Optional.of("_g1-actors"), served("actors"));
    assertEquals("1 SERVING", source());
  }

  @Test
  void thereAreLimits() {
    for (int i = 0; i < DefinitionDraft.MAX_GENERATIONS; i++) {
      apply(source("text " + i));
    }
    ByssusException many = live.refused(DefinitionCommands.store(now, source("one more")));
    assertTrue(many.getMessage().contains("already has the maximum of 16"), many.getMessage());
    String long1 = "x".repeat(DefinitionChecks.MAX_YAML_BYTES + 1);
    ByssusException large =
        live.refused(
            DefinitionCommands.store(now, DefinitionCommands.text("Source", "large", long1)));
    assertTrue(large.getMessage().contains("262144"), large.getMessage());
    assertTrue(live.refused(DefinitionCommands.store(now)).getMessage().contains("1 to 100"));
    assertEquals(
        ErrorCode.INVALID_REQUEST,
        live.refused(DefinitionCommands.store(now, source("a"), source("b"))).code());
  }

  @Test
  void nothingOfThisIsStoredBeforeTheFormatIsRaised() {
    LiveState old = LiveState.ready(1, 1, 1);
    assertEquals(
        ErrorCode.FORMAT_NOT_RAISED,
        old.refused(DefinitionCommands.store(now, source("a"))).code());
  }
}
