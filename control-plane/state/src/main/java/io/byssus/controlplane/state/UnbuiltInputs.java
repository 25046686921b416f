package io.byssus.controlplane.state;

import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationInput;
import io.byssus.proto.definitions.v1.GenerationState;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/**
 * Decides which inputs must be built before a generation serves, so that readers never see the
 * results of a partial input. See decision 0104.
 */
final class UnbuiltInputs {
  private UnbuiltInputs() {}

  /**
   * The inputs for which a generation waits.
   *
   * @param loaded the inputs from which it has loaded everything that it reads
   */
  static List<GenerationInput> awaited(
      Definitions definitions, Definitions.Owned owned, Collection<Integer> loaded) {
    Collection<Integer> exempt = replacesComplete(definitions, owned) ? List.of() : loaded;
    return matching(
        definitions,
        owned.generation(),
        input ->
            input.getState() == GenerationState.BUILDING
                // Only a generation of format 5 records whether it has served.
                && !(input.hasTypes() && exempt.contains(input.getNumber())));
  }

  /** Whether readers already get current results, so that an early switch would gain nothing. */
  private static boolean replacesComplete(Definitions definitions, Definitions.Owned owned) {
    return definitions.get(owned.definition()).stream()
        .flatMap(definition -> definition.getGenerationsList().stream())
        .filter(other -> other.getState() == GenerationState.SERVING && !other.getFrozen())
        .anyMatch(serving -> matching(definitions, serving, Definitions::isUnbuilt).isEmpty());
  }

  private static List<GenerationInput> matching(
      Definitions definitions, Generation generation, Predicate<Generation> condition) {
    return generation.getInputsList().stream()
        .filter(
            input ->
                definitions
                    .generation(input.getGeneration())
                    .map(Definitions.Owned::generation)
                    .filter(condition)
                    .isPresent())
        .toList();
  }
}
