package io.byssus.server;

import java.util.ArrayDeque;

/**
 * How long ago a replica held everything that stood in the log.
 *
 * <p>Kafka is asked now and then where the log ends. Once the replica has applied up to an answer,
 * it holds everything that had been acknowledged when the question was asked: that moment is when
 * it was last at the end. Until the first such moment of this process the one counts that was saved
 * with the replica's data. Thread-safe.
 */
final class LogEndTracker {
  private static final int MAX_ANSWERS = 64;

  private record Answer(long endOffset, long askedNanos) {}

  private final ArrayDeque<Answer> ahead = new ArrayDeque<>();
  private final long openedNanos;
  private volatile boolean whole;
  private volatile boolean seenAtEnd;
  private volatile long atEndNanos;
  private long lastEndOffset;
  private long nextOffset;

  /** What was applied at the previous answer, and so before the next question was asked. */
  private long appliedBeforeAsking;

  /**
   * A replica that was opened now.
   *
   * @param whole whether it was ever at the log's end
   * @param ageNanos how long before now; 0 where it never was
   */
  LogEndTracker(long nextOffset, long nowNanos, boolean whole, long ageNanos) {
    this.nextOffset = nextOffset;
    this.appliedBeforeAsking = nextOffset;
    this.openedNanos = nowNanos;
    this.whole = whole;
    this.atEndNanos = nowNanos - ageNanos;
  }

  /** The log ended at an offset when it was asked. */
  synchronized void logEnd(long endOffset, long askedNanos) {
    lastEndOffset = endOffset;
    // A log that ends before applied records has lost them, and may hold others in their place.
    if (ahead.size() < MAX_ANSWERS && endOffset >= appliedBeforeAsking) {
      ahead.addLast(new Answer(endOffset, askedNanos));
    }
    appliedBeforeAsking = nextOffset;
    settle();
  }

  /** Everything before an offset has been applied. */
  synchronized void applied(long offset) {
    nextOffset = offset;
    settle();
  }

  private void settle() {
    while (!ahead.isEmpty() && ahead.peekFirst().endOffset <= nextOffset) {
      atEndNanos = ahead.removeFirst().askedNanos;
      whole = true;
      seenAtEnd = true;
    }
  }

  /** Whether the replica ever held all of the log; else it is being built. */
  boolean isWhole() {
    return whole;
  }

  /** Whether it was at the log's end since it was opened. */
  boolean seenAtEnd() {
    return seenAtEnd;
  }

  /**
   * The moment up to which the replica is known to hold everything that was acknowledged; of one
   * that is being built, when it was opened.
   */
  long atEndNanos() {
    return atEndNanos;
  }

  /** For how long the replica has not known itself to be at the end, milliseconds. */
  synchronized long ageMillis(long nowNanos) {
    return Math.max(0, nowNanos - atEndNanos) / 1_000_000;
  }

  /** The same without the time before it was opened: how long it has failed to catch up. */
  synchronized long behindMillis(long nowNanos) {
    return Math.max(0, nowNanos - Math.max(atEndNanos, openedNanos)) / 1_000_000;
  }

  /** How many records it lacks, by the last answer. */
  synchronized long lagRecords() {
    return Math.max(0, lastEndOffset - nextOffset);
  }

  /** The log's end by the last answer. */
  synchronized long endOffset() {
    return Math.max(lastEndOffset, nextOffset);
  }
}
