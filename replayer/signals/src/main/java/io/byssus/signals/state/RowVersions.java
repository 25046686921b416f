package io.byssus.signals.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.byssus.engine.streams.Keys;
import io.byssus.signals.state.Section.Entry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The versions of the rows that have had one join key. An entry's id is the row's primary key, and
 * its value is a version or {@link JoinRules#ENDED}. Of the rows that have the join key at a time,
 * the one that changed last is joined. {@link KeyState#counter} is 1 once there are several rows.
 */
final class RowVersions extends JoinedEvents {
  /** The most entries that one search reads; it cannot be interrupted. */
  private static final int MAX_SEARCHED = 5_000;

  private static final long SEVERAL_ROWS = 1;
  private static final byte[] ENDED = JoinRules.ENDED.getBytes(UTF_8);

  RowVersions(long unlimitedMs, Retention retention) {
    super(true, unlimitedMs, retention);
  }

  @Override
  long set(KeyState state, KeptEvent event, byte[] json) {
    Entry last = state.section(JoinRules.JOINED).floor(Keys.LAST);
    if (last != null && !row(last.key()).equals(row(event.position()))) {
      state.counter = SEVERAL_ROWS;
    }
    long endMs = super.set(state, event, json);
    // This version counts again once the newer rows have ended.
    return state.counter == SEVERAL_ROWS ? Step.NEVER : endMs;
  }

  @Override
  Entry latest(KeyState state, long timeMs, Step step) {
    Section joined = state.section(JoinRules.JOINED);
    Set<ByteString> ended = new HashSet<>();
    Entry entry = joined.floor(Keys.of(timeMs + 1));
    for (int searched = 0; entry != null; searched++) {
      if (!isEnd(entry) && !ended.contains(row(entry.key()))) {
        return entry;
      } else if (state.counter != SEVERAL_ROWS) {
        return null;
      } else if (searched == MAX_SEARCHED) {
        throw new IllegalArgumentException(
            ("the last %d changes with this join key are of rows that no longer have it; set 'by'"
                    + " to the table's primary key")
                .formatted(MAX_SEARCHED));
      }
      ended.add(row(entry.key()));
      step.spend(entry.value().length);
      entry = previous(joined, entry);
    }
    return null;
  }

  /** Before the horizon, only the last version of each row that has not ended is needed. */
  @Override
  void expire(KeyState state, long nowMs, Step step) {
    Section joined = state.section(JoinRules.JOINED);
    byte[] horizon = retention.appliesAt(nowMs) ? Keys.of(retention.horizon(nowMs)) : Keys.FIRST;
    Set<ByteString> rows = new HashSet<>();
    List<byte[]> ends = new ArrayList<>();
    Entry entry = joined.floor(horizon);
    while (entry != null && rows.size() < MAX_SEARCHED) {
      if (!rows.add(row(entry.key()))) {
        if (step.mustYield()) {
          break;
        }
        joined.delete(entry.key());
        step.spend(entry.value().length);
      } else if (isEnd(entry)) {
        ends.add(entry.key());
      }
      entry = previous(joined, entry);
    }
    if (entry == null) {
      // No earlier version of these rows is left.
      ends.forEach(joined::delete);
    }
    joined.tightenBounds();
    Entry next = joined.ceiling(horizon);
    if (next != null) {
      retention.schedule(next.timeMs(), step);
    }
  }

  private static Entry previous(Section joined, Entry entry) {
    // Without its last byte, which is the kind, a position follows all earlier ones.
    return joined.floor(Arrays.copyOf(entry.key(), entry.key().length - 1));
  }

  private static boolean isEnd(Entry entry) {
    return Arrays.equals(entry.value(), ENDED);
  }

  private static ByteString row(byte[] position) {
    return ByteString.copyFrom(position, Long.BYTES, position.length - Long.BYTES);
  }
}
