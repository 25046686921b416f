package io.byssus.sinks.delivery;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.byssus.testkit.RandomRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that {@link DeliveryQueue} distinguishes a receiver's faults from invalid changes. */
@Tag("random")
class ReceiverModelTest {
  private static final int MAX_SEARCH = 5_000;

  @Test
  void onlyInvalidChangesBecomeDeadLettersAndTheyBlockNoOthers() {
    RandomRuns.of("failing receiver", 60, 20_000)
        .run(seed -> new ReceiverModel(seed.value(), ReceiverRule.NONE).run());
  }

  /** If a change of the model moves a rule's first failure, the search finds it again. */
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void aRunFailsWithoutTheRule(ReceiverRule rule) {
    for (int seed = rule.seed; seed < rule.seed + MAX_SEARCH; seed++) {
      try {
        new ReceiverModel(seed, rule).run();
      } catch (AssertionError expected) {
        System.out.println("Without " + rule + ", seed " + seed + ": " + expected.getMessage());
        assertTrue(expected.getMessage().startsWith(rule.violation), expected.getMessage());
        return;
      }
    }
    fail("no run fails without " + rule);
  }
}
