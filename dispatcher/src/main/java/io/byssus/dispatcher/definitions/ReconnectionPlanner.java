package io.byssus.dispatcher.definitions;

import io.byssus.definitions.ConnectionSettings;
import io.byssus.definitions.yaml.CheckedDefinition;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.internal.v1.Reconnection;
import io.byssus.runtime.config.YamlGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Determines which generations of a definition get the connection settings of an applied text.
 *
 * <p>All generations that connect to one server get them, because a replaced generation must keep
 * running for a rollback, and needs a login to remove its replication slot or indexes. Each gets a
 * whole new text, so that whatever reads a generation's text uses the new settings.
 */
final class ReconnectionPlanner {
  private final CheckedDefinition applied;
  private final ConnectionSettings settings;
  private final YamlGroup wanted;

  private ReconnectionPlanner(
      CheckedDefinition applied, ConnectionSettings settings, YamlGroup wanted) {
    this.applied = applied;
    this.settings = settings;
    this.wanted = wanted;
  }

  /** A generation, and its block of connection settings. */
  private record Candidate(Generation generation, YamlGroup block) {}

  /** Returns the changes for the stored generations, of which the first is the current one. */
  static List<Reconnection> plan(CheckedDefinition applied, List<Generation> generations) {
    if (generations.isEmpty() || generations.get(0).getFrozen()) {
      // A restored cluster must keep the original's addresses, to remove its slots after a drill.
      return List.of();
    }
    return DefinitionAccess.kindOf(applied.name())
        .connection(applied.spec())
        .flatMap(
            settings ->
                YamlGroup.find(applied.yaml(), "spec", settings.block())
                    .map(block -> new ReconnectionPlanner(applied, settings, block)))
        .map(planner -> planner.plan(generations))
        .orElse(List.of());
  }

  private List<Reconnection> plan(List<Generation> generations) {
    List<Candidate> candidates =
        generations.stream().flatMap(generation -> candidate(generation).stream()).toList();
    // If a generation runs at the applied address, the text returns to that one's database.
    boolean returns = candidates.stream().anyMatch(one -> runs(one) && isAt(one, wanted));
    Optional<YamlGroup> left =
        candidates.stream()
            .filter(one -> !returns && runs(one) && one.generation.equals(generations.get(0)))
            .map(Candidate::block)
            .findFirst();
    List<Reconnection> changes = new ArrayList<>();
    boolean textTaken = false;
    for (Candidate each : candidates) {
      boolean moves = !each.generation.getFrozen() && left.filter(at -> isAt(each, at)).isPresent();
      if (!moves && !isAt(each, wanted)) {
        continue;
      }
      String yaml = each.block.with(settings.replaceable(), wanted);
      Optional<Object> before = StoredDefinitions.spec(applied.name(), each.generation);
      Optional<Object> after =
          StoredDefinitions.spec(applied.name(), each.generation.toBuilder().setYaml(yaml).build());
      // The control plane recognizes the generation that needs no rebuild by its text.
      boolean takesText =
          !textTaken
              && runs(each)
              && after.equals(Optional.of(applied.spec()))
              && (each.generation.equals(generations.get(0))
                  || !DefinitionService.isReplaced(each.generation));
      textTaken |= takesText;
      if (before.isPresent() && after.isPresent() && !after.equals(before)) {
        changes.add(
            Reconnection.newBuilder()
                .setGeneration(each.generation.getNumber())
                .setRevision(each.generation.getConnection().getRevision())
                .setYaml(takesText ? applied.yaml() : yaml)
                .setNewAddress(moves)
                .build());
      }
    }
    return changes;
  }

  private Optional<Candidate> candidate(Generation generation) {
    return YamlGroup.find(generation.getYaml(), "spec", settings.block())
        .filter(block -> block.settings(settings.scope()).equals(wanted.settings(settings.scope())))
        .map(block -> new Candidate(generation, block));
  }

  private boolean isAt(Candidate candidate, YamlGroup other) {
    return candidate.block.settings(settings.address()).equals(other.settings(settings.address()));
  }

  private static boolean runs(Candidate candidate) {
    return candidate.generation.getState() != GenerationState.REMOVING
        && !candidate.generation.getFrozen();
  }
}
