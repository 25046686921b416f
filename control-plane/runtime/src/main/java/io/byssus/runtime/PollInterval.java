package io.byssus.runtime;

import com.google.common.collect.Comparators;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * The interval for polling work that reports no event: a tenth of the time since the wait began,
 * within bounds. Polling then adds about a tenth to each stage of the work, and long work is polled
 * at the maximum interval. A doubling back-off would add up to the whole time. Thread-safe.
 */
public final class PollInterval {
  private static final Duration MIN = Duration.ofMillis(20);
  private static final int ELAPSED_PER_INTERVAL = 10;

  private final Duration max;
  private final LongSupplier nanos;
  private final long startNanos;

  /** Begins a wait now. */
  public PollInterval(Duration max) {
    this(max, System::nanoTime);
  }

  /** Begins a wait now, on the given monotonic clock. */
  public PollInterval(Duration max, LongSupplier nanos) {
    this.max = max;
    this.nanos = nanos;
    this.startNanos = nanos.getAsLong();
  }

  /** The pause before the next poll. */
  public Duration next() {
    return next(MIN);
  }

  /** Like {@link #next()}, with another minimum than 20 ms. */
  public Duration next(Duration min) {
    Duration share = Duration.ofNanos((nanos.getAsLong() - startNanos) / ELAPSED_PER_INTERVAL);
    return Comparators.min(max, Comparators.max(min, share));
  }
}
