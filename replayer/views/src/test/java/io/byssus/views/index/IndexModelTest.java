package io.byssus.views.index;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import io.byssus.views.index.IndexModel.Rule;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class IndexModelTest {
  private static final int MAX_SEEDS = 10_000;

  @Test
  @Tag("random")
  void pagesMatchAndNoEntryIsLeftBehindDespiteKillsAndZombies() {
    int runs =
        RandomRuns.of("IndexModelTest", 300, MAX_SEEDS)
            .run(seed -> new IndexModel(seed, Set.of()).run());
    assertTrue(runs > 0);
  }

  @ParameterizedTest
  @EnumSource(Rule.class)
  void everyRuleIsNeeded(Rule rule) {
    OptionalLong found =
        LongStream.range(rule.knownSeed, rule.knownSeed + MAX_SEEDS)
            .filter(seed -> fails(seed, Set.of(rule)))
            .findFirst();
    System.out.println("index model: without " + rule + " wrong with seed=" + found);
    assertTrue(found.isPresent() && !fails(found.getAsLong(), Set.of()), rule.name());
  }

  private static boolean fails(long seed, Set<Rule> off) {
    try {
      new IndexModel(new Seed(seed), off).run();
      return false;
    } catch (IndexModel.Wrong e) {
      return true;
    }
  }
}
