package io.byssus.controlplane.state;

import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationInput;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.internal.v1.StoredDefinition;
import java.util.List;
import java.util.Optional;

/** The invariants of {@link GenerationWorld} that depend only on the stored definitions. */
final class GenerationInvariants {
  private GenerationInvariants() {}

  static void checkStates(StoredDefinition definition) {
    for (GenerationState state : List.of(GenerationState.BUILDING, GenerationState.SERVING)) {
      long count =
          definition.getGenerationsList().stream().filter(g -> g.getState() == state).count();
      check(count <= 1, "several are " + state + ": " + definition);
    }
  }

  /** Checks a running generation; {@code early} is whether it may serve before its inputs. */
  static void checkInputs(Definitions definitions, Generation generation, boolean early) {
    int number = generation.getNumber();
    boolean serves = generation.getState() == GenerationState.SERVING;
    for (GenerationInput input : generation.getInputsList()) {
      Optional<Generation> from =
          definitions
              .generation(input.getGeneration())
              .map(Definitions.Owned::generation)
              .filter(Definitions::runs);
      check(from.isPresent(), number + " runs, and what it reads from does not");
      check(
          !serves || early || !Definitions.isUnbuilt(from.get()),
          number + " serves, and what it reads from is being built");
    }
  }

  private static void check(boolean holds, String problem) {
    if (!holds) {
      throw new AssertionError(problem);
    }
  }
}
