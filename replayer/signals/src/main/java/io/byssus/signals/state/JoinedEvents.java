package io.byssus.signals.state;

import io.byssus.engine.streams.Keys;
import io.byssus.signals.state.Section.Entry;

/** Stores, finds and expires the events that a join has read from its joined source. */
class JoinedEvents {
  final Retention retention;
  private final boolean latest;
  private final long withinMs;

  JoinedEvents(boolean latest, long withinMs, Retention retention) {
    this.latest = latest;
    this.withinMs = withinMs;
    this.retention = retention;
  }

  /**
   * Stores an event, or deletes it if {@code json} is null.
   *
   * @return the time before which the results that depend on it lie
   */
  long set(KeyState state, KeptEvent event, byte[] json) {
    Section joined = state.section(JoinRules.JOINED);
    byte[] position = event.position();
    long endMs = event.timeMs() + withinMs + 1;
    Entry next = latest ? joined.ceiling(Keys.after(position)) : null;
    if (json == null) {
      joined.delete(position);
    } else {
      joined.put(position, json);
    }
    return next == null ? endMs : Math.min(endMs, next.timeMs());
  }

  /**
   * The entry that {@code latest} joins at a time, or null.
   *
   * @throws IllegalArgumentException if it cannot be determined
   */
  Entry latest(KeyState state, long timeMs, Step step) {
    Entry found = state.section(JoinRules.JOINED).floor(Keys.of(timeMs + 1));
    return found == null || found.timeMs() < timeMs - withinMs ? null : found;
  }

  /** Deletes the entries that no unexpired event needs, and sets the timer for the next. */
  void expire(KeyState state, long nowMs, Step step) {
    Section joined = state.section(JoinRules.JOINED);
    if (retention.appliesAt(nowMs)) {
      long horizonMs = retention.horizon(nowMs);
      Entry current = latest ? joined.floor(Keys.of(horizonMs)) : null;
      if (current != null) {
        joined.deleteBefore(current.key(), step);
      }
      joined.deleteBefore(Keys.of(horizonMs - withinMs), step);
    }
    Entry oldest = joined.first();
    if (oldest != null) {
      retention.schedule(oldest.timeMs() + withinMs, step);
      Entry successor = latest ? joined.ceiling(Keys.after(oldest.key())) : null;
      if (successor != null) {
        retention.schedule(successor.timeMs(), step);
      }
    }
  }
}
