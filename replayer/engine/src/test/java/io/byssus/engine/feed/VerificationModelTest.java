package io.byssus.engine.feed;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class VerificationModelTest {
  private static final int ENOUGH_TO_FIND = 20_000;

  @Test
  @Tag("random")
  void nothingIsCalledDifferentWhileEverythingChanges() {
    int runs =
        RandomRuns.of("VerificationModelTest", 300, 300_000)
            .run(seed -> CaptureModel.run(seed, Set.of(), Optional.of(Set.of())));
    assertTrue(runs > 0);
  }

  @ParameterizedTest
  @EnumSource(VerificationRule.class)
  void noRuleCanBeLeftOut(VerificationRule rule) {
    OptionalLong found =
        LongStream.range(rule.knownSeed, rule.knownSeed + ENOUGH_TO_FIND)
            .filter(seed -> goesWrong(seed, rule))
            .findFirst();
    System.out.println("verification model: without " + rule + " wrong with seed=" + found);
    assertTrue(found.isPresent(), "nothing goes wrong where not: " + rule.text);
  }

  private static boolean goesWrong(long seed, VerificationRule rule) {
    try {
      CaptureModel.run(new Seed(seed), Set.of(), Optional.of(Set.of(rule)));
      return false;
    } catch (CaptureModel.Wrong e) {
      return true;
    }
  }
}
