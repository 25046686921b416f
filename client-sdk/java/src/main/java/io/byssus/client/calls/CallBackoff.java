package io.byssus.client.calls;

import io.byssus.clustermap.Backoff;
import java.util.random.RandomGenerator;

/**
 * The retry delays of one call: a {@link Backoff} with two exceptions. After an unreachable
 * dispatcher the call tries the next one at once, until it has tried all. A retry delay in the
 * response is a lower bound. Not thread-safe.
 */
public final class CallBackoff {
  private final Backoff backoff;
  private final int dispatchers;
  private final RandomGenerator random;
  private int unreached;

  CallBackoff(Backoff backoff, int dispatchers, RandomGenerator random) {
    this.backoff = backoff;
    this.dispatchers = dispatchers;
    this.random = random;
  }

  /** Nanoseconds to wait before the attempt after this failure. */
  public long next(CallFailure failure) {
    if (failure.ofThisDispatcher() && ++unreached < dispatchers) {
      return 0;
    }
    long delay = backoff.nextNanos();
    long requested = Durations.nanos(failure.retryDelay());
    // Calls that received the same delay must not all return at the same time.
    return delay >= requested ? delay : requested + random.nextLong(requested / 4 + 1);
  }
}
