package io.byssus.signals.state;

import io.byssus.signals.spec.EventSpec;
import java.time.Duration;

/**
 * When state can be deleted because the results that depend on it have expired.
 *
 * @param keepMs the definition's {@code keepFor}; {@link Step#NEVER} if it has none
 */
record Retention(long keepMs) {
  private static final long MAX_DELAY_MS = Duration.ofHours(1).toMillis();
  private static final int BATCHES_PER_PERIOD = 8;

  static Retention of(EventSpec spec) {
    return new Retention(spec.age().map(Duration::toMillis).orElse(Step.NEVER));
  }

  /** Whether state can be deleted at all at this time. */
  boolean appliesAt(long nowMs) {
    return keepMs != Step.NEVER && nowMs != Long.MIN_VALUE;
  }

  /** Results that are anchored before the returned time have expired. */
  long horizon(long nowMs) {
    return nowMs - keepMs;
  }

  /** Sets the timer for state that is needed until {@code keepFor} after a time. */
  void schedule(long anchorMs, Step step) {
    if (keepMs != Step.NEVER) {
      // Rounded up, so that a busy key expires its entries in batches.
      long batchMs = Math.max(1, Math.min(MAX_DELAY_MS, keepMs / BATCHES_PER_PERIOD));
      step.dueAt((Math.floorDiv(anchorMs + keepMs, batchMs) + 1) * batchMs);
    }
  }
}
