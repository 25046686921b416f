package io.byssus.replayer.sleep;

import com.google.common.collect.Comparators;
import java.time.Duration;

/**
 * The durations that govern sleep.
 *
 * @param idle how long a generation must have had no input
 */
record SleepTimes(Duration idle) {
  /**
   * How long a replayer sleeps without knowing the timers of the others. It limits the delay of a
   * timer if the primary replayer is lost while the control plane is unavailable.
   */
  static final Duration MAX_PARTIAL_SLEEP = Duration.ofSeconds(20);

  /** Kafka expires the offsets of a group that has had no members for some days. */
  static final Duration MAX_SLEEP = Duration.ofHours(12);

  private static final Duration MAX_LEAD = Duration.ofSeconds(15);
  private static final Duration MAX_CHECK_INTERVAL = Duration.ofSeconds(5);

  /** How long before a timer a generation wakes, so that it runs by then. */
  Duration lead() {
    return Comparators.min(MAX_LEAD, idle.multipliedBy(3));
  }

  /** The pause between two checks of a generation that has input. */
  Duration checkInterval() {
    return Comparators.min(MAX_CHECK_INTERVAL, idle.dividedBy(2));
  }
}
