package io.byssus.controlplane.state;

import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.proto.internal.v1.StoreTypesCommand;
import java.util.Optional;

/** Stores the types that a replayer first proposes for a generation. They are opaque here. */
public final class TypeRules {
  private TypeRules() {}

  /** Whether a generation computes with types, and has none yet. */
  public static boolean awaitsTypes(Generation generation) {
    return generation.hasTypes() && generation.getTypes().getResults().isEmpty();
  }

  static Optional<ControlCommand> due(Generation generation, GenerationReports reports) {
    if (!awaitsTypes(generation)) {
      return Optional.empty();
    }
    return reports.all(generation.getNumber()).stream()
        .map(GenerationReport::getTypes)
        .filter(types -> !types.getResults().isEmpty())
        .findFirst()
        .map(
            types ->
                StoreTypesCommand.newBuilder()
                    .setGeneration(generation.getNumber())
                    .setTypes(types))
        .map(store -> ControlCommand.newBuilder().setStoreTypes(store).build());
  }

  static Changes store(ControlPlaneState state, StoreTypesCommand command) {
    Optional<Definitions.Owned> found =
        state
            .definitions()
            .generation(command.getGeneration())
            .filter(owned -> awaitsTypes(owned.generation()));
    if (found.isEmpty()) {
      return Changes.NONE;
    }
    var draft = new DefinitionDraft(state.definitions(), 0, 0);
    draft.change(
        found.get().definition(),
        generation -> {
          if (generation.getNumber() == command.getGeneration()) {
            generation.setTypes(command.getTypes());
          }
        });
    return DefinitionRules.changes(state, draft);
  }
}
