package io.byssus.signals.state;

import io.byssus.engine.streams.Encoder;
import io.byssus.engine.streams.Keys;
import io.byssus.signals.spec.IdOrder;
import io.byssus.signals.spec.SegmentSpec;
import io.byssus.signals.state.Section.Entry;
import io.byssus.signals.values.Failures;
import java.nio.ByteBuffer;
import java.util.Map;

/**
 * Makes a user a member while at least one of the user's rows matches. An event's id is its row's
 * key. The events of one row arrive in order, but those of different rows do not.
 *
 * <p>If no row matches and one cannot be evaluated, the membership is an error value. The intervals
 * and moves count such a row in its last known state, so that a failure is no entry and no exit.
 */
public final class WhileRules extends Rules {
  /** The kind of an event whose row cannot be evaluated. */
  public static final int FAILED = 2;

  /** The keys of the rows that match now. Lower sections belong to {@link SegmentRules}. */
  private static final int ROWS = 8;

  /** From a time to its {@link Count}. */
  private static final int COUNTS = 9;

  /** The {@link Backlog} of counts that follow a late event. */
  private static final int OUTDATED = 10;

  /** From the key of a row that cannot be evaluated to 1 if it matched before, and else to 0. */
  private static final int FAILED_ROWS = 11;

  private static final String UNKNOWN = Failures.ROW.toJson();

  private static final int NO_MOVE = -1;

  private final SegmentRules segment;
  private final boolean gated;

  /**
   * The number of matching rows from a time on.
   *
   * @param change how many more rows match than before that time
   * @param move the kind of the event that the segment has at that time, or {@link #NO_MOVE}
   */
  private record Count(long change, long rows, int move) {
    static Count read(byte[] bytes) {
      if (bytes == null) {
        return new Count(0, 0, NO_MOVE);
      }
      ByteBuffer in = ByteBuffer.wrap(bytes);
      return new Count(in.getLong(), in.getLong(), in.get());
    }

    byte[] toBytes() {
      return new Encoder().putLong(change).putLong(rows).putByte(move).toBytes();
    }
  }

  /**
   * The rules of a segment with {@code while}.
   *
   * @param gated whether the results are drafts until a commit is complete. A user then enters and
   *     leaves at once, instead of when the partition's time excludes earlier events
   */
  public WhileRules(SegmentSpec spec, boolean gated) {
    this.segment = new SegmentRules(spec, WhileRules::error);
    this.gated = gated;
  }

  private static String error(KeyState state) {
    return state.section(FAILED_ROWS).first() != null && state.section(ROWS).first() == null
        ? UNKNOWN
        : null;
  }

  @Override
  void add(KeyState state, KeptEvent event, Step step) {
    Section rows = state.section(ROWS);
    Section failed = state.section(FAILED_ROWS);
    byte[] row = IdOrder.key(event.id());
    byte[] failure = failed.get(row);
    boolean matched = failure == null ? rows.get(row) != null : failure[0] == 1;
    boolean matches = event.kind() == SegmentRules.ENTER;
    boolean fails = event.kind() == FAILED;
    if (failure == null && !fails && matches == matched) {
      return;
    }
    boolean hasFailures = fails || failed.first() != null;
    Map<Step.Row, Step.Result> sent = hasFailures ? segment.membership(state) : Map.of();
    set(rows, row, matches ? new byte[0] : null);
    set(failed, row, fails ? new byte[] {(byte) (matched ? 1 : 0)} : null);
    if (hasFailures) {
      step.replace(sent, segment.membership(state));
      // The head of a key without entries is deleted when its timer fires.
      step.continueLater();
    }
    if (!fails && matches != matched) {
      count(state, event, matches, step);
    }
  }

  private static void set(Section section, byte[] row, byte[] value) {
    if (value != null) {
      section.put(row, value);
    } else if (section.get(row) != null) {
      section.delete(row);
      section.tightenBounds();
    }
  }

  private void count(KeyState state, KeptEvent event, boolean matches, Step step) {
    if (gated) {
      state.reachedMs = Math.max(state.reachedMs, event.timeMs());
    }
    Section counts = state.section(COUNTS);
    byte[] time = Keys.of(event.timeMs());
    Count old = Count.read(counts.get(time));
    counts.put(
        time, new Count(old.change() + (matches ? 1 : -1), old.rows(), old.move()).toBytes());
    if (!gated && !matches) {
      // The user leaves with the latest of the exits, which may have arrived first.
      step.deferredMs = counts.floor(Keys.LAST).timeMs();
    }
    outdated(state, step).add(time, Keys.LAST, step);
  }

  private Backlog outdated(KeyState state, Step step) {
    return new Backlog(
        state.section(OUTDATED),
        state.section(COUNTS),
        entry -> {
          recount(state, entry, step);
          return true;
        });
  }

  private void recount(KeyState state, Entry entry, Step step) {
    Section counts = state.section(COUNTS);
    long timeMs = entry.timeMs();
    Entry previous = counts.floor(Keys.of(timeMs - 1));
    long before = previous == null ? 0 : Count.read(previous.value()).rows();
    Count old = Count.read(entry.value());
    long after = before + old.change();
    int move = NO_MOVE;
    if ((before > 0) != (after > 0)) {
      move = after > 0 ? SegmentRules.ENTER : SegmentRules.EXIT;
    }
    if (move != old.move() && move != NO_MOVE) {
      segment.add(state, new KeptEvent(timeMs, "", move, ""), step);
    }
    if (move != old.move() && old.move() != NO_MOVE) {
      segment.retract(state, new KeptEvent(timeMs, "", old.move(), ""), step);
    }
    counts.put(entry.key(), new Count(old.change(), after, move).toBytes());
    if (before == 0 && after == 0) {
      counts.delete(entry.key());
    }
  }

  @Override
  void advance(KeyState state, long nowMs, Step step) {
    Backlog outdated = outdated(state, step);
    outdated.resume(step);
    if (outdated.isPending()) {
      return;
    }
    segment.advance(state, nowMs, step);
    if (step.dueMs() != Step.AT_ONCE) {
      // No row matches just before the segment's oldest event, so the earlier changes add up to 0.
      state.section(COUNTS).deleteBefore(Keys.of(segment.oldestMs(state)), step);
    }
  }

  @Override
  void withdraw(KeyState state, long forgottenMs, Step step) {
    segment.withdraw(state, forgottenMs, step);
  }
}
