package io.byssus.signals.epochs;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.byssus.testkit.RandomRuns;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("random")
final class EpochModelTest {
  @Test
  void resultsAndMarksShowWholeCommitsWhileOwnersAreReplaced() {
    RandomRuns.of("epochs of aggregates", 30, 2_000)
        .run(seed -> new EpochModel(new Random(seed.random().nextLong()), Set.of()).run());
  }

  static Stream<Enum<?>> rules() {
    return Stream.concat(Stream.of(EpochOwner.Rule.values()), Stream.of(EpochModel.Outer.values()));
  }

  @ParameterizedTest
  @MethodSource("rules")
  void eachRuleIsNeeded(Enum<?> rule) {
    assertThrows(
        AssertionError.class,
        () -> {
          for (int seed = 0; seed < 500; seed++) {
            new EpochModel(new Random(seed), Set.of(rule)).run();
          }
        });
  }
}
