package io.byssus.replayer.sleep;

import io.byssus.definitions.family.NextWork;
import io.byssus.proto.internal.v1.SleepRecord;
import io.byssus.proto.internal.v1.WatchedTopic;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether one run of a generation may be closed. For one thread at a time.
 *
 * <p>The order of its steps matters. It reads the ends of the topics first, then checks that all
 * records before them are processed, and only then asks for the timers. A record that arrives
 * meanwhile lies beyond those ends, and so wakes the generation at once.
 */
final class IdleCheck {
  private final Run run;
  private final SleepTimes times;
  private final InstantSource clock;
  private Optional<List<WatchedTopic>> inputs;
  private long inputChangedMs = Long.MIN_VALUE / 2;
  private volatile boolean hadInput;
  private volatile boolean idle;

  /** The queries, each of which may block on Kafka. */
  interface Run {
    /** A record with the run's topics and their current ends; empty while it cannot sleep. */
    Optional<SleepRecord> readEnds();

    /** Whether the run's groups have committed all records before the ends last read. */
    boolean hasPassedEnds();

    NextWork nextWork();
  }

  /**
   * The permission to close the run.
   *
   * @param complete whether the record covers the timers of all replayers
   */
  record Result(SleepRecord record, boolean complete) {}

  /**
   * Creates the check of a new run.
   *
   * @param previous the record with which the generation slept before. If no input has arrived
   *     since, it sleeps again as soon as its work is done.
   */
  IdleCheck(Run run, Optional<SleepRecord> previous, SleepTimes times, InstantSource clock) {
    this.run = run;
    this.times = times;
    this.clock = clock;
    this.inputs = previous.map(IdleCheck::inputs);
  }

  /**
   * Checks once.
   *
   * @param primary whether this replayer must stay awake until it has all timers
   * @param contended whether other generations are waiting to start
   */
  Optional<Result> check(boolean primary, boolean contended) {
    Optional<SleepRecord> ends = run.readEnds();
    if (ends.isEmpty()) {
      return Optional.empty();
    }
    Optional<List<WatchedTopic>> current = ends.map(IdleCheck::inputs);
    if (!current.equals(inputs)) {
      hadInput |= inputs.isPresent();
      inputs = current;
      inputChangedMs = clock.millis();
      idle = false;
      return Optional.empty();
    }
    idle = clock.millis() - inputChangedMs >= times.idle().toMillis() || (contended && !hadInput);
    if (!idle || !run.hasPassedEnds()) {
      return Optional.empty();
    }
    NextWork next = run.nextWork();
    Duration minSleep = times.idle().plus(times.lead());
    if (next.dueMs() < clock.millis() + minSleep.toMillis()) {
      idle = next.dueMs() <= clock.millis();
      return Optional.empty();
    }
    if (primary && !next.complete()) {
      return Optional.empty();
    }
    SleepRecord.Builder record = ends.get().toBuilder();
    record.setDueMs(next.dueMs()).setCreatedMs(clock.millis());
    return Optional.of(new Result(record.build(), next.complete()));
  }

  /** Whether input has arrived since the run began, or since the generation last slept. */
  boolean hadInput() {
    return hadInput;
  }

  /** Whether the last check has found that only the end of some work is missing. */
  boolean isAboutToSleep() {
    return idle;
  }

  private static List<WatchedTopic> inputs(SleepRecord record) {
    return record.getTopicsList().stream().filter(WatchedTopic::getInput).toList();
  }
}
