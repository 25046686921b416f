package io.byssus.sinks.opensearch;

import io.byssus.clustermap.Backoff;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Pauses all requests of a sink after the search cluster has asked it to slow down. Thread-safe.
 */
final class SearchThrottle {
  private static final Duration MAX_RETRY_AFTER = Duration.ofHours(1);

  private final Backoff pauses = new Backoff(Duration.ofMillis(500), Duration.ofSeconds(15));
  private long resumeAtNanos = System.nanoTime();
  private String cause = "";

  /**
   * Begins or extends a pause.
   *
   * @param retryAfterMs the pause that the server has requested; 0 if none
   */
  synchronized void slowDown(long retryAfterMs, String why) {
    long now = System.nanoTime();
    // The requests that were in flight together lengthen the pause only once.
    long remaining = resumeAtNanos - now > 0 ? resumeAtNanos - now : pauses.nextNanos();
    long requested =
        TimeUnit.MILLISECONDS.toNanos(Math.min(retryAfterMs, MAX_RETRY_AFTER.toMillis()));
    resumeAtNanos = now + Math.max(remaining, requested);
    cause = why;
  }

  /** Records a bulk request that was not throttled. */
  synchronized void succeeded() {
    if (pause().isEmpty()) {
      pauses.reset();
    }
  }

  /** Describes the current pause; empty if requests may be sent. */
  synchronized Optional<String> pause() {
    long remaining = resumeAtNanos - System.nanoTime();
    return remaining <= 0
        ? Optional.empty()
        : Optional.of(
            "the sink was asked to slow down, and sends no request for %d s: %s"
                .formatted(TimeUnit.NANOSECONDS.toSeconds(remaining) + 1, cause));
  }
}
