package io.byssus.simulation.snapshots;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.simulation.snapshots.ClaimRun.Property;
import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the design in {@code ops/decisions/0063-the-store-fences-clones.md}. */
class ClaimModelTest {
  private static final int MAX_SEARCHED_SEEDS = 4_000;

  @Test
  @Tag("random")
  void everyPropertyHoldsWithAllRules() {
    RandomRuns.of("ClaimModelTest", ClaimRun.Story.values().length, 20_000)
        .run(
            seed -> {
              ClaimRun run = new ClaimRun(seed, Set.of());
              assertEquals(Set.of(), run.run(), run.story.toString());
            });
  }

  @ParameterizedTest
  @CsvSource({
    "COMMIT_BEFORE_PUT, THE_REAL_CLUSTER_IS_NOT_FENCED",
    "ONE_OBJECT_PER_CLAIM, THE_REAL_CLUSTER_IS_NOT_FENCED",
    "NO_GAPS, ONE_COPY_HOLDS",
    "LIST_AFTER_PUT, ONE_COPY_HOLDS",
    "WAIT_FOR_RENEWAL, A_CLONE_NEVER_HOLDS",
    "CHECK_AFTER_LISTING, A_SUCCESSORS_OBJECTS_SURVIVE",
    "RECOVERY_TOLERATES_CLAIMS, THE_REAL_CLUSTER_IS_NOT_FENCED",
    "RECOVERY_WATCHES, A_CLONE_NEVER_HOLDS",
    "ONE_LATE_WRITE, THE_REAL_CLUSTER_IS_NOT_FENCED",
    "SKIP_SEQUENCES, THE_REAL_CLUSTER_IS_NOT_FENCED",
    "TAKE_OVER_WATCHES, A_CLONE_NEVER_HOLDS"
  })
  void switchingARuleOffViolatesAProperty(ClaimRule rule, Property property) {
    assertTrue(
        LongStream.range(0, MAX_SEARCHED_SEEDS)
            .anyMatch(seed -> new ClaimRun(new Seed(seed), Set.of(rule)).run().contains(property)));
  }
}
