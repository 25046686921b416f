package io.byssus.sinks.delivery;

import io.byssus.clustermap.Backoff;
import io.byssus.sinks.delivery.Lane.Row;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Decides when a failed request is repeated, and when it becomes a dead letter. An outage of the
 * receiver causes no dead letters: a key is given up only while other keys succeed, and its time
 * starts again when the receiver recovers.
 */
final class RetryPlanner {
  private static final Duration FIRST_DELAY = Duration.ofMillis(500);
  private static final Duration MAX_DELAY = Duration.ofMinutes(1);
  private static final long GIVE_UP_MS = Duration.ofHours(1).toMillis();

  /** Applies if the failing keys stop the other keys of their partition. */
  private static final long GIVE_UP_WHEN_FULL_MS = Duration.ofMinutes(1).toMillis();

  /** Failures without any success for this long are an outage. */
  private static final long MIN_OUTAGE_MS = Duration.ofSeconds(10).toMillis();

  private static final long PROBE_INTERVAL_MS = Duration.ofMinutes(1).toMillis();

  /** More failing keys count as an outage, because a receiver may answer probes from a cache. */
  private static final int MAX_PROBED_KEYS = 100;

  private final RandomGenerator random;

  /** The pauses of all keys after responses with status 429. */
  private final Backoff throttle;

  /** When the last successful request began; the minimum if another key has failed since. */
  private long healthyMs = Long.MIN_VALUE;

  /** When the first key began to fail after the last success; the maximum if none has. */
  private long downSinceMs = Long.MAX_VALUE;

  /** When the first successful request after the last outage began. */
  private long recoveredMs = Long.MIN_VALUE;

  private long pausedUntilMs = Long.MIN_VALUE;
  private long probedMs = Long.MIN_VALUE;

  RetryPlanner(RandomGenerator random) {
    this.random = random;
    this.throttle = new Backoff(FIRST_DELAY, MAX_DELAY, random);
  }

  /** No request may begin before this time. */
  long pausedUntilMs() {
    return pausedUntilMs;
  }

  void succeeded(Row row, long startMs) {
    row.backoff = null;
    throttle.reset();
    healthyMs = Math.max(healthyMs, startMs);
    if (startMs >= downSinceMs) {
      recoveredMs = startMs - downSinceMs >= MIN_OUTAGE_MS ? startMs : recoveredMs;
      downSinceMs = Long.MAX_VALUE;
    }
  }

  /** Whether a probe has to show if the receiver fails only for this row, or for all. */
  boolean needsProbe(Row failing, int failingKeys, long nowMs) {
    long sinceMs = Math.max(failing.failingSinceMs, Math.max(healthyMs, probedMs));
    return failingKeys <= MAX_PROBED_KEYS && nowMs - sinceMs >= PROBE_INTERVAL_MS;
  }

  void probeStarted(long nowMs) {
    probedMs = nowMs;
  }

  void probeEnded(Task probe, Outcome outcome, long nowMs) {
    if (outcome instanceof Outcome.Accepted) {
      succeeded(probe.item.row, probe.startMs);
      return;
    }
    unhealthy(nowMs);
    if (outcome instanceof Outcome.Failed failure && failure.throttled()) {
      pause(failure, nowMs);
    }
  }

  /** Sets the row's {@link Row#retryMs}; returns false if its request is given up instead. */
  boolean retries(Row row, Outcome.Failed failure, long nowMs) {
    row.failure = failure.reason();
    if (row.backoff == null) {
      row.backoff = new Backoff(FIRST_DELAY, MAX_DELAY, random);
      row.failingSinceMs = nowMs;
      unhealthy(nowMs);
    } else if (row.failingSinceMs < recoveredMs) {
      row.backoff.reset();
      row.failingSinceMs = nowMs;
    }
    long delayMs = TimeUnit.NANOSECONDS.toMillis(row.backoff.nextNanos());
    row.retryMs = nowMs + Math.max(delayMs, Math.min(failure.retryAfterMs(), GIVE_UP_MS));
    if (failure.throttled()) {
      pause(failure, nowMs);
      return true;
    }
    long limitMs = row.lane.isFull() ? GIVE_UP_WHEN_FULL_MS : GIVE_UP_MS;
    return healthyMs <= row.failingSinceMs || nowMs - row.failingSinceMs < limitMs;
  }

  private void unhealthy(long nowMs) {
    healthyMs = Long.MIN_VALUE;
    downSinceMs = Math.min(downSinceMs, nowMs);
  }

  private void pause(Outcome.Failed failure, long nowMs) {
    // The requests that were in flight together lengthen the pause only once.
    if (nowMs >= pausedUntilMs) {
      pausedUntilMs = nowMs + TimeUnit.NANOSECONDS.toMillis(throttle.nextNanos());
    }
    pausedUntilMs = Math.max(pausedUntilMs, nowMs + Math.min(failure.retryAfterMs(), GIVE_UP_MS));
  }
}
