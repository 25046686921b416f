package io.byssus.simulation.loads;

import static org.junit.jupiter.api.Assertions.fail;

import io.byssus.runtime.DataDirectory;
import io.byssus.storage.NodeStorage;
import io.byssus.storage.StorageConfig;
import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoadModelTest {
  private static final int MAX_SEARCHED_SEEDS = 300;

  @TempDir Path directory;
  private final Map<String, Integer> counts = new TreeMap<>();

  @Test
  @Tag("random")
  void everyInvariantHoldsWithAllRules() {
    RandomRuns.of("LoadModelTest", 1, 200).run(seed -> run(seed, Set.of()));
    System.out.println("load model: " + counts);
  }

  /** If a change of the model changes what a seed does, the test prints a later seed to list. */
  @ParameterizedTest
  @Tag("slow")
  @CsvSource({
    "NAME_BY_HASH, 0, VALID_LOADS_SUCCEED",
    "LISTED_ONLY, 3, RECORDS_ARE_CORRECT",
    "ONE_MANIFEST, 1, ONE_LIST",
    "FIRST_RECORD, 1, RECORDS_ARE_CORRECT",
    "FROM_LOG, 1, RECORDS_ARE_CORRECT",
    "LIST_ORDER, 1, RECORDS_ARE_CORRECT",
    "CHECKSUM, 1, RECORDS_ARE_CORRECT",
    "VALIDATE, 4, INVALID_LOADS_FAIL",
    "BUILT_FIRST, 1, SERVING_REPLICAS_DO_NOT_WAIT",
    "SYNC_BUILD, 1, SERVING_REPLICAS_DO_NOT_WAIT",
    "LOG_DISCARDS, 5, SERVING_REPLICAS_DO_NOT_WAIT",
    "ATOMIC_INGEST, 0, RECORDS_ARE_CORRECT",
    "RAISE_BOUNDS, 6, RECORDS_ARE_CORRECT",
    "WAIT_AT_MARK, 0, RECORDS_ARE_CORRECT",
    "SNAPSHOT_INSTEAD, 18, EVERYTHING_ENDS",
    "FLOOR_FIRST, 0, NEEDED_PARTS_STAY",
    "DROP_FIRST, 5, NEEDED_PARTS_STAY",
    "SPARE_UNKNOWN, 0, VALID_LOADS_SUCCEED",
    "RESTORE_FORGETS, 0, BACKUPS_NEED_NO_PARTS"
  })
  void switchingARuleOffViolatesAnInvariant(Rule rule, long known, Invariant violated)
      throws IOException {
    for (long seed = known; seed < known + MAX_SEARCHED_SEEDS; seed++) {
      try {
        run(new Seed(seed), Set.of(rule));
      } catch (Invariant.Violation e) {
        if (e.invariant == violated) {
          System.out.println("load model: " + rule + " fails with seed " + seed);
          return;
        }
      }
    }
    fail("no run violates " + violated + " without " + rule);
  }

  private void run(Seed seed, Set<Rule> off) throws IOException {
    Path home = Files.createTempDirectory(directory, "run");
    try (NodeStorage node = NodeStorage.withoutRemoval(StorageConfig.DEFAULT);
        World world = new World(seed, off, home, node, counts)) {
      world.run();
    } finally {
      DataDirectory.deleteTree(home);
    }
  }
}
