package io.byssus.client.definitions;

import java.util.List;
import java.util.Optional;

/**
 * The results that a definition would serve if it were applied.
 *
 * @param warnings what may surprise, or make a result incomplete: a sentence each
 */
public record Trial(String kind, String name, List<Result> results, List<String> warnings) {
  /** Copies the lists. */
  public Trial {
    results = List.copyOf(results);
    warnings = List.copyOf(warnings);
  }

  /**
   * The result for a key.
   *
   * @param json a JSON object; empty if {@code omitted} is present
   * @param bytes the size of the result; 0 if there is none
   * @param omitted why there is no result, or why it is not returned
   * @param failures the expressions that failed, each with its reason
   */
  public record Result(
      String partitionKey,
      String sortKey,
      Optional<String> json,
      long bytes,
      Optional<String> omitted,
      List<String> failures) {
    /** Copies the list. */
    public Result {
      failures = List.copyOf(failures);
    }
  }
}
