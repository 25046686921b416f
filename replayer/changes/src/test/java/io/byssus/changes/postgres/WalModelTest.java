package io.byssus.changes.postgres;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class WalModelTest {
  @Test
  @Tag("random")
  void theTopicShowsOnlyRealStatesInOrderAndEndsWithTheLast() {
    int runs =
        RandomRuns.of("WalModelTest", 2_000, 500_000).run(seed -> WalModel.run(seed, Set.of()));
    assertTrue(runs > 0);
  }

  @ParameterizedTest
  @EnumSource(WalModel.Rule.class)
  void noRuleCanBeLeftOut(WalModel.Rule rule) {
    assertThrows(
        AssertionError.class,
        () -> {
          for (long seed = 0; seed < 100_000; seed++) {
            WalModel.run(new Seed(seed), Set.of(rule));
          }
        });
  }
}
