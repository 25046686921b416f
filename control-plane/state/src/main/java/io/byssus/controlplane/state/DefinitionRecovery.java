package io.byssus.controlplane.state;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationInput;
import io.byssus.proto.internal.v1.DefinitionText;
import io.byssus.proto.internal.v1.RebuildDefinitionsCommand;
import io.byssus.proto.internal.v1.StoredDefinition;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Freezes definitions when the log is replaced or another cluster has run them, and rebuilds them
 * on request. Pure.
 *
 * <p>A frozen generation keeps its state and its names, but never runs again: the versions of its
 * results are Kafka offsets, which may have restarted, and a restore drill must not write to real
 * sinks. Only {@link #rebuild} makes a frozen definition run. Applying a change to it, or to one of
 * its inputs, creates another frozen generation.
 */
public final class DefinitionRecovery {
  /**
   * How many generation numbers a restore or take-over skips. The other cluster may have used more
   * numbers than it recorded, and they remain in index names and in the versions of Redis rows.
   */
  public static final int SKIPPED_GENERATIONS = 10_000;

  private static final Pattern PATH = Pattern.compile("[^/]{1,100}/[^/]{1,100}");

  private DefinitionRecovery() {}

  /** Freezes every generation. */
  static Changes freeze(ControlPlaneState state) {
    return freeze(state, definition -> false);
  }

  private static Changes freeze(ControlPlaneState state, Predicate<StoredDefinition> exempt) {
    DefinitionDraft draft = new DefinitionDraft(state.definitions(), 0, 0);
    for (StoredDefinition definition : state.definitions().all()) {
      if (!exempt.test(definition)) {
        draft.change(DefinitionKey.of(definition), generation -> generation.setFrozen(true));
      }
    }
    return new Changes(List.of(), draft.changes(), List.of());
  }

  /** Freezes what another cluster may have continued, and skips the numbers up to the given one. */
  static Changes takeOver(ControlPlaneState state, int lastGeneration) {
    return freeze(state, DefinitionRecovery::isSelfContained)
        .and(new Changes(List.of(), Definitions.reserveUpTo(lastGeneration), List.of()));
  }

  private static boolean isSelfContained(StoredDefinition definition) {
    return ReleasedKinds.properties(definition).getSelfContained();
  }

  /**
   * Whether a cluster that has used the generation numbers up to the given one may have written
   * outside versions that this cluster's generations cannot replace.
   */
  public static boolean isOvertaken(ControlPlaneState state, int otherLastGeneration) {
    // The other cluster may have used further numbers since it recorded that one.
    int bound = otherLastGeneration + SKIPPED_GENERATIONS / 2;
    return bound >= state.definitions().lastGeneration()
        || state.definitions().all().stream()
            .filter(definition -> !isSelfContained(definition))
            .flatMap(definition -> definition.getGenerationsList().stream())
            .anyMatch(each -> !each.getFrozen() && each.getNumber() <= bound);
  }

  /**
   * Starts a new generation of all frozen definitions or the named ones, from the text that was
   * applied last.
   */
  static Changes rebuild(ControlPlaneState state, RebuildDefinitionsCommand command, long nowMs) {
    DefinitionDraft draft = new DefinitionDraft(state.definitions(), nowMs, command.getKeepMs());
    if (command.getDefinitionsCount() == 0) {
      DefinitionRules.build(state.definitions(), draft, Map.of(), key -> isFrozen(state, key));
    } else {
      rebuildNamed(state, draft, command.getDefinitionsList());
    }
    return DefinitionRules.changes(state, draft);
  }

  /** The definitions that read from the named ones keep their frozen generations. */
  private static void rebuildNamed(
      ControlPlaneState state, DefinitionDraft draft, List<String> names) {
    RequestChecks checks = new RequestChecks();
    checks.range("definitions", names.size(), 1, DefinitionRules.MAX_DEFINITIONS);
    checks.require(
        names.stream().allMatch(PATH.asMatchPredicate()),
        "definitions",
        "must each have the form KIND/NAME");
    checks.done();
    Map<DefinitionKey, DefinitionText> texts = DefinitionRules.texts(draft.entries());
    Set<String> unknown = new LinkedHashSet<>(names);
    List<DefinitionKey> named = new ArrayList<>();
    for (DefinitionKey key : DependencyOrder.of(texts)) {
      if (unknown.remove(path(key)) && isFrozen(state, key)) {
        named.add(key);
      }
    }
    if (!unknown.isEmpty()) {
      throw new ByssusException(
          ErrorCode.DEFINITION_NOT_FOUND,
          "there is no " + unknown.iterator().next() + "; 'byssus get' lists the definitions");
    }
    for (DefinitionKey key : named) {
      DefinitionText text = texts.get(key);
      draft.rebuild(
          key,
          text,
          text.getInputsList().stream().map(input -> running(draft, key, input)).toList());
    }
  }

  private static GenerationInput running(
      DefinitionDraft draft, DefinitionKey reader, GenerationInput input) {
    DefinitionKey from = DefinitionKey.of(input);
    Generation wanted = draft.wanted(from).orElseThrow();
    if (wanted.getFrozen()) {
      throw new ByssusException(
          ErrorCode.DEFINITION_FROZEN,
          "%s reads from %s, which is frozen; add %s to the rebuild"
              .formatted(reader, from, path(from)));
    }
    return input.toBuilder().setGeneration(wanted.getNumber()).build();
  }

  private static String path(DefinitionKey key) {
    return key.kind() + "/" + key.name();
  }

  /** The definitions that {@link #rebuild} would start, as KIND/NAME, in dependency order. */
  public static List<String> frozen(ControlPlaneState state) {
    return DependencyOrder.of(DefinitionRules.texts(state.definitions().entries())).stream()
        .filter(key -> isFrozen(state, key))
        .map(DefinitionRecovery::path)
        .toList();
  }

  /** Whether the generation that a definition is to have is frozen. */
  static boolean isFrozen(ControlPlaneState state, DefinitionKey key) {
    return state
        .definitions()
        .get(key)
        .flatMap(Definitions::wanted)
        .filter(Generation::getFrozen)
        .isPresent();
  }
}
