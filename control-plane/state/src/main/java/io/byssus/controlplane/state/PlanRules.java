package io.byssus.controlplane.state;

import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.proto.internal.v1.StorePlanCommand;
import io.byssus.proto.internal.v1.StoreTypesCommand;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Stores the plan and the types that a replayer first proposes for a generation. They are opaque
 * here. A replayer of release 5 proposes only types.
 */
public final class PlanRules {
  private PlanRules() {}

  /** Whether a report ends a wait: it proposes a missing plan, or shows that a build is done. */
  public static boolean isUrgent(ControlPlaneState state, GenerationReport report) {
    return state
        .definitions()
        .generation(report.getGeneration())
        .map(Definitions.Owned::generation)
        .filter(
            generation ->
                isAwaited(report, generation)
                    || (report.getReady() && generation.getState() == GenerationState.BUILDING))
        .isPresent();
  }

  /** Whether a report proposes something that its generation lacks. */
  private static boolean isAwaited(GenerationReport report, Generation generation) {
    return report.hasPlan() ? !generation.hasPlan() : report.hasTypes() && awaitsTypes(generation);
  }

  private static boolean awaitsTypes(Generation generation) {
    return generation.hasTypes() && generation.getTypes().getResults().isEmpty();
  }

  static Optional<ControlCommand> due(Generation generation, GenerationReports reports) {
    return reports.all(generation.getNumber()).stream()
        .filter(report -> isAwaited(report, generation))
        .findFirst()
        .map(report -> command(generation.getNumber(), report));
  }

  private static ControlCommand command(int number, GenerationReport report) {
    ControlCommand.Builder command = ControlCommand.newBuilder();
    if (report.hasPlan()) {
      command
          .getStorePlanBuilder()
          .setGeneration(number)
          .setPlan(report.getPlan())
          .setTypes(report.getTypes());
    } else {
      command.getStoreTypesBuilder().setGeneration(number).setTypes(report.getTypes());
    }
    return command.build();
  }

  static Changes store(ControlPlaneState state, StorePlanCommand command) {
    return change(
        state,
        command.getGeneration(),
        generation -> !generation.hasPlan(),
        generation -> {
          if (awaitsTypes(generation.build())) {
            generation.setTypes(command.getTypes());
          }
          generation.setPlan(command.getPlan());
        });
  }

  static Changes store(ControlPlaneState state, StoreTypesCommand command) {
    return change(
        state,
        command.getGeneration(),
        PlanRules::awaitsTypes,
        generation -> generation.setTypes(command.getTypes()));
  }

  private static Changes change(
      ControlPlaneState state,
      int number,
      Predicate<Generation> applies,
      Consumer<Generation.Builder> change) {
    Optional<Definitions.Owned> found =
        state.definitions().generation(number).filter(owned -> applies.test(owned.generation()));
    if (found.isEmpty()) {
      return Changes.NONE;
    }
    var draft = new DefinitionDraft(state.definitions(), 0, 0);
    draft.change(found.get().definition(), number, change);
    return DefinitionRules.changes(state, draft);
  }
}
