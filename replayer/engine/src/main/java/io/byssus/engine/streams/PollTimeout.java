package io.byssus.engine.streams;

import java.time.Duration;

/**
 * Shortens the polls of a Kafka Streams thread while it has uncommitted input. The thread commits
 * only between polls, so the last records of a burst would otherwise wait for a whole empty poll.
 * Input from another definition always arrives in bursts. Not thread-safe.
 */
final class PollTimeout {
  static final Duration SHORT = Duration.ofMillis(15);

  private boolean recent;
  private long commitDueNanos;

  /** Notes that a poll has returned records. */
  void received(long nowNanos) {
    recent = true;
    commitDueNanos = nowNanos + StreamsSettings.COMMIT_INTERVAL.toNanos();
  }

  /** The timeout of a poll that Kafka Streams requests. */
  Duration of(Duration requested, long nowNanos) {
    // A thread that is closing or has lost its tasks would spin until its rebalance ends.
    if (requested.isZero()) {
      return SHORT;
    }
    recent &= nowNanos - commitDueNanos <= 0;
    return recent && requested.compareTo(SHORT) > 0 ? SHORT : requested;
  }
}
