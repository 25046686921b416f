package io.byssus.sinks.delivery;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Takes the four end offsets of a {@link Cursor.Handover} in order, for all partitions at once. */
public final class HandoverPlanner {
  private static final int ENDS = 4;
  private static final int OLD_END = 2;

  /** Longer than a stalled Kafka Streams application takes to be restarted. */
  private static final Duration STALL_TIMEOUT = Duration.ofMinutes(3);

  private final int from;
  private final int to;
  private final Outputs outputs;
  private final List<List<Long>> ends = new ArrayList<>();
  private Progress clock = () -> true;
  private long lag;
  private long progressedMs;
  private boolean abandoned;

  /** A condition that holds once an output reflects its input. */
  public interface Progress extends BooleanSupplier {
    /** The number of unprocessed records at the last evaluation; 0 if it is unknown. */
    default long lag() {
      return 0;
    }
  }

  /** The outputs of a sink's generations. Offsets are listed by partition. */
  public interface Outputs {
    /** The end offsets now. */
    List<Long> ends(int generation);

    /** The offsets at which the first load ended. */
    List<Long> loadEnds(int generation);

    /** Whether the generation's tracker still runs. */
    boolean runs(int generation);

    /** Returns a condition that holds once the output reflects all input that exists now. */
    Progress clock(int generation);
  }

  /** Takes no offset yet. */
  public HandoverPlanner(int from, int to, Outputs outputs) {
    this.from = from;
    this.to = to;
    this.outputs = outputs;
  }

  /** The generation whose output is awaited. */
  public int awaited() {
    return ends.size() % 2 == 0 ? from : to;
  }

  /** How long the awaited generation's lag has not decreased. */
  public Duration stalledFor(long nowMs) {
    return Duration.ofMillis(nowMs - progressedMs);
  }

  /** Whether the old generation was left before it had processed its input. */
  public boolean abandoned() {
    return abandoned;
  }

  /** Takes the next offsets if their clock has passed, and returns whether all are taken. */
  public boolean step(long nowMs) {
    boolean stopped = ends.size() == OLD_END && !outputs.runs(from);
    if (stopped || !clock.getAsBoolean()) {
      progressedMs = clock.lag() < lag ? nowMs : progressedMs;
      lag = clock.lag();
      boolean stalled = ends.size() == OLD_END && stalledFor(nowMs).compareTo(STALL_TIMEOUT) >= 0;
      if (!stopped && !stalled) {
        return false;
      }
      // The old output lacks what has changed since its tracker stopped or stalled.
      ends.set(1, outputs.loadEnds(to));
      abandoned = true;
    }
    progressedMs = nowMs;
    lag = 0;
    ends.add(outputs.ends(awaited()));
    if (ends.size() < ENDS) {
      clock = outputs.clock(awaited());
    }
    return ends.size() == ENDS;
  }

  /** Adds the handover to a partition's cursor, after {@link #step} has returned true. */
  public Cursor plan(int partition, Cursor cursor, boolean replay, long nowMs) {
    List<Long> at = ends.stream().map(all -> all.get(partition)).toList();
    return cursor.handingOver(to, at.get(0), at.get(1), at.get(2), at.get(3), replay, nowMs);
  }
}
