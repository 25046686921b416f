package io.byssus.bench.cases;

import java.time.Duration;

/** Measures work of this thread, one step after the other, whole steps only. */
final class OneThread {
  private OneThread() {}

  /** One step. */
  interface Step {
    /** Returns how many of the case's unit it did. */
    long run() throws Exception;
  }

  /** Repeats a step for at least {@code length}, and at least once. */
  static double perSecond(Step step, Duration length) throws Exception {
    long begin = System.nanoTime();
    long done = 0;
    do {
      done += step.run();
    } while (System.nanoTime() - begin < length.toNanos());
    return done / ((System.nanoTime() - begin) / 1e9);
  }
}
