package io.byssus.signals.state;

import io.byssus.signals.spec.SessionSpec;
import java.util.List;

/**
 * Computes the results of one kind of definition incrementally. Once all pending work is done, the
 * results depend only on the set of events and on the time, not on the order of arrival.
 */
public abstract class Rules {
  Rules() {}

  /** The rules of sessions or windows. */
  public static Rules of(SessionSpec spec) {
    return spec.windows().isPresent() ? new WindowRules(spec) : new SessionRules(spec);
  }

  /**
   * Adds an event, or replaces an earlier copy of it.
   *
   * @throws IllegalArgumentException if the event is refused; the step is then discarded
   */
  abstract void add(KeyState state, KeptEvent event, Step step);

  /** Like {@link #add}, but nothing remains of an earlier copy of the event. */
  void correct(KeyState state, KeptEvent event, Step step) {
    add(state, event, step);
  }

  /** Removes an event if the state has it, as if it had never been added. */
  void retract(KeyState state, KeptEvent event, Step step) {
    throw new UnsupportedOperationException(getClass().getSimpleName() + " cannot retract events");
  }

  /** Applies a claim; only {@link ClaimRules} can. */
  void claim(KeyState state, Claim claim, Step step) {
    throw new UnsupportedOperationException(getClass().getSimpleName() + " cannot apply claims");
  }

  /**
   * Does what is due at a time, continues pending work, and reports when it is due again.
   *
   * @param nowMs not before {@link KeyState#reachedMs}; {@link Long#MIN_VALUE} if it is unknown
   */
  abstract void advance(KeyState state, long nowMs, Step step);

  /** Whether each key is a user. If not, a user's events may be in the state of any key. */
  boolean isKeyedByUser() {
    return true;
  }

  /**
   * Deletes those results of a forgotten user whose keys a later event can write again. {@code
   * ResultEraser} deletes the others; it runs outside the topology and would race with such events.
   */
  void withdraw(KeyState state, long forgottenMs, Step step) {}

  /** Deletes the events of forgotten users, if keys are not users. */
  void scrub(KeyState state, Step step) {}

  /** Adds the events of a {@link LegacyRow}. */
  void addRow(KeyState state, List<KeptEvent> events, Step step) {
    events.forEach(event -> add(state, event, step));
  }

  /** Outputs the results that were sent for a {@link LegacyRow}. The state is then discarded. */
  void replayRow(KeyState state, List<KeptEvent> events, Step step) {
    addRow(state, events, step);
  }
}
