package io.byssus.signals.state;

import com.google.protobuf.ByteString;
import io.byssus.engine.streams.Keys;
import io.byssus.engine.streams.Timers;
import io.byssus.engine.streams.Timers.Timer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Follows the work that a partition has at one moment and that is due by a time, until it is done.
 *
 * <p>The partition's first timer does not show that, because a steady flow of events keeps setting
 * timers that are due at once. So a cursor passes over the timers once, and the keys whose timers
 * are set again behind it are followed individually.
 */
final class DueWork {
  /** A {@link Backlog} or scrub has a current pass and at most one more that was requested. */
  private static final int PASSES = 2;

  private final Timers timers;
  private final long timeMs;

  /** The keys whose work continues, with the number of passes that each has ended since. */
  private final Map<ByteString, Integer> continued = new HashMap<>();

  /** Null once it has passed all timers. */
  private Timer cursor;

  private int scrubs;

  DueWork(Timers timers, long timeMs) {
    this.timers = timers;
    this.timeMs = timeMs;
    this.cursor = timers.firstMs() <= timeMs ? new Timer(timers.firstMs(), Keys.FIRST) : null;
  }

  long timeMs() {
    return timeMs;
  }

  /**
   * Records a step of a key.
   *
   * @param fromMs when the key's timer was due before the step
   * @param toMs when it is due now
   */
  void stepped(byte[] key, long fromMs, long toMs, Step step) {
    ByteString id = ByteString.copyFrom(key);
    if (toMs > timeMs) {
      continued.remove(id);
    } else if (continued.containsKey(id) || isAhead(key, fromMs)) {
      // A key that is corrected faster than it can follow is never idle.
      continued.merge(id, toMs == Step.AT_ONCE ? step.endedPasses : 0, Integer::sum);
    }
  }

  /** Records the end of a pass that scrubs all keys. */
  void scrubbed() {
    scrubs++;
  }

  boolean isDone(boolean scrubbing) {
    while (cursor != null) {
      List<Timer> due = timers.dueFrom(cursor, timeMs);
      cursor = null;
      for (Timer timer : due) {
        if (!continued.containsKey(ByteString.copyFrom(timer.key()))) {
          cursor = timer;
          return false;
        }
        cursor = new Timer(timer.dueMs(), Keys.after(timer.key()));
      }
    }
    return (!scrubbing || scrubs >= PASSES)
        && continued.values().stream().allMatch(passes -> passes >= PASSES);
  }

  private boolean isAhead(byte[] key, long dueMs) {
    return cursor != null
        && dueMs <= timeMs
        && (dueMs == cursor.dueMs() ? !Keys.less(key, cursor.key()) : dueMs > cursor.dueMs());
  }
}
