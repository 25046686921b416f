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
   * @return empty while one of them is being built, or the control plane is unavailable
   */
  public Optional<List<Stage>> upstream(Map<DefinitionName, Integer> inputs) {
    List<Stage> stages = new ArrayList<>();
    try {
      return add(inputs, new HashSet<>(), stages) ? Optional.of(stages) : Optional.empty();
    } catch (ByssusClientException e) {
      // The caller retries, and fires no timer until then.
      return Optional.empty();
    }
  }

  private boolean add(Map<DefinitionName, Integer> inputs, Set<Integer> seen, List<Stage> stages) {
    for (Map.Entry<DefinitionName, Integer> input : inputs.entrySet()) {
      if (!seen.add(input.getValue())) {
        continue;
      }
      TableGeneration generation =
          TableGeneration.fetch(context.client().definitions(), input.getKey(), input.getValue());
      if (generation.building() || !add(generation.inputs(), seen, stages)) {
        return false;
      }
      if (TableInput.isDerived(input.getKey())) {
        stages.addAll(family(input.getKey()).stages(generation, topics, context));
      }
    }
    return true;
  }

  /** The family of a definition whose results are a table. */
  public static TableFamily family(DefinitionName definition) {
    return FAMILIES.stream()
        .filter(one -> one.kinds().stream().anyMatch(k -> k.name().equals(definition.kind())))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException(definition + " has no table"));
  }
}
