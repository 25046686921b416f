package io.byssus.sinks.delivery;

/** The rules that {@link ReceiverModelTest} switches off, each with the first seed to try. */
enum ReceiverRule {
  NONE(0, ""),
  RETRY_REJECTED(3, "a valid change becomes a dead letter"),
  CHANCE(3, "a valid change becomes a dead letter"),
  REPEATS(953, "a valid change becomes a dead letter"),
  PROBE(9, "an invalid change blocks its key"),
  PROBE_STREAK(15, "a valid change becomes a dead letter"),
  READ_AHEAD(29, "an invalid key blocks its partition"),
  PAUSE(6, "a request ignores a pause"),
  GONE(25, "a request ignores a pause");

  final int seed;

  /** The invariant that fails without the rule. */
  final String violation;

  ReceiverRule(int seed, String violation) {
    this.seed = seed;
    this.violation = violation;
  }

  /** The limits without this rule. */
  BlameLimits limits() {
    BlameLimits all = BlameLimits.DEFAULT;
    return new BlameLimits(
        all.minStrikes(),
        this == CHANCE ? 1 : all.maxChance(),
        this == REPEATS ? 0 : all.maxRepeats(),
        this == PROBE_STREAK ? Integer.MAX_VALUE : all.maxStreak());
  }
}
