package io.byssus.engine.feed;

/**
 * The rules by which a verification judges rows. Each can be left out, to see that it then calls
 * rows different that are not.
 */
enum VerificationRule {
  AWAIT_SOURCE("the mirror is read once the topic has what was committed before the table was", 0),
  AWAIT_SINK("the mirror is read once the sink has passed that", 0),
  UNCHANGED_ONLY("rows that changed meanwhile are not judged", 0),
  UNTIL_READ("changes count that came until the mirror was read", 5),
  NOT_ACROSS_SNAPSHOTS("no row is judged across the end of a snapshot", 7);

  final String text;

  /** The first run that goes wrong without the rule. */
  final long knownSeed;

  VerificationRule(String text, long knownSeed) {
    this.text = text;
    this.knownSeed = knownSeed;
  }
}
