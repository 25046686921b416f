package io.byssus.testkit;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/**
 * Where the randomness of a test comes from: a number that is printed, so that a failing run can be
 * had again with {@code -Dseed=number}.
 *
 * @param value the number
 */
public record Seed(long value) {
  /** The system property that replays a run. */
  public static final String PROPERTY = "seed";

  /** If this system property is true, each run of a test draws a new seed. */
  static final String NEW_PROPERTY = "test.new-seeds";

  private static final String ALGORITHM = "L64X128MixRandom";
  private static final ThreadLocal<AtomicBoolean> DRAWN = new InheritableThreadLocal<>();

  /**
   * Returns the seed of a test, and prints how to replay it. Unless {@code -Dseed} sets the seed,
   * it is new in the tiers {@code slow} and {@code faults}, and otherwise depends only on the name
   * of the test and on the commit. A commit that passed therefore meets no new seed in a clone.
   */
  public static Seed of(String test) {
    String given = System.getProperty(PROPERTY);
    var seed = new Seed(given == null ? draw(test) & 0xFFFF_FFFFL : Long.parseLong(given));
    System.out.println(test + ": replay with -D" + PROPERTY + "=" + seed.value);
    Optional.ofNullable(DRAWN.get()).ifPresent(drawn -> drawn.set(true));
    return seed;
  }

  private static long draw(String test) {
    return Boolean.getBoolean(NEW_PROPERTY)
        ? System.nanoTime()
        : new Seed(Commit.TREE.hashCode()).part(test.hashCode()).value;
  }

  /** Runs git only once, and only if a seed needs it. */
  private static final class Commit {
    /** Unlike the commit's own hash, this survives a new message. Empty outside a checkout. */
    static final String TREE = readTree();

    private static String readTree() {
      var git = new ProcessBuilder("git", "rev-parse", "--verify", "--quiet", "HEAD^{tree}");
      try (var output = git.redirectError(Redirect.DISCARD).start().getInputStream()) {
        return new String(output.readAllBytes(), US_ASCII).strip();
      } catch (IOException gitIsNotInstalled) {
        return "";
      }
    }
  }

  /**
   * Returns a flag that {@link #of} sets in this thread and in the threads that it starts later.
   */
  static AtomicBoolean trackDraws() {
    var drawn = new AtomicBoolean();
    DRAWN.set(drawn);
    return drawn;
  }

  /** A generator that yields the same numbers for the same seed. Not thread-safe. */
  public RandomGenerator random() {
    return RandomGeneratorFactory.of(ALGORITHM).create(value);
  }

  /**
   * The seed of one part of the test, such as one of several threads, independent of the others and
   * of the order in which they run.
   */
  public Seed part(int number) {
    // SplitMix64: mixed well enough that parts of parts do not meet either.
    long mixed = value + (number + 1) * 0x9E37_79B9_7F4A_7C15L;
    mixed = (mixed ^ (mixed >>> 30)) * 0xBF58_476D_1CE4_E5B9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94D0_49BB_1331_11EBL;
    return new Seed(mixed ^ (mixed >>> 31));
  }
}
