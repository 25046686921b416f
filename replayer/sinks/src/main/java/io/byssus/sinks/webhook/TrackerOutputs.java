package io.byssus.sinks.webhook;

import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.client.definitions.GenerationDescription;
import io.byssus.client.definitions.GenerationState;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.runtime.kafka.Topics;
import io.byssus.sinks.SinkSpec;
import io.byssus.sinks.delivery.HandoverPlanner;
import io.byssus.sinks.tracking.DueTimes;
import io.byssus.sinks.tracking.FlowBarrier;
import io.byssus.tables.TableFlow;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.TableInput;
import io.byssus.tables.TopicClock.Deferred;
import io.byssus.tables.TopicClock.Stage;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/** The offsets and clocks of the trackers of a sink's generations. For one thread. */
final class TrackerOutputs implements HandoverPlanner.Outputs {
  /**
   * Two generations of an input read a database's log and expire rows at slightly different times,
   * which no clock covers. A handover gives the old one this long to follow the new one.
   */
  private static final Duration INPUT_SKEW = Duration.ofSeconds(3);

  private final WebhookNames names;
  private final int own;
  private final Topics topics;
  private final ReplayerContext context;
  private final Clock time;

  /** Whether the clocks compare generations that read different generations of their input. */
  private final boolean inputsDiffer;

  TrackerOutputs(WebhookNames names, int own, Topics topics, ReplayerContext context, Clock time) {
    this(names, own, topics, context, time, false);
  }

  private TrackerOutputs(
      WebhookNames names,
      int own,
      Topics topics,
      ReplayerContext context,
      Clock time,
      boolean inputsDiffer) {
    this.inputsDiffer = inputsDiffer;
    this.names = names;
    this.own = own;
    this.topics = topics;
    this.context = context;
    this.time = time;
  }

  /** The outputs for a handover from a generation. */
  TrackerOutputs handingOver(int from) {
    boolean differ = runs(from) && !fetch(from).inputs().equals(fetch(own).inputs());
    return new TrackerOutputs(names, own, topics, context, time, differ);
  }

  /** Whether a generation's tracker runs. */
  static boolean isRunning(GenerationDescription generation) {
    return generation.state() != GenerationState.REMOVING && !generation.frozen();
  }

  /** The serving generation according to the control plane, unless it is frozen. */
  Optional<TableGeneration> serving() {
    return sink()
        .serving()
        .filter(TrackerOutputs::isRunning)
        .map(it -> TableGeneration.of(name(), it));
  }

  /** Whether a generation is still served from before a restore or a log recovery. */
  boolean servingIsFrozen() {
    return sink().serving().filter(GenerationDescription::frozen).isPresent();
  }

  @Override
  public List<Long> ends(int generation) {
    List<TopicPartition> partitions = names.changePartitions(generation);
    Map<TopicPartition, Long> ends = topics.ends(partitions);
    return partitions.stream().map(ends::get).toList();
  }

  @Override
  public List<Long> loadEnds(int generation) {
    return new GenerationMarks(names, topics, context.kafka()).loadEnds(generation).orElseThrow();
  }

  @Override
  public boolean runs(int generation) {
    return sink().generations().stream().anyMatch(it -> it.number() == generation && isRunning(it));
  }

  @Override
  public OutputClock clock(int generation) {
    return new OutputClock(generation);
  }

  /** Passes once an output reflects the input, sweeps and expiries of the clock's start. */
  final class OutputClock implements HandoverPlanner.Progress {
    private final int number;
    private final long createdMs = time.millis();
    private Optional<FlowBarrier> flow = Optional.empty();

    private OutputClock(int number) {
      this.number = number;
    }

    @Override
    public boolean getAsBoolean() {
      if (flow.isEmpty()) {
        flow = start();
      }
      return flow.filter(FlowBarrier::step).isPresent();
    }

    @Override
    public long lag() {
      return flow.map(FlowBarrier::lag).orElse(0L);
    }

    private Optional<FlowBarrier> start() {
      if (number != own && inputsDiffer && time.millis() < createdMs + INPUT_SKEW.toMillis()) {
        return Optional.empty();
      }
      TableGeneration generation = fetch(number);
      Stage tracker = stage(names, generation, topics);
      if (tracker.partitions().isEmpty() || !DueTimes.exist(tracker.group(), topics)) {
        return Optional.empty();
      }
      return new TableFlow(topics, context)
          .upstream(generation.inputs())
          .map(
              upstream -> {
                List<Stage> stages = new ArrayList<>(upstream);
                if (!inputsDiffer) {
                  // What the input's timers write later reaches every tracker as the same change.
                  stages.replaceAll(stage -> new Stage(stage.group(), stage.partitions()));
                }
                stages.add(tracker);
                return new FlowBarrier(topics, context, time, stages);
              });
    }
  }

  /** The stage of a generation's tracker. */
  static Stage stage(WebhookNames names, TableGeneration generation, Topics topics) {
    String input = names.input((SinkSpec) generation.spec(), generation.inputs());
    return new Stage(
        names.tracker(generation.number()), topics.partitions(input), Deferred.PUBLISHED);
  }

  private TableGeneration fetch(int generation) {
    return TableGeneration.fetch(context.client().definitions(), name(), generation);
  }

  private DefinitionDescription sink() {
    return context.client().definitions().get(TableInput.SINK, names.sink());
  }

  private DefinitionName name() {
    return new DefinitionName(TableInput.SINK, names.sink());
  }
}
