package io.byssus.mergequeue.github;

import io.byssus.clustermap.Backoff;
import java.net.http.HttpHeaders;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.Optional;

/**
 * GitHub's rate limits for one token: the pause that a response demands of all requests, and the
 * documented limits on writes. Not thread-safe.
 */
final class RateLimits {
  private static final int MAX_WRITES_PER_HOUR = 500;
  private static final Duration HOUR = Duration.ofHours(1);

  private final InstantSource clock;
  private final Duration writeInterval;
  private final Backoff unspecifiedPause = Backoff.withoutJitter(Duration.ofMinutes(1), HOUR);
  private final Deque<Instant> writes = new ArrayDeque<>();
  private Instant pausedUntil = Instant.EPOCH;

  RateLimits(InstantSource clock, Duration writeInterval) {
    this.clock = clock;
    this.writeInterval = writeInterval;
  }

  /** The time until no limit forbids a request; zero if none does. */
  Duration pause(boolean write) {
    Duration pause = until(pausedUntil);
    if (write && pause.isZero() && writes.size() == MAX_WRITES_PER_HOUR) {
      return until(writes.getFirst().plus(HOUR));
    }
    return pause;
  }

  /** The time that remains of the interval after the last write. */
  Duration untilNextWrite() {
    return writes.isEmpty() ? Duration.ZERO : until(writes.getLast().plus(writeInterval));
  }

  void recordWrite() {
    if (writes.size() == MAX_WRITES_PER_HOUR) {
      writes.removeFirst();
    }
    writes.addLast(clock.instant());
  }

  /** Records a response, and returns whether a rate limit refused the request. */
  boolean recordResponse(int status, HttpHeaders headers, String message) {
    Optional<Long> retryAfter = number(headers, "Retry-After");
    Optional<Long> reset =
        number(headers, "X-RateLimit-Remaining")
            .filter(remaining -> remaining == 0)
            .flatMap(remaining -> number(headers, "X-RateLimit-Reset"));
    boolean announced = retryAfter.isPresent() || reset.isPresent();
    boolean refused =
        status == 429
            || (status == 403
                && (announced || message.toLowerCase(Locale.ROOT).contains("rate limit")));
    if (retryAfter.isPresent()) {
      pausedUntil = clock.instant().plusSeconds(retryAfter.get());
    } else if (reset.isPresent()) {
      pausedUntil = Instant.ofEpochSecond(reset.get());
    }
    if (refused && until(pausedUntil).isZero()) {
      pausedUntil = clock.instant().plusNanos(unspecifiedPause.nextNanos());
    } else if (status / 100 == 2) {
      unspecifiedPause.reset();
    }
    return refused;
  }

  private static Optional<Long> number(HttpHeaders headers, String name) {
    return headers.firstValue(name).filter(text -> text.matches("\\d{1,11}")).map(Long::valueOf);
  }

  private Duration until(Instant time) {
    Duration left = Duration.between(clock.instant(), time);
    return left.isNegative() ? Duration.ZERO : left;
  }
}
