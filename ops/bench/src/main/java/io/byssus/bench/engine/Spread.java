package io.byssus.bench.engine;

import java.util.List;

/**
 * Figures of several rounds.
 *
 * @param median the middle one; of an even number, the mean of the middle two
 * @param min the smallest
 * @param max the largest
 */
public record Spread(double median, double min, double max) {
  /** Returns the figure of a round, and fails if it is not positive. */
  public static double positive(double figure) {
    if (!(figure > 0)) {
      throw new IllegalStateException("a measurement must give a positive result, got " + figure);
    }
    return figure;
  }

  /**
   * The spread of figures.
   *
   * @param figures 1 or more
   */
  public static Spread of(List<Double> figures) {
    if (figures.isEmpty()) {
      throw new IllegalArgumentException("cannot compute the median of no values");
    }
    double[] sorted = figures.stream().mapToDouble(Double::doubleValue).sorted().toArray();
    int middle = sorted.length / 2;
    double median =
        sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
    return new Spread(median, sorted[0], sorted[sorted.length - 1]);
  }
}
