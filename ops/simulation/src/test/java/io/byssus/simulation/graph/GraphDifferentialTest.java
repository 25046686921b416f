package io.byssus.simulation.graph;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Random graphs of up to four definitions have the results that DuckDB computes from their sources,
 * across rebuilds, rollbacks, re-snapshots, compaction and expiry.
 */
@Tag("random")
final class GraphDifferentialTest {
  private static final int MAX_SEEDS_FOR_A_FAULT = 200;

  @TempDir private Path folder;

  @Test
  void resultsEqualThoseOfSql() throws SQLException {
    Map<String, Long> counts = new TreeMap<>();
    try (Oracle oracle = new Oracle()) {
      RandomRuns.of("graphs against DuckDB", 3, 500)
          .run(
              seed -> {
                var random = new Random(seed.random().nextLong());
                var run = new GraphRun(random, Fault.NONE, folder, counts);
                try (run) {
                  run.play(oracle);
                } catch (SQLException | RuntimeException | AssertionError e) {
                  throw new AssertionError(e.getMessage() + "\n" + run.describe(), e);
                }
              });
    }
    counts.forEach((what, number) -> System.out.println("  " + what + ": " + number));
  }

  /** The search begins at a seed that detects the fault, and continues if the generator changes. */
  @ParameterizedTest
  @CsvSource({
    "NO_EXPIRING_COPY, 1",
    "NO_RETRACTION, 1",
    "LOST_SWEEP, 11",
    "OLD_INPUTS, 8",
    "KEPT_GENERATION_SKIPS, 2"
  })
  void aPlantedFaultIsDetected(Fault fault, int firstSeed) throws SQLException {
    boolean detected = false;
    try (Oracle oracle = new Oracle()) {
      for (int seed = firstSeed; !detected && seed < firstSeed + MAX_SEEDS_FOR_A_FAULT; seed++) {
        var random = new Random(new Seed(seed).random().nextLong());
        try (var run = new GraphRun(random, fault, folder, new TreeMap<>())) {
          run.play(oracle);
        } catch (GraphRun.Difference e) {
          System.out.println(fault + ", seed " + seed + ": " + e.getMessage());
          detected = true;
        }
      }
    }
    assertTrue(detected, fault + " was not detected");
  }
}
