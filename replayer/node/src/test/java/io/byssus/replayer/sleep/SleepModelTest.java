package io.byssus.replayer.sleep;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.replayer.sleep.SleepModel.Rule;
import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import java.util.EnumSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("random")
final class SleepModelTest {
  private static final int SECONDS = 2_000;

  @Test
  void noWakeUpIsLostAndNoTimerIsLate() {
    var sleeps = new AtomicInteger();
    int runs =
        RandomRuns.of("SleepModelTest", 30, 5_000)
            .run(
                seed ->
                    sleeps.addAndGet(
                        new SleepModel(seed.random(), EnumSet.allOf(Rule.class)).run(SECONDS)));
    assertTrue(runs < 10 || sleeps.get() > 10 * runs, "sleeps: " + sleeps);
  }

  @Test
  void eachRuleIsNeeded() {
    for (Rule omitted : Rule.values()) {
      assertThrows(
          AssertionError.class,
          () -> {
            for (int seed = 0; seed < 2_000; seed++) {
              new SleepModel(new Seed(seed).random(), EnumSet.complementOf(EnumSet.of(omitted)))
                  .run(SECONDS);
            }
          },
          omitted.name());
    }
  }
}
