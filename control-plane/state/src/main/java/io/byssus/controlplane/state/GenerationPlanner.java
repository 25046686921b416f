package io.byssus.controlplane.state;

import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationInput;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.ForgetGenerationCommand;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.proto.internal.v1.RetireGenerationCommand;
import io.byssus.proto.internal.v1.ServeGenerationCommand;
import io.byssus.proto.internal.v1.SetDefinitionPauseRequest;
import io.byssus.proto.internal.v1.StoredDefinition;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Which generations can be moved on. Pure: the state, the time and what replayers last reported in,
 * commands out.
 *
 * <p>One that is built takes its definition's names; one that was kept for its time, and that
 * nothing reads from, is removed; one of which nothing is left is forgotten.
 */
public final class GenerationPlanner {
  /**
   * How many records a generation may be behind that takes the names, unless the one that serves is
   * behind by more: otherwise readers would fall back by what came in while it was built.
   */
  static final long CAUGHT_UP = 1_000;

  /**
   * A generation that keeps up with a busy source always has more than {@link #CAUGHT_UP} records
   * in flight. If none serves yet, it may therefore lag by this share of what it has processed.
   */
  private static final double FIRST_LAG_SHARE = 0.02;

  private final Duration keep;

  /**
   * A planner.
   *
   * @param keep for how long a generation that no longer serves is kept
   */
  public GenerationPlanner(Duration keep) {
    this.keep = keep;
  }

  /** The commands, without their times. */
  public List<ControlCommand> plan(ControlPlaneState state, long nowMs, GenerationReports reports) {
    List<ControlCommand> plan = new ArrayList<>();
    for (StoredDefinition definition : state.definitions().all()) {
      pause(definition, reports).ifPresent(plan::add);
      for (Generation generation : definition.getGenerationsList()) {
        ConnectionRules.due(generation, reports)
            .filter(settle -> ConnectionRules.hasEffect(state, settle))
            .map(settle -> settle.toBuilder().setKeepMs(keep.toMillis()))
            .map(settle -> ControlCommand.newBuilder().setSettleConnection(settle).build())
            .or(() -> PlanRules.due(generation, reports))
            .or(() -> next(state, DefinitionKey.of(definition), generation, nowMs, reports))
            .ifPresent(plan::add);
      }
    }
    return plan;
  }

  /** Pauses a definition that a replayer has stopped in order to protect its process. */
  private static Optional<ControlCommand> pause(
      StoredDefinition definition, GenerationReports reports) {
    if (definition.hasPause() || Definitions.wanted(definition).isEmpty()) {
      return Optional.empty();
    }
    return definition.getGenerationsList().stream()
        .filter(Definitions::runs)
        .flatMap(generation -> reports.all(generation.getNumber()).stream())
        .map(GenerationReport::getPauseReason)
        .filter(reason -> !reason.isEmpty())
        .findFirst()
        .map(
            reason ->
                SetDefinitionPauseRequest.newBuilder()
                    .setKind(definition.getKind())
                    .setName(definition.getName())
                    .setPaused(true)
                    .setReason(reason))
        .map(pause -> ControlCommand.newBuilder().setSetDefinitionPause(pause).build());
  }

  private Optional<ControlCommand> next(
      ControlPlaneState state,
      DefinitionKey definition,
      Generation generation,
      long nowMs,
      GenerationReports reports) {
    int number = generation.getNumber();
    ControlCommand.Builder command = ControlCommand.newBuilder();
    return switch (generation.getState()) {
      case BUILDING ->
          when(
              !generation.getFrozen()
                  && reports.ready(number)
                  && obstacles(state, definition, generation, reports).isEmpty(),
              command.setServeGeneration(
                  serve(number, reports.namespaces(number))
                      .addAllLoadedInputs(reports.loadedInputs(number))));
      case SERVING -> {
        Map<String, String> more = unserved(state, definition, generation, reports);
        yield when(
            !generation.getFrozen() && !more.isEmpty(),
            command.setServeGeneration(serve(number, more)));
      }
      case KEPT ->
          when(
              DefinitionRules.mayRetire(state.definitions(), generation, nowMs),
              command.setRetireGeneration(
                  RetireGenerationCommand.newBuilder().setGeneration(number)));
      case REMOVING ->
          when(
              reports.removed(number),
              command.setForgetGeneration(
                  ForgetGenerationCommand.newBuilder().setGeneration(number)));
      case GENERATION_STATE_UNSPECIFIED, UNRECOGNIZED -> Optional.empty();
    };
  }

  /** Why a generation whose new address leads to another database is not rebuilt yet. */
  public static Optional<String> rebuildObstacle(
      ControlPlaneState state, Generation generation, GenerationReports reports) {
    return ConnectionRules.due(generation, reports)
        .flatMap(settle -> ConnectionRules.refusal(state, settle));
  }

  /** A paused definition from which a generation reads, directly or indirectly. */
  public static Optional<DefinitionKey> pausedInput(
      ControlPlaneState state, Generation generation) {
    Set<Integer> seen = new HashSet<>();
    Deque<GenerationInput> inputs = new ArrayDeque<>(generation.getInputsList());
    while (!inputs.isEmpty()) {
      GenerationInput input = inputs.remove();
      DefinitionKey key = DefinitionKey.of(input);
      if (state.definitions().get(key).filter(StoredDefinition::hasPause).isPresent()) {
        return Optional.of(key);
      }
      if (seen.add(input.getGeneration())) {
        state
            .definitions()
            .generation(input.getGeneration())
            .ifPresent(from -> inputs.addAll(from.generation().getInputsList()));
      }
    }
    return Optional.empty();
  }

  private static Optional<ControlCommand> when(boolean due, ControlCommand.Builder command) {
    return due ? Optional.of(command.build()) : Optional.empty();
  }

  private ServeGenerationCommand.Builder serve(int number, Map<String, String> namespaces) {
    return ServeGenerationCommand.newBuilder()
        .setGeneration(number)
        .putAllNamespaces(namespaces)
        .setKeepMs(keep.toMillis());
  }

  /** The namespaces that came after their generation began to serve, and whose names are free. */
  private static Map<String, String> unserved(
      ControlPlaneState state,
      DefinitionKey definition,
      Generation generation,
      GenerationReports reports) {
    Map<String, String> unserved = new TreeMap<>();
    missing(state, generation, reports)
        .forEach(
            (name, namespace) -> {
              if (ServedNames.problems(state, definition, Map.of(name, namespace)).isEmpty()) {
                unserved.put(name, namespace);
              }
            });
    return unserved;
  }

  private static Map<String, String> missing(
      ControlPlaneState state, Generation generation, GenerationReports reports) {
    Map<String, String> missing = reports.namespaces(generation.getNumber());
    missing
        .entrySet()
        .removeIf(
            entry ->
                ServedNames.own(state.image(), entry.getValue())
                    .filter(namespace -> namespace.getServedAs().equals(entry.getKey()))
                    .isPresent());
    return missing;
  }

  private static long toleratedLag(
      ControlPlaneState state, DefinitionKey definition, int number, GenerationReports reports) {
    return state.definitions().get(definition).stream()
        .flatMap(present -> present.getGenerationsList().stream())
        .filter(generation -> generation.getState() == GenerationState.SERVING)
        .mapToLong(generation -> reports.lag(generation.getNumber()))
        .max()
        .orElse((long) (FIRST_LAG_SHARE * reports.records(number)));
  }

  /**
   * Why the names of a generation do not lead to it, though it is built, for people; none where
   * they do, or where it is not built.
   */
  public static List<String> obstacles(
      ControlPlaneState state,
      DefinitionKey definition,
      Generation generation,
      GenerationReports reports) {
    int number = generation.getNumber();
    boolean waits = generation.getState() == GenerationState.BUILDING && reports.ready(number);
    if (generation.getFrozen() || (!waits && generation.getState() != GenerationState.SERVING)) {
      return List.of();
    }
    List<String> obstacles = new ArrayList<>();
    var owned = new Definitions.Owned(definition, generation);
    List<GenerationInput> awaited =
        waits
            ? UnbuiltInputs.awaited(state.definitions(), owned, reports.loadedInputs(number))
            : List.of();
    for (GenerationInput input : awaited) {
      obstacles.add(
          "waiting for generation "
              + input.getGeneration()
              + " of "
              + DefinitionKey.of(input)
              + " to be built");
    }
    long lag = reports.lag(number);
    long allowed = Math.max(CAUGHT_UP, toleratedLag(state, definition, number, reports));
    if (waits && lag > allowed) {
      obstacles.add("built and catching up: " + lag + " records behind its source");
    }
    obstacles.addAll(nameConflicts(state, definition, generation, reports));
    return obstacles;
  }

  /** Those {@link #obstacles} that do not end by themselves. */
  public static List<String> nameConflicts(
      ControlPlaneState state,
      DefinitionKey definition,
      Generation generation,
      GenerationReports reports) {
    return ServedNames.problems(state, definition, missing(state, generation, reports));
  }
}
