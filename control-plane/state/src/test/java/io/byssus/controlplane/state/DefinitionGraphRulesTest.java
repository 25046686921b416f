package io.byssus.controlplane.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.internal.v1.DefinitionText;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The life cycle of a diamond: "left" and "right" read "top", and "bottom" reads both. */
class DefinitionGraphRulesTest {
  private static final long NOW = 1_000;

  private final LiveState live = LiveState.ready(1, 1, 1);

  @BeforeEach
  void applyInReverseOrderAndChangeTheTop() {
    live.granted(DefinitionCommands.raise());
    apply(
        view("bottom", "a", "left", "right"),
        view("right", "a", "top"),
        view("left", "a", "top"),
        view("top", "a"));
    serve(1, 2, 3, 4);
    apply(view("top", "b"));
  }

  private static DefinitionText view(String name, String yaml, String... inputs) {
    return DefinitionCommands.text(
        "View", name, yaml, Arrays.stream(inputs).map(in -> "View " + in).toArray(String[]::new));
  }

  private void apply(DefinitionText... texts) {
    live.granted(DefinitionCommands.store(NOW, texts));
  }

  private void serve(int... generations) {
    for (int generation : generations) {
      live.granted(DefinitionCommands.serve(NOW, generation, Map.of()));
    }
  }

  private void rollBack(String name, int generation) {
    live.granted(DefinitionCommands.revert(NOW, "View", name, generation));
  }

  /** The generations of top, left, right and bottom, each with the initial of its state. */
  private String states() {
    return Stream.of("top", "left", "right", "bottom")
        .map(
            name ->
                live.state().definitions().get(new DefinitionKey("View", name)).stream()
                    .flatMap(definition -> definition.getGenerationsList().stream())
                    .map(each -> each.getNumber() + each.getState().name().substring(0, 1))
                    .collect(Collectors.joining(" ")))
        .collect(Collectors.joining(" | "));
  }

  @Test
  void eachDependentIsRebuiltOnceAndSwitchesAfterAllItsInputs() {
    assertEquals("5B 1S | 6B 2S | 7B 3S | 8B 4S", states());
    serve(5, 6, 8);
    assertEquals("5S 1K | 6S 2K | 7B 3S | 8B 4S", states());
    serve(7, 8);
    assertEquals("5S 1K | 6S 2K | 7S 3K | 8S 4K", states());
  }

  @Test
  void aRollbackLetsTheKeptGenerationsOfAllDependentsServeAgain() {
    serve(5, 6, 7, 8);
    rollBack("top", 1);
    assertEquals("1S 5K | 2S 6K | 3S 7K | 4S 8K", states());
    rollBack("top", 5);
    assertEquals("5S 1K | 6S 2K | 7S 3K | 8S 4K", states());
  }

  @Test
  void aRollbackDuringTheSwitchAbandonsTheUnfinishedBuilds() {
    serve(5, 6);
    rollBack("top", 1);
    assertEquals("1S 5K | 2S 6K | 3S 7R | 4S 8R", states());
  }

  @Test
  void aRollbackOfOneSideRebuildsOnlyItsDependents() {
    serve(5, 6, 7, 8);
    rollBack("left", 2);
    assertEquals("5S 1K | 2S 6K | 7S 3K | 9B 8S 4K", states());
    rollBack("top", 1);
    assertEquals("1S 5K | 2S 6K | 3S 7K | 4S 8K 9R", states());
  }

  @Test
  void aDependentThatWasChangedMeanwhileKeepsItsText() {
    serve(5, 6, 7, 8);
    apply(view("bottom", "b", "left", "right"));
    serve(9);
    rollBack("top", 1);
    assertEquals("1S 5K | 2S 6K | 3S 7K | 10B 9S 8K 4K", states());
  }

  @Test
  void keptGenerationsRetireAfterAllTheirReaders() {
    serve(5, 6, 7, 8);
    long later = NOW + DefinitionCommands.KEEP_MS;
    IntStream.of(1, 2, 4, 2, 1).forEach(n -> live.granted(DefinitionCommands.retire(later, n)));
    assertEquals("5S 1K | 6S 2R | 7S 3K | 8S 4R", states());
  }

  @Test
  void aCycleIsRefusedWithItsPath() {
    ByssusException cycle = live.refused(DefinitionCommands.store(NOW, view("top", "c", "right")));
    assertTrue(
        cycle.getMessage().contains("cycle: View top -> View right -> View top;"),
        cycle::getMessage);
  }

  @Test
  @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aDefinitionInUseIsNotDeletedAndTheCheckDoesNotFollowEveryPath() {
    // These eight layers have 20^8 paths.
    String[] above = {};
    for (int layer = 0; layer < 8; layer++) {
      String prefix = "wide-" + layer + "-";
      String[] inputs = above;
      above = IntStream.range(0, 20).mapToObj(i -> prefix + i).toArray(String[]::new);
      apply(Stream.of(above).map(name -> view(name, "a", inputs)).toArray(DefinitionText[]::new));
    }
    ByssusException used = live.refused(DefinitionCommands.remove(NOW, "View", "right"));
    assertEquals(ErrorCode.DEFINITION_IN_USE, used.code());
    assertEquals("View right is an input of View bottom: delete those first", used.getMessage());
  }
}
