package io.byssus.changes.dynamodb;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ScanModelTest {
  private static final int MAX_RUNS_TO_FIND = 20_000;

  @Test
  @Tag("random")
  void theTopicEqualsTheTableAndNeverGoesBack() {
    int runs =
        RandomRuns.of("ScanModelTest", 1_500, 300_000).run(seed -> ScanModel.run(seed, Set.of()));
    assertTrue(runs > 0);
  }

  @ParameterizedTest
  @EnumSource
  void everyRuleIsNeeded(ScanModel.Rule rule) {
    for (int seed = 0; seed < MAX_RUNS_TO_FIND; seed++) {
      try {
        ScanModel.run(new Seed(seed), Set.of(rule));
      } catch (AssertionError violation) {
        System.out.printf("Without %s, seed %d: %s%n", rule, seed, violation.getMessage());
        return;
      }
    }
    throw new AssertionError("no run fails without " + rule);
  }
}
