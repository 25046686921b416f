package io.byssus.bench;

import io.byssus.bench.engine.Rounds;
import io.byssus.bench.stage.Extent;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The settings of a run of cases or growth curves.
 *
 * @param main the main class of {@code byssus}: it is given {@code ROLE --config FILE
 *     --exit-with-stdin}. It must be on the class path of this JVM
 * @param temporary the directory for temporary files
 * @param names the selected cases or curves; if empty, the default selection
 * @param endpoint a dispatcher of a running cluster, as host:port; if empty, the run starts its own
 *     cluster. Only for cases
 * @param rounds the number and length of the rounds
 * @param records the number of records: at least 1,000
 * @param extent the size of the long cases. Only for cases
 */
public record BenchConfig(
    String main,
    Path temporary,
    List<String> names,
    Optional<String> endpoint,
    Rounds rounds,
    int records,
    Extent extent) {
  /** One million. */
  public static final int USUAL_RECORDS = 1_000_000;

  private static final int MIN_RECORDS = 1_000;

  /** Checks the number of records. */
  public BenchConfig {
    if (records < MIN_RECORDS) {
      throw new IllegalArgumentException(
          "at least " + MIN_RECORDS + " records are required, got " + records);
    }
    names = List.copyOf(names);
  }
}
