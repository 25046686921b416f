package io.byssus.testkit;

import java.util.Locale;

/**
 * The runs of a randomised test, each with its own seed. A test does its usual number of runs in
 * its own tier, and all runs with {@code -Pfaults}. {@code -Druns=N} requests N runs, {@code
 * -Druns=all} all of them, and {@code -Dseed=N} replays one. The number does not depend on time, so
 * that a faster machine meets no other seeds.
 *
 * <p>A test that uses it carries the tag {@code random}, by which {@code -Pfaults} finds it.
 */
public final class RandomRuns {
  /** The system property with the number of runs: {@code usual}, {@code all} or N. */
  public static final String PROPERTY = "runs";

  private static final String USUAL = "usual";
  private static final String ALL = "all";

  private final String test;
  private final int runs;

  /** What a test does with one seed. */
  @FunctionalInterface
  public interface Run {
    void with(Seed seed) throws Exception;
  }

  RandomRuns(String test, int usual, int all, String asked) {
    if (usual < 1 || all < usual) {
      throw new IllegalArgumentException(test + " wants " + usual + " to " + all + " runs");
    }
    this.test = test;
    this.runs =
        switch (asked) {
          case USUAL -> isReplay() ? 1 : usual;
          case ALL -> isReplay() ? 1 : all;
          default -> number(asked);
        };
  }

  private static int number(String asked) {
    if (!asked.matches("[1-9]\\d{0,8}")) {
      throw new IllegalArgumentException(
          "-D%s=%s is neither a number from 1 on nor '%s' nor '%s'"
              .formatted(PROPERTY, asked, USUAL, ALL));
    }
    return Integer.parseInt(asked);
  }

  private static boolean isReplay() {
    return System.getProperty(Seed.PROPERTY) != null;
  }

  /**
   * The runs of a test.
   *
   * @param usual the number of runs in the test's own tier
   * @param all the number of runs with {@code -Pfaults}
   */
  public static RandomRuns of(String test, int usual, int all) {
    return new RandomRuns(test, usual, all, System.getProperty(PROPERTY, USUAL));
  }

  /**
   * Does the runs and prints their seeds. The first one that fails ends them; its error names its
   * seed.
   *
   * @return how many there were
   */
  public int run(Run run) {
    long first = Seed.of(test).value();
    int increment = isReplay() ? 0 : 1;
    long began = System.nanoTime();
    for (int done = 0; done < runs; done++) {
      Seed seed = new Seed(first + done * increment);
      try {
        run.with(seed);
      } catch (Exception | AssertionError e) {
        throw new AssertionError(
            "%s, run %d, replay with -D%s=%d: %s"
                .formatted(test, done + 1, Seed.PROPERTY, seed.value(), e.getMessage()),
            e);
      }
    }
    System.out.printf(
        Locale.ROOT,
        "%s: %d runs in %.1f s, seeds %d to %d%n",
        test,
        runs,
        (System.nanoTime() - began) / 1e9,
        first,
        first + (runs - 1) * increment);
    return runs;
  }
}
