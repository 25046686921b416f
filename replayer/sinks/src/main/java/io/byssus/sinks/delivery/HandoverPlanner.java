package io.byssus.sinks.delivery;

import io.byssus.sinks.delivery.Alignment.Comparison;
import io.byssus.sinks.delivery.Alignment.Order;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Takes the four end offsets of a {@link Cursor.Handover} in order, for all partitions at once. */
public final class HandoverPlanner {
  private static final int ENDS = 4;
  private static final int OLD_END = 2;

  /** Longer than a stalled Kafka Streams application takes to be restarted. */
  private static final Duration STALL_TIMEOUT = Duration.ofMinutes(3);

  /** Applies to a stopped source if a comparison finds the rows that changed meanwhile. */
  private static final Duration SOURCE_TIMEOUT = Duration.ofSeconds(20);

  private final int from;
  private final int to;
  private final Outputs outputs;
  private final List<List<Long>> ends = new ArrayList<>();
  private Progress clock = () -> true;
  private long lag;
  private long captured;
  private long progressedMs;
  private OldWait oldWait = OldWait.INPUT;

  /** The old generation's shape when the handover began. */
  private Optional<Shape> shape = Optional.empty();

  /** A time after the new output's first offsets were taken; 0 until then. */
  private long coveredFromMs;

  private Optional<Gap> gap = Optional.empty();
  private Optional<Comparison> early = Optional.empty();
  private Comparison comparison = Comparison.NONE;
  private Order order = Order.NONE;
  private List<Long> newRecent;

  /** Whether every change since the new first load is sent, and not only each row's last one. */
  private boolean sendsAll;

  /** The waits that precede the old output's last offsets. Without marks, only the first. */
  private enum OldWait {
    INPUT,
    COMMON_CUT,
    INPUT_AFTER_CUT
  }

  /** What a {@link Progress} is waiting for. */
  public enum Obstacle {
    /** The definitions have not processed what their sources had captured. */
    BACKLOG,
    /** A source is reading its database. */
    SOURCE,
    /** A source does not respond, or cannot read its database. */
    STOPPED_SOURCE
  }

  /** A condition that holds once an output reflects its input. */
  public interface Progress extends BooleanSupplier {
    /** The number of unprocessed records at the last evaluation; 0 if it is unknown. */
    default long lag() {
      return 0;
    }

    /** Increases while a source catches up with its database. */
    default long captured() {
      return 0;
    }

    /** The obstacle at the last evaluation. */
    default Obstacle obstacle() {
      return Obstacle.BACKLOG;
    }

    /** The output reflects all changes before this time; 0 if it is unknown. May be slow. */
    default long completeUntilMs() {
      return 0;
    }
  }

  /**
   * Two outputs whose shapes have equal parts encode equal rows of the database alike.
   *
   * @param sinceMs when the last snapshot of the captured tables ended
   */
  public record Shape(Comparison comparison, List<?> parts, long sinceMs) {}

  /** The period whose changes the old generation had not read when it was left. */
  public record Gap(long fromMs, long toMs) {}

  /** The outputs of a sink's generations. Offsets are listed by partition. */
  public interface Outputs {
    /** The end offsets now. */
    List<Long> ends(int generation);

    /** The offsets at which the first load ended. */
    List<Long> loadEnds(int generation);

    /** Whether the generation's tracker still runs. */
    boolean runs(int generation);

    /**
     * Returns a condition that holds once the output reflects all input that exists now. For a
     * source that the two generations do not share, that includes all commits of its database.
     */
    Progress clock(int generation);

    /**
     * Returns a condition that holds once the inputs of both generations have published the same
     * commit, which precedes none of their present results. Empty unless they are different results
     * of one source, and both have exact marks.
     */
    default Optional<Progress> commonCut() {
      return Optional.empty();
    }

    /** The shape now; empty if it is unknown, or the generations share their sources. */
    default Optional<Shape> shape(int generation) {
      return Optional.empty();
    }

    /** How changes of the two generations are ordered. */
    default Order order() {
      return Order.NONE;
    }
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

  /** How long the awaited generation has made no progress. */
  public Duration stalledFor(long nowMs) {
    return Duration.ofMillis(nowMs - progressedMs);
  }

  /** Present if the old generation was left early. Store a warning before using a {@link #plan}. */
  public Optional<Gap> gap() {
    return gap;
  }

  /** How the outputs are compared, after {@link #step} has returned true. */
  public Comparison comparison() {
    return comparison;
  }

  /** Takes the next offsets if their clock has passed, and returns whether all are taken. */
  public boolean step(long nowMs) {
    if (ends.isEmpty()) {
      shape = outputs.shape(from);
    }
    boolean old = ends.size() == OLD_END;
    if (old && coveredFromMs == 0) {
      coveredFromMs = nowMs;
    }
    boolean removed = old && !outputs.runs(from);
    if (removed || !clock.getAsBoolean()) {
      progressedMs = clock.lag() < lag || clock.captured() > captured ? nowMs : progressedMs;
      lag = clock.lag();
      captured = clock.captured();
      if (!removed && !(old && hasTimedOut(nowMs))) {
        return false;
      }
      long completeMs = removed ? 0 : clock.completeUntilMs();
      gap = Optional.of(new Gap(Math.min(completeMs, coveredFromMs), coveredFromMs));
      if (removed || clock.obstacle() == Obstacle.BACKLOG) {
        // The old output may predate a migration that its source has captured.
        shape = shape.filter(it -> it.sinceMs() < completeMs);
      }
    }
    progressedMs = nowMs;
    lag = 0;
    captured = 0;
    Optional<Progress> next = old && gap.isEmpty() ? nextOldWait() : Optional.empty();
    if (next.isPresent()) {
      clock = next.get();
      return false;
    }
    ends.add(outputs.ends(awaited()));
    if (ends.size() < ENDS) {
      clock = outputs.clock(awaited());
      return false;
    }
    order = outputs.order();
    comparison = compareShapes();
    // An earlier generation also has changes from before the old one's first load.
    sendsAll = gap.isPresent() && (order == Order.LOG || order == Order.TIME) && to > from;
    boolean sinceLoad = sendsAll || (gap.isPresent() && comparison != Comparison.ROWS);
    newRecent = sinceLoad ? outputs.loadEnds(to) : ends.get(1);
    return true;
  }

  /**
   * Inputs that merge commits can skip opposite states of a row, so that neither output has a
   * recent change of it. Both outputs must therefore pass one commit between their two offsets.
   */
  private Optional<Progress> nextOldWait() {
    return switch (oldWait) {
      case INPUT -> {
        oldWait = OldWait.COMMON_CUT;
        yield outputs.commonCut();
      }
      case COMMON_CUT -> {
        oldWait = OldWait.INPUT_AFTER_CUT;
        yield Optional.of(outputs.clock(from));
      }
      case INPUT_AFTER_CUT -> Optional.empty();
    };
  }

  private boolean hasTimedOut(long nowMs) {
    Duration stalled = stalledFor(nowMs);
    if (stalled.compareTo(SOURCE_TIMEOUT) >= 0 && clock.obstacle() == Obstacle.STOPPED_SOURCE) {
      early = early.or(() -> Optional.of(compareShapes()));
      if (early.get() != Comparison.NONE) {
        return true;
      }
    }
    return stalled.compareTo(STALL_TIMEOUT) >= 0;
  }

  /** A migration during the handover can leave the outputs with different schemas. */
  private Comparison compareShapes() {
    Optional<List<?>> parts = shape.map(Shape::parts);
    boolean equal =
        parts.isPresent()
            && parts.equals(outputs.shape(to).map(Shape::parts))
            && parts.equals(outputs.shape(from).map(Shape::parts));
    return equal ? shape.get().comparison() : Comparison.NONE;
  }

  /** Adds the handover to a partition's cursor, after {@link #step} has returned true. */
  public Cursor plan(int partition, Cursor cursor, boolean replay, long nowMs) {
    List<Long> at = ends.stream().map(all -> all.get(partition)).toList();
    Alignment alignment =
        sendsAll
            ? new Alignment(0, newRecent.get(partition), order, comparison)
            : new Alignment(at.get(0), at.get(1), order, comparison);
    return cursor.handingOver(
        to, at.get(0), newRecent.get(partition), at.get(2), at.get(3), replay, alignment, nowMs);
  }
}
