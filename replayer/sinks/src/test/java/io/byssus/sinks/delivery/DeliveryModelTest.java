package io.byssus.sinks.delivery;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.byssus.testkit.RandomRuns;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the real classes of this package under a random scheduler. */
@Tag("random")
class DeliveryModelTest {
  private static final int MAX_SEARCH = 50_000;

  @Test
  void everyChangeIsNotifiedOnceAndInOrder() {
    RandomRuns.of("notifying webhook", 200, 50_000)
        .run(seed -> new NotifyingModel(seed.value(), DeliveryRule.NONE).run());
  }

  /** The seeds are fixed, because a small random sample would sometimes exceed the limit. */
  @Test
  void theDocumentedGapsExcuseAtMostOneKeyIn500() {
    int runs = 1_000;
    int keys = runs * ModelTable.KEYS;
    int excused =
        IntStream.range(0, runs)
            .map(seed -> new NotifyingModel(seed, DeliveryRule.NONE).run())
            .sum();
    System.out.println(excused + " of " + keys + " keys are excused");
    assertTrue(excused <= keys / 500, excused + " of " + keys + " keys");
  }

  @Test
  void everyRowGetsTheResponseToItsLastInput() {
    RandomRuns.of("storing webhook", 200, 50_000)
        .run(seed -> new StoringModel(seed.value(), DeliveryRule.NONE).run());
  }

  /**
   * In the first two runs, the old generation stops before a row returns to its first-load state.
   * In the third, a change arrives before the dead letter of the previous one is written. In the
   * others, a handover changes the type of a change that is then replayed.
   */
  @ParameterizedTest
  @ValueSource(longs = {123_569, 169_285_190, 2_509_109_828L, 7_137, 91_948})
  void rareSchedulesStayWithinTheDocumentedLimits(long seed) {
    assertDoesNotThrow(new NotifyingModel(seed, DeliveryRule.NONE)::run);
  }

  /** If a change of the model moves a rule's first failure, the search finds it again. */
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void aRunFailsWithoutTheRule(DeliveryRule rule) {
    for (int seed = rule.seed; seed < rule.seed + MAX_SEARCH; seed++) {
      try {
        if (rule.name().startsWith("STORE_")) {
          new StoringModel(seed, rule).run();
        } else {
          new NotifyingModel(seed, rule).run();
        }
      } catch (AssertionError expected) {
        System.out.println("Without " + rule + ", seed " + seed + ": " + expected.getMessage());
        return;
      }
    }
    fail("no run fails without " + rule);
  }
}
