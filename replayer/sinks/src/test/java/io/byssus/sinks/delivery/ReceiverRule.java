package io.byssus.sinks.delivery;

/** The rules that {@link ReceiverModelTest} switches off, each with the first seed to try. */
enum ReceiverRule {
  NONE(0),
  RETRY_REJECTED(0),
  CHANCE(0),
  REPEATS(0),
  PROBE(0),
  PROBE_STREAK(0),
  READ_AHEAD(0),
  PAUSE(0),
  GONE(0);

  final int seed;

  ReceiverRule(int seed) {
    this.seed = seed;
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
