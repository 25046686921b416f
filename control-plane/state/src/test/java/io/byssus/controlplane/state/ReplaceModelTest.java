package io.byssus.controlplane.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.byssus.controlplane.state.ReplaceScenario.Invariant;
import io.byssus.controlplane.state.ReplaceScenario.Violation;
import io.byssus.controlplane.state.ReplaceWorld.Rule;
import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The model of the name swap in a bulk replace; see {@link Rule} and {@link Invariant}. */
class ReplaceModelTest {
  private static final int MAX_SEARCHED_SEEDS = 2_000;

  /** A run that violates an invariant if one rule is switched off. */
  record Counterexample(Rule rule, long seed, Invariant violated) {}

  static List<Counterexample> counterexamples() {
    return """
    PIN_THE_ID            0  READS_USE_ONE_TABLE
    REPLICAS_REFUSE       0  READS_ARE_COMPLETE
    MARK_AFTER_SEAL       2  READS_ARE_COMPLETE
    WAIT_FOR_REPLICAS     1  THE_NAMED_TABLE_IS_COMPLETE
    WAIT_FOR_DISPATCHERS  0  A_RETURNED_COMMIT_IS_VISIBLE
    EXPECTED_ID           0  NO_LOAD_OVERTAKES_A_SWITCH
    END_OTHER_LOADS       1  NO_LOAD_OVERTAKES_A_SWITCH
    SAME_INCARNATION      2  THE_NAMED_TABLE_IS_COMPLETE
    REVERT_IN_BACKUP      4  RESTORES_ARE_COMPLETE
    HOLD_FOR_BACKUP     175  RESTORES_ARE_COMPLETE
    EXPIRE                0  NOTHING_IS_LEFT_BEHIND
    """
        .lines()
        .map(line -> line.split(" +"))
        .map(
            row ->
                new Counterexample(
                    Rule.valueOf(row[0]), Long.parseLong(row[1]), Invariant.valueOf(row[2])))
        .toList();
  }

  @Test
  @Tag("random")
  void everyInvariantHoldsWithAllRules() {
    long[] totals = new long[3];
    RandomRuns.of("ReplaceModelTest", 5, 1_000)
        .run(
            seed -> {
              ReplaceScenario scenario = new ReplaceScenario(seed, Set.of());
              scenario.run();
              totals[0] += scenario.switches;
              totals[1] += scenario.reads;
              totals[2] += scenario.restores;
            });

    System.out.println("replace model: switches, reads, restores: " + Arrays.toString(totals));
    assertTrue(Arrays.stream(totals).allMatch(total -> total > 0));
  }

  /** A change of the model changes what a seed does; the test then prints the next seed. */
  @ParameterizedTest
  @MethodSource("counterexamples")
  void switchingARuleOffViolatesAnInvariant(Counterexample known) {
    for (long seed = known.seed(); seed < known.seed() + MAX_SEARCHED_SEEDS; seed++) {
      try {
        new ReplaceScenario(new Seed(seed), Set.of(known.rule())).run();
      } catch (Violation violation) {
        if (violation.invariant == known.violated()) {
          if (seed != known.seed()) {
            System.out.println("replace model: the seed of " + known.rule() + " is now " + seed);
          }
          return;
        }
      }
    }
    fail("no run violates " + known.violated() + " without " + known.rule());
  }

  @Test
  void everyRuleHasACounterexample() {
    assertEquals(
        List.of(Rule.values()), counterexamples().stream().map(Counterexample::rule).toList());
  }
}
