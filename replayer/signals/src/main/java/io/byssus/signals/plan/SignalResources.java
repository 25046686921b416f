package io.byssus.signals.plan;

import com.google.common.collect.ImmutableMap;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.definitions.family.WorkTopics;
import io.byssus.engine.GenerationResources;
import io.byssus.engine.OffsetBackup;
import io.byssus.engine.feed.ResultTopics;
import io.byssus.engine.streams.StreamsSettings;
import io.byssus.keys.TableName;
import io.byssus.runtime.kafka.TopicSpec;
import io.byssus.runtime.kafka.Topics;
import io.byssus.signals.epochs.Draft;
import io.byssus.signals.epochs.EpochPlan;
import io.byssus.signals.forget.ForgottenUsers;
import io.byssus.signals.spec.AggregateSpec;
import io.byssus.signals.spec.EventSource;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.spec.SpecColumns;
import io.byssus.signals.topology.SignalTopology;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.TopicClock.Deferred;
import io.byssus.tables.TopicClock.Stage;
import io.byssus.tables.cuts.Mark;
import io.byssus.tables.flow.DueTimes;
import io.byssus.tables.flow.FlowContext;
import io.byssus.tables.flow.GenerationFlow;
import io.byssus.tables.plan.GenerationPlan;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * The topics and stages of a generation. They determine what is created for it, what wakes it, and
 * what a barrier awaits. Where a method takes {@code find}, that returns the partitions of a topic.
 *
 * @param inputs the generations that it reads from
 */
public record SignalResources(
    SignalNames names,
    EventSpec spec,
    SignalDecisions decisions,
    boolean gated,
    Map<DefinitionName, Integer> inputs) {
  /** The copy of a history has this many partitions; one from S3 has at least as many. */
  private static final int HISTORY_PARTITIONS = 4;

  /** What Kafka Streams would set for a repartition topic. */
  private static final Map<String, String> REPARTITION_SETTINGS =
      ImmutableMap.<String, String>builder()
          .putAll(StreamsSettings.KEPT)
          .put("cleanup.policy", "delete")
          .put("segment.bytes", String.valueOf(50 << 20))
          .put("message.timestamp.type", "CreateTime")
          .buildOrThrow();

  /** The flow through a generation that has started. Blocks. */
  public static GenerationFlow flow(TableGeneration generation, FlowContext context) {
    GenerationPlan plan = context.plan(generation);
    var resources =
        new SignalResources(
            new SignalNames(context.clusterName(), generation.definition(), generation.number()),
            (EventSpec) generation.spec(),
            SignalDecisions.of(plan),
            plan.marks(),
            generation.inputs());
    return new GenerationFlow(
        SpecColumns.of(resources.spec),
        resources.computing(context.topics()::partitions),
        List.of(resources.serving()));
  }

  /** Removes a generation's topics, groups and namespaces. */
  public static void remove(RunnableGeneration generation, ReplayerContext context) {
    new SignalResources(
            SignalNames.of(generation, context.clusterName()),
            (EventSpec) generation.spec(),
            SignalDecisions.NONE,
            false,
            generation.inputs())
        .owned()
        .remove(context);
  }

  /** What the generation owns. */
  public GenerationResources owned() {
    return new GenerationResources(
        names.application(), topics(), List.of(), names.namespaces().values());
  }

  /**
   * Kafka Streams would assign a repartition topic of its own making before the brokers know it.
   */
  private List<TopicSpec> topics() {
    List<TopicSpec> topics = new ArrayList<>();
    topics.add(OffsetBackup.topic(names.application()));
    if (hasState()) {
      topics.add(DueTimes.spec(names.application()));
    }
    repartitions()
        .forEach(name -> topics.add(new TopicSpec(name, spec.partitions(), REPARTITION_SETTINGS)));
    if (gated) {
      topics.add(Mark.topic(names.topics()));
      topics.add(Draft.spec(names.application(), spec.partitions()));
    }
    for (TableName table : names.tables(spec)) {
      String topic = names.topics().topic(table);
      // An Aggregate's rows do not expire; only its items do.
      boolean lasting = spec instanceof AggregateSpec && topic.equals(names.results());
      topics.add(
          new TopicSpec(
              topic,
              spec.partitions(),
              lasting
                  ? ResultTopics.SETTINGS
                  : ResultTopics.settings(spec.lifetime(spec.events().getFirst()))));
    }
    if (decisions.inheritance().inherits()) {
      topics.add(new TopicSpec(names.inheritance(), 1, Map.of()));
    }
    names
        .histories(spec)
        .forEach(
            (events, copy) -> {
              int shares = names.lake(spec, events).isPresent() ? spec.partitions() : 0;
              topics.add(
                  new TopicSpec(copy, Math.max(HISTORY_PARTITIONS, shares), StreamsSettings.KEPT));
            });
    return topics;
  }

  /** Whether the application has stores, and therefore timers or sweeps. */
  public boolean hasState() {
    return SignalTopology.keepsEvents(spec, decisions.retraction())
        || SignalTopology.tracksRows(spec);
  }

  /** The stages from the input topics to those of the results. */
  public List<Stage> computing(Function<String, List<TopicPartition>> find) {
    // The owner of a gated generation awaits the application's stages before it commits.
    return gated
        ? List.of(new Stage(EpochPlan.group(names.application()), input(find)))
        : application(find);
  }

  private List<Stage> application(Function<String, List<TopicPartition>> find) {
    List<Stage> stages = new ArrayList<>();
    Deferred sweeps = SignalTopology.tracksRows(spec) ? Deferred.PUBLISHED : Deferred.NONE;
    stages.add(new Stage(names.application(), input(find), sweeps));
    repartitions()
        .forEach(topic -> stages.add(new Stage(names.application(), own(topic), Deferred.PROBED)));
    return stages;
  }

  private List<String> repartitions() {
    if (!SignalTopology.keepsEvents(spec, decisions.retraction())) {
      return List.of();
    }
    return SignalTopology.mergesResults(spec, decisions.retraction())
        ? List.of(names.byUser(), names.byResult())
        : List.of(names.byUser());
  }

  private Stage serving() {
    return new Stage(
        names.sinkGroup(),
        names.namespaces(spec).keySet().stream()
            .flatMap(table -> own(names.topics().topic(table)).stream())
            .toList());
  }

  private List<TopicPartition> input(Function<String, List<TopicPartition>> find) {
    Set<TopicPartition> partitions = new LinkedHashSet<>();
    for (EventSource source : spec.sources()) {
      String topic = names.events(source, inputs);
      partitions.addAll(find.apply(topic));
      if (source.input().isEmpty()) {
        // A deleted topic must hold the time of the definitions downstream, too.
        partitions.add(new TopicPartition(topic, 0));
      }
    }
    names.histories(spec).values().forEach(history -> partitions.addAll(find.apply(history)));
    return List.copyOf(partitions);
  }

  private List<TopicPartition> own(String topic) {
    return Topics.partitions(topic, spec.partitions());
  }

  /** The topics of the stages, and the requests to forget users. */
  public WorkTopics workTopics() {
    WorkTopics work =
        GenerationFlow.workTopics(
            find -> Stream.concat(application(find).stream(), Stream.of(serving())).toList());
    String forgotten = ForgottenUsers.partition(names.cluster()).topic();
    return spec.hasUsers() ? work.readDeferrable(names.forgetGroup(), forgotten) : work;
  }
}
