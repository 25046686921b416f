package io.byssus.simulation.members;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("random")
final class MemberModelTest {
  private static final int MAX_SEARCHED_SEEDS = 5_000;

  @Test
  void changesKeepOneLeaderPerTermAndEveryCommittedEntry() {
    Map<String, Integer> events = new TreeMap<>();
    RandomRuns.of("GroupModel", 3, 3_000)
        .run(seed -> new GroupModel(seed.random(), Set.of(), events).run());
    System.out.println("group model: " + events);
    assertTrue(events.containsKey("elections"));
  }

  @Test
  void aRecoveryKeepsBackupsAndNamespaces() {
    RandomRuns.of("RecoveryModel", 3, 3_000)
        .run(seed -> new RecoveryModel(seed.random(), Set.of()).run());
  }

  @ParameterizedTest
  @EnumSource
  void switchingARuleOffViolatesAnInvariant(Rule rule) {
    for (long seed = rule.seed; seed < rule.seed + MAX_SEARCHED_SEEDS; seed++) {
      try {
        if (rule.ofGroup) {
          new GroupModel(new Seed(seed).random(), Set.of(rule), new TreeMap<>()).run();
        } else {
          new RecoveryModel(new Seed(seed).random(), Set.of(rule)).run();
        }
      } catch (AssertionError e) {
        if (e.getMessage().startsWith(rule.violation)) {
          if (seed != rule.seed) {
            System.out.println("member model: the seed of " + rule + " is now " + seed);
          }
          return;
        }
      }
    }
    fail("no run shows that " + rule.violation + " without " + rule);
  }
}
