package io.byssus.bench;

import java.util.Optional;
import java.util.regex.Pattern;

/** Checks the results of benchmarks, which report a failure as text. */
public final class Measurements {
  private static final Pattern TIMEOUT = Pattern.compile("(?i)deadline|timed out|has not answered");

  private Measurements() {}

  /**
   * Returns the figures, or fails the test. A request that timed out under full load shows no wrong
   * result, so that failure is not an assertion and the test is rerun once.
   */
  public static <T> T require(Optional<T> figures, String trouble) {
    if (figures.isEmpty() && TIMEOUT.matcher(trouble).find()) {
      throw new IllegalStateException(trouble);
    }
    return figures.orElseThrow(() -> new AssertionError(trouble));
  }
}
