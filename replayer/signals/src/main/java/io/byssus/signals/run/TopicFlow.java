package io.byssus.signals.run;

import io.byssus.client.ByssusClientException;
import io.byssus.client.DefinitionsClient;
import io.byssus.client.definitions.GenerationDescription;
import io.byssus.client.definitions.GenerationState;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.runtime.kafka.Topics;
import io.byssus.signals.spec.EventSource;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.spec.SignalSpec;
import io.byssus.signals.topology.Retraction;
import io.byssus.signals.topology.SignalPlan;
import io.byssus.signals.topology.SignalTopology;
import io.byssus.tables.TopicClock.Stage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * The way of events to an application. Where it reads another's results, it begins at the other's
 * events: they may lie there for long before they are results.
 */
final class TopicFlow {
  private final Topics topics;
  private final DefinitionsClient definitions;
  private final RetractionDecider retractions;

  TopicFlow(Topics topics, ReplayerContext context) {
    this.topics = topics;
    this.definitions = context.client().definitions();
    this.retractions = new RetractionDecider(topics, context);
  }

  /**
   * The topics that events pass, in their order.
   *
   * @param inputs the generations that the application reads from
   * @return empty while one of them is being built, or cannot be looked up
   */
  Optional<List<Stage>> stages(
      SignalNames names, SignalPlan plan, Map<DefinitionName, Integer> inputs) {
    List<Stage> stages = new ArrayList<>();
    return add(stages, names, plan.spec(), plan.retraction(), inputs)
        ? Optional.of(stages)
        : Optional.empty();
  }

  private boolean add(
      List<Stage> stages,
      SignalNames names,
      EventSpec spec,
      Retraction retraction,
      Map<DefinitionName, Integer> inputs) {
    Set<TopicPartition> partitions = new LinkedHashSet<>();
    for (EventSource source : spec.sources()) {
      if (source.input().isPresent() && !addInput(stages, names, source.input().get(), inputs)) {
        return false;
      }
      partitions.addAll(topics.partitions(names.events(source, inputs)));
    }
    for (String history : names.histories(spec).values()) {
      partitions.addAll(topics.partitions(history));
    }
    stages.add(new Stage(names.application(), List.copyOf(partitions)));
    if (SignalTopology.keepsEvents(spec, retraction)) {
      stages.add(
          new Stage(names.application(), Topics.partitions(names.byUser(), spec.partitions())));
    }
    if (SignalTopology.mergesResults(spec, retraction)) {
      stages.add(
          new Stage(names.application(), Topics.partitions(names.byResult(), spec.partitions())));
    }
    return true;
  }

  /** A generation; empty while it is being built. */
  static Optional<GenerationDescription> built(
      DefinitionsClient definitions, DefinitionName name, int number) {
    return definitions.get(name.kind(), name.name()).generations().stream()
        .filter(generation -> generation.number() == number)
        .filter(generation -> generation.state() != GenerationState.BUILDING)
        .findFirst();
  }

  /** A generation that a running one needs, in any state. */
  static GenerationDescription generation(
      DefinitionsClient definitions, DefinitionName name, int number) {
    return definitions.get(name.kind(), name.name()).generations().stream()
        .filter(generation -> generation.number() == number)
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalStateException("generation " + number + " of " + name + " was removed"));
  }

  /** The generations that a generation reads from. */
  static Map<DefinitionName, Integer> inputs(GenerationDescription generation) {
    Map<DefinitionName, Integer> inputs = new HashMap<>();
    generation
        .inputs()
        .forEach(one -> inputs.put(new DefinitionName(one.kind(), one.name()), one.generation()));
    return inputs;
  }

  private boolean addInput(
      List<Stage> stages,
      SignalNames reader,
      DefinitionName input,
      Map<DefinitionName, Integer> inputs) {
    int number = inputs.get(input);
    Optional<GenerationDescription> from;
    try {
      from = built(definitions, input, number);
    } catch (ByssusClientException e) {
      // Asked again: nothing happens by time alone until then.
      return false;
    }
    if (from.isEmpty()) {
      return false;
    }
    var names = new SignalNames(reader.cluster(), input, number);
    SignalSpec spec = Definitions.readStored(from.get().yaml(), SignalSpec.KIND);
    return add(stages, names, spec, retractions.stored(names, spec), inputs(from.get()));
  }
}
