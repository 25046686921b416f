package io.byssus.sinks.webhook;

import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.runtime.kafka.Topics;
import io.byssus.sinks.SinkSpec;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.TableInput;
import io.byssus.tables.TopicClock.Deferred;
import io.byssus.tables.TopicClock.Stage;
import io.byssus.tables.flow.FlowBarrier;
import io.byssus.tables.flow.FlowContext;
import io.byssus.tables.flow.TableFlow;
import io.byssus.tables.flow.TableTails;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/** The offsets and barriers of the trackers of a sink's generations. For one thread. */
final class TrackerOutputs {
  private final WebhookNames names;
  private final Topics topics;
  private final ReplayerContext context;
  private final Clock time;

  TrackerOutputs(WebhookNames names, Topics topics, ReplayerContext context, Clock time) {
    this.names = names;
    this.topics = topics;
    this.context = context;
    this.time = time;
  }

  /** Whether a generation's tracker runs. */
  static boolean isRunning(TableGeneration generation) {
    return generation.state() != GenerationState.REMOVING && !generation.frozen();
  }

  /** The serving generation according to the control plane, unless it is frozen. */
  Optional<TableGeneration> serving() {
    return TableGeneration.serving(context.controlPlane(), name())
        .filter(TrackerOutputs::isRunning);
  }

  /** Whether a generation is still served from before a restore or a log recovery. */
  boolean servingIsFrozen() {
    return TableGeneration.serving(context.controlPlane(), name())
        .filter(TableGeneration::frozen)
        .isPresent();
  }

  List<Long> ends(int generation) {
    List<TopicPartition> partitions = names.changePartitions(generation);
    Map<TopicPartition, Long> ends = topics.ends(partitions);
    return partitions.stream().map(ends::get).toList();
  }

  List<Long> loadEnds(int generation) {
    return new LoadEnds(names, topics, context.kafka()).find(generation).orElseThrow();
  }

  /** Empty until the generation has a plan. */
  Optional<Integer> series(int generation) {
    return WebhookPlanner.series(fetch(generation), FlowContext.of(context, topics));
  }

  boolean runs(int generation) {
    return TableGeneration.find(context.controlPlane(), name(), generation)
        .filter(TrackerOutputs::isRunning)
        .isPresent();
  }

  /** A clock that awaits no source. */
  OutputClock clock(int generation) {
    var tails = new TableTails(topics, context.kafka());
    return new OutputClock(List.of(), () -> barrier(generation, false), tails);
  }

  /**
   * Starts a barrier from a generation's sources to its output; empty while they are being built.
   *
   * @param withTimers whether it awaits the timers of the input, which is needed if another tracker
   *     reads another generation of that input
   */
  Optional<FlowBarrier> barrier(int number, boolean withTimers) {
    TableGeneration generation = fetch(number);
    Stage tracker = stage(names, generation, topics);
    if (tracker.partitions().isEmpty()) {
      return Optional.empty();
    }
    var flow = FlowContext.of(context, topics);
    return TableFlow.upstream(generation.inputs(), flow)
        .map(
            upstream -> {
              List<Stage> stages = new ArrayList<>(upstream);
              if (!withTimers) {
                stages.replaceAll(stage -> new Stage(stage.group(), stage.partitions()));
              }
              stages.add(tracker);
              return new FlowBarrier(flow, time, stages);
            });
  }

  /** The stage of a generation's tracker. */
  static Stage stage(WebhookNames names, TableGeneration generation, Topics topics) {
    String input = names.input((SinkSpec) generation.spec(), generation.inputs());
    return new Stage(
        names.tracker(generation.number()), topics.partitions(input), Deferred.PUBLISHED);
  }

  TableGeneration fetch(int generation) {
    return TableGeneration.fetch(context.controlPlane(), name(), generation);
  }

  private DefinitionName name() {
    return new DefinitionName(TableInput.SINK, names.sink());
  }
}
