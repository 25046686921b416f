package io.byssus.cli.signals;

import static org.junit.jupiter.api.Assertions.assertEquals;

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
import org.junit.jupiter.api.Test;

final class KnownPastTest {
  private static final SkippedChanges GAP = new SkippedChanges(90_000, 95_000, "no log");

  private final Map<GenerationInput, GenerationDescription> generations = new HashMap<>();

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
            List.of(new PartDescription("r", "p", true, "", 0, 0, "", warnings, false)),
            false,
            Optional.empty(),
            Optional.empty(),
            Optional.of(new GenerationDescription.Types("", "")).filter(any -> typed),
            Optional.of(Instant.ofEpochMilli(servedMs))));
    return name;
  }

  private KnownPast reading(GenerationInput input) {
    GenerationInput aggregate = add("Aggregate", true, 99_000, List.of(), input);
    return KnownPast.of(generations.get(aggregate), name -> Optional.of(generations.get(name)));
  }

  @Test
  void thePastBeginsWithTheLastFirstLoadAndLacksTheGapsOfAllInputs() {
    GenerationInput source = add("ChangeSource", false, 40_000, List.of("other", GAP.warning()));
    assertEquals(new KnownPast(40_000, List.of(GAP), Optional.empty(), true), reading(source));
    assertEquals(
        new KnownPast(50_000, List.of(GAP), Optional.empty(), true),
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
