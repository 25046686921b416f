package io.byssus.tables.flow;

import io.byssus.definitions.DefinitionName;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.TopicClock;
import io.byssus.tables.TopicClock.Deferred;
import io.byssus.tables.TopicClock.Stage;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;

/**
 * Passes once the output of some stages reflects the input that existed at its start, with the
 * sweeps, timers and corrections that this input has caused. It awaits each stage's {@link
 * DueTimes} before it takes the end offsets of the next stage. It writes nothing unless a stage has
 * work that is due. For one thread; decisions 0070 and 0077 have the reasons.
 */
public final class FlowBarrier {

  /**
   * A task keeps a probe only in memory, so its next owner needs another. Due timers usually fire
   * within this time too, and then need no probe.
   */
  private static final long PROBE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final FlowContext context;
  private final Clock time;
  private final List<Stage> stages;
  private final List<Section> sections = new ArrayList<>();

  /** By consumer group. */
  private final Map<String, DueTimes> dueTimes = new HashMap<>();

  /** The index of the first section that has not passed. */
  private int next;

  /** When that section's offsets passed; empty before that. */
  private OptionalLong reachedMs = OptionalLong.empty();

  /** The time up to which that section's work is awaited; empty until its due times are read. */
  private OptionalLong awaitedMs = OptionalLong.empty();

  private boolean probed;
  private long probeAt;

  /** Consecutive stages, of which only the last can have deferred work. */
  private record Section(TopicClock offsets, Stage last) {}

  /**
   * Creates a barrier, which starts with the first {@link #step}.
   *
   * @param stages in the order of the flow
   */
  public FlowBarrier(FlowContext context, Clock time, List<Stage> stages) {
    this(context, time, stages, Map.of());
  }

  /**
   * Creates a barrier that awaits only a part of the first stage's input.
   *
   * @param ends the offsets before which that part lies
   */
  public FlowBarrier(
      FlowContext context, Clock time, List<Stage> stages, Map<TopicPartition, Long> ends) {
    this.context = context;
    this.time = time;
    this.stages = List.copyOf(stages);
    int first = 0;
    for (int end = 1; end <= stages.size(); end++) {
      Stage last = stages.get(end - 1);
      if (end == stages.size() || last.deferred() != Deferred.NONE) {
        var clock =
            new TopicClock(
                context.topics(),
                context.kafka(),
                time,
                stages.subList(first, end),
                first == 0 ? ends : Map.of());
        sections.add(new Section(clock, last));
        first = end;
      }
    }
  }

  /**
   * Reads the stages' progress, and returns whether all have passed. May be retried if it throws.
   */
  public boolean step() {
    for (; next < sections.size(); next++) {
      Section section = sections.get(next);
      if (reachedMs.isEmpty()) {
        if (!section.offsets.stepRound()) {
          return false;
        }
        // Not the barrier's start: an earlier stage's results can have a later time than that.
        reachedMs = OptionalLong.of(time.millis());
        awaitedMs = OptionalLong.empty();
        probed = false;
        probeAt = System.nanoTime() + PROBE_INTERVAL_NANOS;
      }
      if (!isSettled(section.last)) {
        return false;
      }
      reachedMs = OptionalLong.empty();
    }
    return true;
  }

  /**
   * Starts a barrier that has passed again. It keeps the progress that it has seen, so idle stages
   * cost few requests.
   *
   * @throws IllegalStateException if it has not passed
   */
  public void restart() {
    if (next < sections.size()) {
      throw new IllegalStateException("the barrier has not passed");
    }
    next = 0;
  }

  /** The stages, in the order of the flow. */
  public List<Stage> stages() {
    return stages;
  }

  /** The number of records before the awaited stage. */
  public long lag() {
    return next < sections.size() ? sections.get(next).offsets.lag() : 0;
  }

  /** The consumer group of the awaited stage, in a barrier that has not passed. */
  public String group() {
    Section section = sections.get(next);
    return reachedMs.isPresent() ? section.last.group() : section.offsets.group();
  }

  /** Describes that stage for the users of its definition. */
  public String obstacle(DefinitionName definition) {
    return reachedMs.isEmpty()
        ? sections.get(next).offsets.obstacle(definition)
        : "%s has timers, deletions or corrections left to process; see 'byssus describe %1$s'"
            .formatted(definition);
  }

  private boolean isSettled(Stage stage) {
    if (stage.deferred() == Deferred.NONE) {
      return true;
    }
    DueTimes due = dueTimes.computeIfAbsent(stage.group(), first -> new DueTimes());
    due.update(stage.group(), context.topics(), context.kafka());
    if (stage.deferred() == Deferred.PUBLISHED) {
      return due.passed(reachedMs.getAsLong());
    }
    if (awaitedMs.isEmpty()) {
      // The clocks that timed the input may be ahead of this one.
      awaitedMs =
          OptionalLong.of(
              stage.partitions().stream()
                  .mapToLong(due::deferredMs)
                  .reduce(reachedMs.getAsLong(), Math::max));
    }
    long timeMs = awaitedMs.getAsLong();
    List<TopicPartition> waiting =
        stage.partitions().stream()
            .filter(one -> !due.responded(one, timeMs) && due.dueMs(one) <= timeMs)
            .toList();
    if (waiting.isEmpty()) {
      return true;
    }
    // A steady flow can keep a backlog forever, so only a probe shows when its old part is done.
    boolean urgent = waiting.stream().anyMatch(one -> due.dueMs(one) <= 0);
    if ((urgent && !probed) || System.nanoTime() - probeAt >= 0) {
      probe(stage, waiting, timeMs);
    }
    return false;
  }

  private void probe(Stage stage, List<TopicPartition> partitions, long timeMs) {
    try (var producer = context.kafka().producer("byssus-probes", Map.of())) {
      partitions.stream()
          .map(to -> producer.send(DueTimes.probe(to, timeMs)))
          .toList()
          .forEach(sent -> Topics.get(sent, "probe the timers of " + stage.group()));
    }
    probed = true;
    probeAt = System.nanoTime() + PROBE_INTERVAL_NANOS;
  }
}
