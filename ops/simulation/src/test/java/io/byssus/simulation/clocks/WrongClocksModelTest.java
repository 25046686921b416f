package io.byssus.simulation.clocks;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class WrongClocksModelTest {
  private static final int ENOUGH_TO_FIND = 20_000;

  @Test
  @Tag("random")
  void whateverTheClocksDoAcknowledgedWritesTakeEffectOnceAndWritingGoesOn() {
    long[] steps = new long[1];
    RandomRuns.of("WrongClocksModelTest", 450, 100_000)
        .run(seed -> steps[0] += ModelWorld.run(seed, EnumSet.noneOf(Rule.class)));
    System.out.println("clock model: steps=" + steps[0]);
    assertTrue(steps[0] > 0);
  }

  @ParameterizedTest
  @EnumSource(Rule.class)
  void noRuleCanBeLeftOut(Rule rule) {
    Optional<String> fault =
        LongStream.range(rule.knownSeed(), rule.knownSeed() + ENOUGH_TO_FIND)
            .mapToObj(seed -> fault(seed, Set.of(rule)))
            .flatMap(Optional::stream)
            .findFirst();
    System.out.println("clock model: without " + rule + ": " + fault.orElse("nothing"));
    assertTrue(fault.isPresent(), rule + " is not needed");
  }

  private static Optional<String> fault(long seed, Set<Rule> without) {
    try {
      ModelWorld.run(new Seed(seed), without);
      return Optional.empty();
    } catch (AssertionError e) {
      return Optional.of(e.getMessage() + " with seed=" + seed);
    }
  }
}
