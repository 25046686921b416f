package io.byssus.client.mergequeue;

import java.time.Instant;
import java.util.List;

/**
 * A change as a queue knows it.
 *
 * @param number its number within the queue
 * @param commit the commit that is to land, or has
 * @param title what it is about
 * @param author who wanted it to land
 * @param needs the change that it stands on; 0: none
 * @param priority how many steps ahead of its arrival it is
 * @param source where it comes from
 * @param enqueued when it was added
 * @param state where it stands
 * @param reason while it waits: what for; evicted, withdrawn or dropped: why; else empty
 * @param landedAs the commit on the branch that brought it; empty: it has never landed
 * @param checks while it waits: the state of each check; otherwise empty
 */
public record QueuedChange(
    long number,
    String commit,
    String title,
    String author,
    long needs,
    int priority,
    String source,
    Instant enqueued,
    ChangeState state,
    String reason,
    String landedAs,
    List<Check> checks) {
  /** Copies the list. */
  public QueuedChange {
    checks = List.copyOf(checks);
  }

  /**
   * One check of the change.
   *
   * @param name the check's name in the queue's definition
   * @param state its state on the change's current candidate
   */
  public record Check(String name, CheckState state) {}

  /** The state of a check. */
  public enum CheckState {
    /** It has not started, or was skipped because of a conflict or an earlier failure. */
    PENDING,
    /** A worker is running it, or is waiting for its result. */
    RUNNING,
    /** It has passed. */
    PASSED,
    /** It has failed. */
    FAILED
  }
}
