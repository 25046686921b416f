package io.byssus.tables.cuts;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.testkit.RandomRuns;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs {@link CutQueue} in a simulated graph. Omitting any {@link CutRule} must break it. */
final class CutModelTest {
  private static void run(long seed, Set<CutRule> omitted) {
    new ModelSiblings().run(seed, !omitted.contains(CutRule.ROUNDEST));
    new ModelGraph(seed, omitted).run();
  }

  @Test
  @Tag("random")
  void resultsShowWholeCommitsAndAnIdleGraphIsSilent() {
    int runs = RandomRuns.of("CutModelTest", 20, 5_000).run(seed -> run(seed.value(), Set.of()));
    assertTrue(runs > 0);
  }

  @ParameterizedTest
  @EnumSource
  void everyRuleIsNeeded(CutRule rule) {
    assertThrows(
        AssertionError.class,
        () -> LongStream.range(0, 200).forEach(seed -> run(seed, Set.of(rule))));
  }
}
