package io.byssus.signals.run;

import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.WorkTopics;
import io.byssus.runtime.kafka.Topics;
import io.byssus.signals.epochs.EpochPlan;
import io.byssus.signals.forget.ForgottenUsers;
import io.byssus.signals.spec.EventSource;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.spec.SpecColumns;
import io.byssus.signals.topology.Retraction;
import io.byssus.signals.topology.SignalPlan;
import io.byssus.signals.topology.SignalTopology;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.TopicClock.Deferred;
import io.byssus.tables.TopicClock.Stage;
import io.byssus.tables.flow.FlowContext;
import io.byssus.tables.flow.GenerationFlow;
import io.byssus.tables.flow.TableFlow;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** The topics that events pass before they are results, in the order of the flow. */
public record SignalStages(FlowContext context) {
  /** The flow through a generation that has started. */
  public GenerationFlow flow(TableGeneration generation) {
    var names =
        new SignalNames(context.clusterName(), generation.definition(), generation.number());
    var spec = (EventSpec) generation.spec();
    Retraction retraction = RetractionDecider.stored(names, spec, context);
    List<TopicPartition> results =
        names.namespaces(spec).keySet().stream()
            .map(names.topics()::topic)
            .flatMap(topic -> Topics.partitions(topic, spec.partitions()).stream())
            .toList();
    return new GenerationFlow(
        SpecColumns.of(spec),
        own(names, spec, retraction, generation.inputs()),
        List.of(new Stage(names.sinkGroup(), results)));
  }

  /** Includes the stages of the inputs; empty if {@link TableFlow#upstream} is. */
  Optional<List<Stage>> withInputs(
      SignalNames names,
      EventSpec spec,
      Retraction retraction,
      Map<DefinitionName, Integer> inputs) {
    return TableFlow.upstream(inputs, context)
        .map(
            before ->
                Stream.concat(before.stream(), own(names, spec, retraction, inputs).stream())
                    .toList());
  }

  /** The topics of {@link #own}, those of the results, and the requests to forget users. */
  static WorkTopics workTopics(SignalNames names, SignalPlan plan) {
    var work = new WorkTopics();
    plan.events().forEach(topic -> work.read(names.application(), topic));
    plan.histories().values().forEach(topic -> work.read(names.application(), topic));
    if (SignalTopology.keepsEvents(plan.spec(), plan.retraction())) {
      work.read(names.application(), names.byUser());
    }
    if (SignalTopology.mergesResults(plan.spec(), plan.retraction())) {
      work.read(names.application(), names.byResult());
    }
    names
        .namespaces(plan.spec())
        .keySet()
        .forEach(table -> work.read(names.sinkGroup(), names.topics().topic(table)));
    String forgotten = ForgottenUsers.partition(names.cluster()).topic();
    return plan.spec().hasUsers() ? work.readDeferrable(names.forgetGroup(), forgotten) : work;
  }

  /** The stages of a generation, without those of its inputs. */
  List<Stage> own(
      SignalNames names,
      EventSpec spec,
      Retraction retraction,
      Map<DefinitionName, Integer> inputs) {
    Topics topics = context.topics();
    Set<TopicPartition> partitions = new LinkedHashSet<>();
    for (EventSource source : spec.sources()) {
      String topic = names.events(source, inputs);
      partitions.addAll(topics.partitions(topic));
      if (source.input().isEmpty()) {
        // A deleted topic must hold the time of the definitions downstream, too.
        partitions.add(new TopicPartition(topic, 0));
      }
    }
    for (String history : names.histories(spec).values()) {
      partitions.addAll(topics.partitions(history));
    }
    if (spec.followsRows() && topics.describe(names.topics().cuts()).isPresent()) {
      // The owner of a gated generation awaits the other stages before it commits.
      return List.of(new Stage(EpochPlan.group(names.application()), List.copyOf(partitions)));
    }
    List<Stage> stages = new ArrayList<>();
    Deferred sweeps = SignalTopology.tracksRows(spec) ? Deferred.PUBLISHED : Deferred.NONE;
    stages.add(new Stage(names.application(), List.copyOf(partitions), sweeps));
    if (SignalTopology.keepsEvents(spec, retraction)) {
      stages.add(
          new Stage(
              names.application(),
              Topics.partitions(names.byUser(), spec.partitions()),
              Deferred.PROBED));
    }
    if (SignalTopology.mergesResults(spec, retraction)) {
      stages.add(
          new Stage(
              names.application(),
              Topics.partitions(names.byResult(), spec.partitions()),
              Deferred.PROBED));
    }
    return Collections.unmodifiableList(stages);
  }
}
