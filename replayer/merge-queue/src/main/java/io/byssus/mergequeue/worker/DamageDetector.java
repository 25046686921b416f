package io.byssus.mergequeue.worker;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * Verifies a worker's copy of the repository after git has failed. Most failures are network
 * errors, and verifying a large copy is slow, so it gets at most a twentieth of the time.
 */
final class DamageDetector {
  private static final int PERIOD_FACTOR = 20;

  private final Git copy;
  private final LongSupplier nanoTime;
  private final AtomicBoolean failed = new AtomicBoolean();
  private long nextNanos;

  DamageDetector(Git copy, LongSupplier nanoTime) {
    this.copy = copy;
    this.nanoTime = nanoTime;
    this.nextNanos = nanoTime.getAsLong();
  }

  /** Records a failed git command, from any thread. */
  void recordFailure() {
    failed.set(true);
  }

  /** Verifies the copy if that is due, and returns whether it is damaged. For one thread only. */
  boolean detect() throws GitException, InterruptedException {
    long begin = nanoTime.getAsLong();
    if (begin - nextNanos < 0 || !failed.getAndSet(false)) {
      return false;
    }
    try {
      return copy.isDamaged();
    } finally {
      nextNanos = begin + PERIOD_FACTOR * (nanoTime.getAsLong() - begin);
    }
  }
}
