package io.byssus.mergequeue.state;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Random schedules of changes, dying workers, late reports, flaky checks and pushes by hand.
 * Nothing lands unchecked or twice, nobody innocent is evicted, and everybody's turn comes. {@code
 * -Dseed=N} replays a schedule.
 */
final class QueueStateMachineTest {
  /** Without any one rule, one of so many schedules goes wrong. */
  private static final int SCHEDULES = 6_000;

  @Test
  @Tag("random")
  void everyScheduleEndsWell() {
    RandomRuns.of("QueueStateMachineTest", 200, 10_000)
        .run(seed -> Schedules.run(seed.random(), Set.of(), Set.of()));
  }

  @ParameterizedTest
  @EnumSource
  void withoutARuleOfTheQueueSomeScheduleGoesWrong(Rule rule) {
    assertTrue(goesWrong(EnumSet.of(rule), Set.of()), rule::name);
  }

  @ParameterizedTest
  @EnumSource
  void withoutARuleOfTheWorkersSomeScheduleGoesWrong(WorkerRule rule) {
    assertTrue(goesWrong(Set.of(), EnumSet.of(rule)), rule::name);
  }

  private static boolean goesWrong(Set<Rule> off, Set<WorkerRule> workersOff) {
    for (int seed = 1; seed <= SCHEDULES; seed++) {
      try {
        Schedules.run(new Seed(seed).random(), off, workersOff);
      } catch (AssertionError expected) {
        System.out.printf(
            "without %s%s: %s, in schedule %d%n", off, workersOff, expected.getMessage(), seed);
        return true;
      }
    }
    return false;
  }
}
