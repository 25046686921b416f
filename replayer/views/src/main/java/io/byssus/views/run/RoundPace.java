package io.byssus.views.run;

import io.byssus.runtime.Await;
import java.util.concurrent.TimeUnit;

/**
 * Keeps rounds of work apart. However small, a round costs a barrier in each shard that it reads
 * and several requests to Kafka: without a pause, a trickle of changes would keep all processors
 * busy. The first round after a rest begins at once. Thread-safe.
 */
final class RoundPace {
  private static final long APART_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private volatile long next = System.nanoTime();

  /** Notes that a round begins. */
  void begin() {
    next = System.nanoTime() + APART_NANOS;
  }

  /** Waits until the next round is due, so that it collects more work. A full round skips this. */
  void await() {
    try {
      Await.pauseUntil(next);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
