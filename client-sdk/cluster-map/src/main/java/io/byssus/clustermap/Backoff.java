package io.byssus.clustermap;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Exponential back-off with jitter. The bound doubles with every attempt up to a maximum, and each
 * delay is between half of the bound and the bound: callers that failed together do not retry
 * together, and none spins. Not thread-safe.
 */
public final class Backoff {
  private static final RandomGenerator ANY_THREAD = () -> ThreadLocalRandom.current().nextLong();

  private final long firstNanos;
  private final long maxNanos;
  private final RandomGenerator random;
  private long boundNanos;

  /** A back-off whose bound grows from {@code first} to {@code max}. */
  public Backoff(Duration first, Duration max) {
    this(first, max, ANY_THREAD);
  }

  /** A back-off with the given source of jitter. Bounds above 292 years are capped. */
  public Backoff(Duration first, Duration max, RandomGenerator random) {
    this.maxNanos = TimeUnit.NANOSECONDS.convert(max);
    this.firstNanos = Math.min(maxNanos, TimeUnit.NANOSECONDS.convert(first));
    this.random = random;
    this.boundNanos = firstNanos;
  }

  /** A back-off whose delays equal the bound. */
  public static Backoff withoutJitter(Duration first, Duration max) {
    return new Backoff(first, max, () -> 0);
  }

  /** Returns the next delay in nanoseconds and doubles the bound. */
  public long nextNanos() {
    long bound = boundNanos;
    boundNanos = bound > maxNanos / 2 ? maxNanos : 2 * bound;
    return bound - random.nextLong(bound / 2 + 1);
  }

  /** Sleeps for the next delay. */
  public void sleep() throws InterruptedException {
    sleepAtMost(Long.MAX_VALUE);
  }

  /** Sleeps for the next delay, or for {@code remainingNanos} if that is shorter. */
  public void sleepAtMost(long remainingNanos) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(Math.min(nextNanos(), remainingNanos));
  }

  /** Returns to the first bound; call it after a success. */
  public void reset() {
    boundNanos = firstNanos;
  }
}
