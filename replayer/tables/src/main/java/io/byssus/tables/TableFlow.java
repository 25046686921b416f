package io.byssus.tables;

import io.byssus.client.ByssusClientException;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.Families;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.TopicClock.Stage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Resolves the inputs of a generation to the stages of a {@link TopicClock}. They begin at the
 * graph's event topics and captured tables, where records can wait long before they are results.
 */
public record TableFlow(Topics topics, ReplayerContext context) {
  private static final List<TableFamily> FAMILIES =
      Families.load().stream()
          .filter(TableFamily.class::isInstance)
          .map(TableFamily.class::cast)
          .toList();

  /**
   * The stages of all definitions that precede a generation, each after those that it reads from.
   *
   * @param inputs the generations that it reads from
   * @return empty while one of the inputs is being built, or the control plane is unavailable
   */
  public Optional<List<Stage>> upstream(Map<DefinitionName, Integer> inputs) {
    List<Stage> stages = new ArrayList<>();
    try {
      List<TableGeneration> direct = inputs.entrySet().stream().map(this::fetch).toList();
      // Only these must be built: a view can serve before its source is.
      if (direct.stream().anyMatch(TableGeneration::building)) {
        return Optional.empty();
      }
      Set<Integer> seen = new HashSet<>();
      for (TableGeneration input : direct) {
        if (seen.add(input.number())) {
          add(input, seen, stages);
        }
      }
      return Optional.of(stages);
    } catch (ByssusClientException e) {
      // The caller retries, and fires no timer until then.
      return Optional.empty();
    }
  }

  private void add(TableGeneration generation, Set<Integer> seen, List<Stage> stages) {
    for (Map.Entry<DefinitionName, Integer> input : generation.inputs().entrySet()) {
      if (seen.add(input.getValue())) {
        add(fetch(input), seen, stages);
      }
    }
    if (TableInput.isDerived(generation.definition())) {
      stages.addAll(family(generation.definition()).stages(generation, topics, context));
    }
  }

  private TableGeneration fetch(Map.Entry<DefinitionName, Integer> input) {
    return TableGeneration.fetch(context.client().definitions(), input.getKey(), input.getValue());
  }

  /** The family of a definition whose results are a table. */
  public static TableFamily family(DefinitionName definition) {
    return FAMILIES.stream()
        .filter(one -> one.kinds().stream().anyMatch(k -> k.name().equals(definition.kind())))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException(definition + " has no table"));
  }
}
