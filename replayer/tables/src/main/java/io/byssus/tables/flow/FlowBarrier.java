package io.byssus.tables.flow;

import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.TopicClock;
import io.byssus.tables.TopicClock.Deferred;
import io.byssus.tables.TopicClock.Stage;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;

/**
 * Passes once the output of some stages reflects the input that existed at its start, and the
 * sweeps, timers and corrections that were due then. It awaits each stage's {@link DueTimes} before
 * it takes the end offsets of the next stage. For one thread; decision 0070 has the reasons.
 */
public final class FlowBarrier {
  /** A replayer of an earlier format would read a probe as an event. */
  private static final int PROBE_FORMAT = 4;

  /** A task keeps a probe only in memory, so its next owner needs another. */
  private static final long PROBE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final Topics topics;
  private final FlowContext context;
  private final Clock time;
  private final List<Stage> stages;
  private final long startMs;

  /** The index of the first stage that has not passed. */
  private int next;

  /** Awaits the offsets from stage {@link #next} to stage {@link #last}; null between two such. */
  private TopicClock offsets;

  private int last;
  private long probeAt;

  /**
   * Starts the barrier.
   *
   * @param stages in the order of the flow
   */
  public FlowBarrier(FlowContext context, Clock time, List<Stage> stages) {
    this.topics = context.topics();
    this.context = context;
    this.time = time;
    this.stages = List.copyOf(stages);
    this.startMs = time.millis();
  }

  /**
   * Reads the stages' progress, and returns whether all have passed. May be retried if it throws.
   */
  public boolean step() {
    while (next < stages.size()) {
      if (offsets == null) {
        last = next;
        while (last < stages.size() - 1 && stages.get(last).deferred() == Deferred.NONE) {
          last++;
        }
        offsets = new TopicClock(topics, context.kafka(), time, stages.subList(next, last + 1));
        probeAt = System.nanoTime();
      }
      if (!(offsets.begun() || offsets.step()) || !isSettled(stages.get(last))) {
        return false;
      }
      next = last + 1;
      offsets = null;
    }
    return true;
  }

  /** The stages, in the order of the flow. */
  public List<Stage> stages() {
    return stages;
  }

  /** The number of records before the awaited stage. */
  public long lag() {
    return offsets == null ? 0 : offsets.lag();
  }

  private boolean isSettled(Stage stage) {
    return switch (stage.deferred()) {
      case NONE -> true;
      case PUBLISHED -> DueTimes.read(stage.group(), topics, context.kafka()).passed(startMs);
      case PROBED -> probe(stage);
    };
  }

  private boolean probe(Stage stage) {
    DueTimes due = DueTimes.read(stage.group(), topics, context.kafka());
    List<TopicPartition> waiting =
        stage.partitions().stream().filter(one -> !due.responded(one, startMs)).toList();
    if (waiting.isEmpty() || System.nanoTime() - probeAt < 0) {
      return waiting.isEmpty();
    }
    if (context.format() < PROBE_FORMAT) {
      return true;
    }
    try (var producer = context.kafka().producer("byssus-probes", Map.of())) {
      waiting.stream()
          .map(to -> producer.send(DueTimes.probe(to, startMs)))
          .toList()
          .forEach(sent -> Topics.get(sent, "probe the timers of " + stage.group()));
    }
    probeAt = System.nanoTime() + PROBE_INTERVAL_NANOS;
    return false;
  }
}
