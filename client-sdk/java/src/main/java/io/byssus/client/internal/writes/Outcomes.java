package io.byssus.client.internal.writes;

import java.util.List;

/** Delivers the outcomes of ended writes to their callers. */
@FunctionalInterface
interface Outcomes {
  /** Takes over the list. Usually runs on an event loop, and must not block or run user code. */
  void deliver(List<OpenWrite> ended);

  /** Records that a write succeeded at this time. For the loop's thread. */
  default void acknowledged(long firstSentAt, long now) {}

  /** Records that a write ran out of time at this time. For the loop's thread. */
  default void timedOut(long now) {}

  /**
   * Records that a write was refused for lack of disk space. For the loop's thread.
   *
   * @return whether this postpones deadlines
   */
  default boolean diskFull(String message, long now) {
    return false;
  }

  /** How far a deadline may still be postponed after the log was late. */
  default long graceNanos() {
    return 0;
  }

  /** Returns the deadline of a write that is still queuing. For the loop's thread. */
  default long postpone(long deadline) {
    return deadline;
  }
}
