package io.byssus.changes.source;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class CopyModelTest {
  @Test
  @Tag("random")
  void snapshotsInChunksLoseNoRowAndNoRowGoesBack() {
    int runs =
        RandomRuns.of("CopyModelTest", 200, 50_000).run(seed -> CopyModel.run(seed, Set.of()));
    assertTrue(runs > 0);
  }

  @ParameterizedTest
  @EnumSource(CopyRule.class)
  void noRuleCanBeLeftOut(CopyRule rule) {
    assertThrows(
        AssertionError.class,
        () -> LongStream.range(0, 5_000).forEach(s -> CopyModel.run(new Seed(s), Set.of(rule))));
  }
}
