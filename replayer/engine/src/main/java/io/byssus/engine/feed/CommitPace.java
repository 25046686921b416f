package io.byssus.engine.feed;

import java.util.concurrent.TimeUnit;

/**
 * Schedules a consumer's offset commits. Callers wait for these offsets, so the first commit after
 * an idle period is immediate. Commits become rarer if Kafka is slow or refuses them. Not
 * thread-safe.
 */
final class CommitPace {
  private static final long MIN_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long MAX_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final int INTERVAL_PER_LATENCY = 10;

  /** A poll reports a commit's result only when it returns. */
  private static final int IN_FLIGHT_POLL_MILLIS = 10;

  private boolean inFlight;
  private long startedAt;
  private long dueAt;

  CommitPace(long nowNanos) {
    dueAt = nowNanos;
  }

  boolean isDue(long nowNanos) {
    return !inFlight && nowNanos - dueAt >= 0;
  }

  void started(long nowNanos) {
    inFlight = true;
    startedAt = nowNanos;
  }

  void ended(long nowNanos, boolean succeeded) {
    inFlight = false;
    long interval = succeeded ? INTERVAL_PER_LATENCY * (nowNanos - startedAt) : MAX_INTERVAL_NANOS;
    dueAt = startedAt + Math.max(MIN_INTERVAL_NANOS, Math.min(MAX_INTERVAL_NANOS, interval));
  }

  /** How long a consumer with uncommitted offsets may wait in a poll. */
  long pollMillis(long nowNanos) {
    return inFlight
        ? Math.max(IN_FLIGHT_POLL_MILLIS, TimeUnit.NANOSECONDS.toMillis(nowNanos - startedAt))
        : Math.max(0, TimeUnit.NANOSECONDS.toMillis(dueAt - nowNanos)) + 1;
  }
}
