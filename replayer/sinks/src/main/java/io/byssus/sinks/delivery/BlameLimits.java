package io.byssus.sinks.delivery;

/**
 * The evidence that a {@link RetryPlanner} needs before it blames a change for its failures.
 *
 * @param minStrikes the minimum number of failures that were each followed by a success
 * @param maxChance the maximum probability that an unreliable receiver caused all strikes
 * @param maxRepeats the maximum number of immediate attempts after a strike
 * @param maxStreak probes count only while at most this many changes have failed in a row
 */
record BlameLimits(int minStrikes, double maxChance, int maxRepeats, int maxStreak) {
  static final BlameLimits DEFAULT = new BlameLimits(5, 1e-9, 2, 3);
}
