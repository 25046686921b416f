package io.byssus.signals.state;

import io.byssus.signals.spec.SignalKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The state of a key in cluster format 2: one value with all its events, stored under the key
 * itself. See decision 0037 for how it is converted.
 */
final class LegacyRow {

  /** Events up to this time are refused, because that release dropped others that they need. */
  private long sealedMs = Long.MIN_VALUE;

  private long reachedMs;
  private long timerMs;
  private final List<KeptEvent> events = new ArrayList<>();

  static LegacyRow read(byte[] stored) {
    ByteBuffer in = ByteBuffer.wrap(stored);
    LegacyRow row = new LegacyRow();
    row.reachedMs = in.getLong();
    row.timerMs = in.getLong();
    row.sealedMs = in.getLong();
    while (in.hasRemaining()) {
      row.events.add(KeptEvent.read(in));
    }
    return row;
  }

  /**
   * Adds the row's events to a state, except those after {@code latestMs}, and outputs the
   * corrections to the results that were sent for the row.
   *
   * @param scratch a second copy of the state, which the caller discards
   */
  void convert(Rules rules, KeyState scratch, KeyState state, long latestMs, Step step) {
    Step sent = new Step(Integer.MAX_VALUE, step.timestampMs());
    restoreTimes(scratch);
    try {
      rules.replayRow(scratch, events, sent);
    } catch (IllegalArgumentException e) {
      // Only a result after the year 9999 cannot be computed, and those come last.
      step.report(state.key, events.get(events.size() - 1), e.getMessage());
    }
    while (!events.isEmpty() && events.get(events.size() - 1).timeMs() > latestMs) {
      KeptEvent event = events.remove(events.size() - 1);
      step.report(state.key, event, tooFarAhead(event));
    }
    // A full row was closed and sealed up to the times of its events, even future ones.
    reachedMs = reachedMs > latestMs ? step.timestampMs() : reachedMs;
    sealedMs = sealedMs > latestMs ? step.timestampMs() : sealedMs;
    restoreTimes(state);
    Step wanted = new Step(Integer.MAX_VALUE, step.timestampMs());
    rules.addRow(state, events, wanted);
    sent.results().values().removeIf(Objects::isNull);
    wanted.results().values().removeIf(Objects::isNull);
    step.replace(sent.results(), wanted.results());
    step.problems().addAll(wanted.problems());
    step.dueAt(wanted.dueMs());
  }

  static String tooFarAhead(KeptEvent event) {
    return "its time " + SignalKey.time(event.timeMs()) + " is too far in the future";
  }

  private void restoreTimes(KeyState state) {
    state.reachedMs = reachedMs;
    state.timerMs = timerMs;
    state.sealedMs = sealedMs;
  }
}
