package io.byssus.replayer.freshness;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.byssus.replayer.freshness.FreshnessModel.Rule;
import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import java.util.EnumSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("random")
final class FreshnessModelTest {
  private static final int STEPS = 3_000;

  @Test
  void noTimeIsTooLateAndIdleGenerationsAdvanceWithoutPasses() {
    RandomRuns.of("FreshnessModelTest", 30, 3_000)
        .run(
            seed -> {
              var model = new FreshnessModel(seed.random(), EnumSet.allOf(Rule.class));
              model.run(STEPS);
              model.settle();
            });
  }

  @Test
  void eachRuleIsNeeded() {
    for (Rule omitted : Rule.values()) {
      assertThrows(
          AssertionError.class,
          () -> {
            for (int seed = 0; seed < 500; seed++) {
              new FreshnessModel(new Seed(seed).random(), EnumSet.complementOf(EnumSet.of(omitted)))
                  .run(STEPS);
            }
          },
          omitted.name());
    }
  }
}
