package io.byssus.sinks.delivery;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Takes the four end offsets of a {@link Cursor.Handover} in order, for all partitions at once. */
public final class HandoverPlanner {
  private static final int ENDS = 4;
  private static final int OLD_END = 2;

  private final int from;
  private final int to;
  private final Outputs outputs;
  private final List<List<Long>> ends = new ArrayList<>();
  private BooleanSupplier clock = () -> true;

  /** The outputs of a sink's generations. Offsets are listed by partition. */
  public interface Outputs {
    /** The end offsets now. */
    List<Long> ends(int generation);

    /** The offsets at which the first load ended. */
    List<Long> loadEnds(int generation);

    /** Whether the generation's tracker still runs. */
    boolean runs(int generation);

    /** Returns a condition that holds once the output reflects all input that exists now. */
    BooleanSupplier clock(int generation);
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

  /** Takes the next offsets if their clock has passed, and returns whether all are taken. */
  public boolean step() {
    if (ends.size() == OLD_END && !outputs.runs(from)) {
      // The old output lacks what has changed since its tracker stopped.
      ends.set(1, outputs.loadEnds(to));
    } else if (!clock.getAsBoolean()) {
      return false;
    }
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
