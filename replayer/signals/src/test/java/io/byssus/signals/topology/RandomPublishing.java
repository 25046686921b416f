package io.byssus.signals.topology;

import java.util.Random;

/** Draws the setting {@code publish} of a session or an aggregate, and its transactions' sizes. */
final class RandomPublishing {
  private RandomPublishing() {}

  /** The setting is off, on, or changes between any two steps. */
  static void draw(TopologyTrial trial, Random seeds) {
    var random = new Random(seeds.nextLong());
    double latest = new double[] {0, 1, 1, 0.9}[random.nextInt(4)];
    int records = 1 + random.nextInt(50);
    trial.publish(() -> random.nextDouble() < latest, () -> random.nextInt(records) == 0);
  }
}
