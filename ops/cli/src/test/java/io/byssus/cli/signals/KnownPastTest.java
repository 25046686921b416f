package io.byssus.cli.signals;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.client.definitions.GenerationDescription;
import io.byssus.client.definitions.GenerationInput;
import io.byssus.client.definitions.GenerationState;
import io.byssus.client.definitions.PartDescription;
import io.byssus.clustermap.health.SkippedChanges;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import org.junit.jupiter.api.Test;

final class KnownPastTest {
  private static final SkippedChanges GAP = new SkippedChanges(90_000, 95_000, "no log");

  private final Map<GenerationInput, GenerationDescription> generations = new HashMap<>();
  private GenerationInput paused;
  private String state = "RUNNING";

  private GenerationInput add(
      String kind, boolean typed, long servedMs, List<String> warnings, GenerationInput... inputs) {
    var name = new GenerationInput(kind, "d", generations.size() + 1);
    generations.put(
        name,
        new GenerationDescription(
            name.generation(),
            GenerationState.SERVING,
            "",
            Instant.ofEpochMilli(1_000),
            Optional.empty(),
            List.of(inputs),
            Map.of(),
            List.of(
                new PartDescription(
                    "r",
                    "p",
                    true,
                    "",
                    0,
                    0,
                    "",
                    warnings,
                    false,
                    OptionalDouble.empty(),
                    "CAPTURE",
                    state,
                    "")),
            false,
            Optional.empty(),
            Optional.empty(),
            Optional.of(new GenerationDescription.Types("", "")).filter(any -> typed),
            Optional.of(Instant.ofEpochMilli(servedMs)),
            Optional.empty(),
            Optional.empty()));
    return name;
  }

  private KnownPast reading(GenerationInput input) {
    GenerationInput aggregate = add("Aggregate", true, 99_000, List.of(), input);
    return KnownPast.of(describe(aggregate), generations.get(aggregate), this::describe);
  }

  private DefinitionDescription describe(GenerationInput name) {
    var pause =
        new DefinitionDescription.Pause(
            Instant.ofEpochMilli(70_000), Optional.empty(), Optional.empty());
    return new DefinitionDescription(
        name.kind(),
        name.name(),
        List.of(generations.get(name)),
        List.of(),
        List.of(),
        Optional.empty(),
        Optional.of(pause).filter(any -> name.equals(paused)));
  }

  @Test
  void laterCommitsAreUnknownWhileAnInputIsPausedOrFails() {
    paused = add("ChangeSource", true, 0, List.of());
    GenerationInput view = add("View", true, 0, List.of(), paused);
    assertEquals(
        Optional.of(new KnownPast.Stop(70_000, "ChangeSource d is paused")), reading(view).stop());

    state = "FAILING";
    GenerationInput failing = add("ChangeSource", true, 0, List.of());
    state = "RUNNING";
    assertEquals(0, reading(failing).stop().orElseThrow().sinceMs());
  }

  @Test
  void thePastBeginsWithTheLastFirstLoadAndLacksTheGapsOfAllInputs() {
    GenerationInput source = add("ChangeSource", false, 40_000, List.of("other", GAP.warning()));
    assertEquals(
        new KnownPast(40_000, List.of(GAP), Optional.empty(), true, Optional.empty()),
        reading(source));
    assertEquals(
        new KnownPast(50_000, List.of(GAP), Optional.empty(), true, Optional.empty()),
        reading(add("View", true, 50_000, List.of(), source)));
  }

  @Test
  void webhooksAndGenerationsWithoutTypesLoseTheVersionsOfCapturedRows() {
    GenerationInput source = add("ChangeSource", true, 0, List.of());
    for (GenerationInput input :
        List.of(
            add("Sink", true, 0, List.of(), source), add("Signal", false, 0, List.of(), source))) {
      assertEquals(
          Optional.of(input), reading(add("Signal", true, 0, List.of(), input)).unversioned());
    }
    assertEquals(Optional.empty(), reading(add("Signal", false, 0, List.of())).unversioned());
  }
}
