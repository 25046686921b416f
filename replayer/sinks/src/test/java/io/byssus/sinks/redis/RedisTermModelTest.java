package io.byssus.sinks.redis;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.byssus.sinks.redis.RedisTermModel.Rule;
import io.byssus.testkit.RandomRuns;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RedisTermModelTest {
  private static final int ENOUGH_TO_FIND = 5_000;

  @Test
  @Tag("random")
  void redisEndsWithTheRowsOfTheServingGeneration() {
    RandomRuns.of("RedisTermModelTest", 850, 100_000)
        .run(seed -> new RedisTermModel(new Random(seed.random().nextLong()), Set.of()).run());
  }

  @ParameterizedTest
  @EnumSource
  void noRuleCanBeLeftOut(Rule rule) {
    Random random = new Random(1);
    AssertionError wrong =
        assertThrows(
            AssertionError.class,
            () -> {
              for (int run = 0; run < ENOUGH_TO_FIND; run++) {
                new RedisTermModel(random, Set.of(rule)).run();
              }
            });
    System.out.println("Redis term model: without " + rule + ": " + wrong.getMessage());
  }
}
