package io.byssus.systemtests.counting;

/**
 * Numbers of changes for one consumer.
 *
 * @param received the changes that arrived at least once
 * @param repeated further arrivals of these
 * @param warned the missing changes for which a warning is accepted
 */
record Counts(int committed, int received, int repeated, int warned) {
  static final Counts NONE = new Counts(0, 0, 0, 0);

  int lost() {
    return committed - received - warned;
  }

  Counts plus(Counts other) {
    return new Counts(
        committed + other.committed,
        received + other.received,
        repeated + other.repeated,
        warned + other.warned);
  }
}
