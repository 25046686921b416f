package io.byssus.simulation.snapshots;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import io.byssus.simulation.snapshots.Invariant.Violation;
import io.byssus.simulation.snapshots.Scenario.Damage;
import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class SnapshotModelTest {
  private static final int MAX_SEARCHED_SEEDS = 2_000;
  private static final int RUNS_FOR_COVERAGE = 1_000;

  /** No run is known that fails without one of these rules. */
  private static final Set<Rule> WITHOUT_COUNTEREXAMPLE =
      Set.of(Rule.NAME_THE_OBJECT, Rule.SWITCH_PINS_SOURCE, Rule.TAIL_NEEDS_LAST_RECORD);

  /** A run that violates an invariant if one rule is switched off. */
  record Counterexample(Rule rule, long seed, Invariant violated) {}

  static List<Counterexample> counterexamples() {
    return """
    UNIQUE_KEYS                     0  SNAPSHOTS_ARE_COMPLETE
    REUSE_BY_CONTENT               35  REPLICAS_ARE_CORRECT
    REUSE_FROM_NEWEST              48  SNAPSHOTS_ARE_COMPLETE
    NEXT_SEQUENCE                   8  SNAPSHOTS_ARE_COMPLETE
    LEADER_VERIFIES                24  SNAPSHOTS_ARE_COMPLETE
    AUDIT                        8281  MISSING_OBJECTS_ARE_REPLACED
    SCRUB                         356  STORE_REACHES_LOG
    INHERIT_SCRUB_TIME            356  STORE_REACHES_LOG
    STAGING                         1  REPLICAS_CONVERGE
    CHECKSUMS                      27  REPLICAS_ARE_CORRECT
    ONLY_BEHIND                     3  DIVERGED_REPLICAS_ARE_KEPT
    ORIGIN_BEFORE_REPLAY            6  REPLICAS_ARE_CORRECT
    FLUSH_BEFORE_READY            106  DISKS_REACH_LOG
    SPARE_OPEN_SEQUENCE             0  SNAPSHOTS_ARE_COMPLETE
    NEWEST_MANIFEST                 0  SNAPSHOTS_ARE_COMPLETE
    KEEP_STORED_BACKUP              3  A_BACKUP_IS_RESTORABLE
    FLOOR_COMPLETE                  1  FLOOR_HAS_SNAPSHOT
    FLOOR_IN_LOG                   23  STORE_REACHES_LOG
    REPLICAS_HOLD                   5  DOWNLOADS_ARE_NOT_OVERTAKEN
    BUILDS_HOLD                    19  DOWNLOADS_ARE_NOT_OVERTAKEN
    HOLD_BY_SEQUENCE               95  DOWNLOADS_ARE_NOT_OVERTAKEN
    DEAD_RELEASE                    3  LOG_IS_BOUNDED
    DROP_BY_SEQUENCE                4  LIST_IS_BOUNDED
    COMMIT_FIRST                    8  RESTORES_ARE_NOT_OVERTAKEN
    LAST_RECORD                  3608  REPLICAS_ARE_CORRECT
    SEAL                           28  ACKNOWLEDGED_WRITES_SURVIVE
    WAIT_FOR_LIVE_SERVERS          19  ORIGIN_IS_FURTHEST
    SKIP_BUILDS                  2471  REPLICAS_CONVERGE
    BUILDS_ARE_CANDIDATES          34  ORIGIN_IS_FURTHEST
    SNAPSHOT_IS_CANDIDATE          69  ORIGIN_IS_FURTHEST
    ORIGIN_IS_OFFSET_ZERO          68  OPERATOR_CHOOSES_HISTORY
    COMPARE_EPOCHS                423  OPERATOR_CHOOSES_HISTORY
    HALTED_IS_DIVERGED           1593  OPERATOR_CHOOSES_HISTORY
    ASK_OPERATOR                   13  OPERATOR_CHOOSES_HISTORY
    ONE_LOST_TAIL                  43  OPERATOR_CHOOSES_HISTORY
    SET_ASIDE                      83  REPLICAS_CONVERGE
    SKIP_DIVERGED_SNAPSHOTS        58  REPLICAS_CONVERGE
    RECORD_ONLY_THE_CHOICE       1259  ORIGIN_IS_FURTHEST
    NEW_TOPIC                       9  STORE_REACHES_LOG
    ADOPT_EQUAL                     2  REPLICAS_ARE_CORRECT
    RESTORES_HOLD                   0  RESTORES_ARE_NOT_OVERTAKEN
    HOLDS_AT_APPLY                  8  RESTORES_ARE_NOT_OVERTAKEN
    PIN_IS_FIXED                   15  RESTORES_ARE_NOT_OVERTAKEN
    MONOTONIC_STAMPS                6  HISTORY_IS_RESTORABLE
    ONLY_FIRST_LOG_STARTS_EMPTY     8  RESTORES_ARE_CORRECT
    RESTORE_COMPARES_EPOCH         63  RESTORES_ARE_CORRECT
    RESTORE_PINS_BACKUP            18  RESTORES_ARE_NOT_OVERTAKEN
    SWITCH_ENDS_RESTORES            3  RESTORES_ARE_NOT_OVERTAKEN
    NEW_CLUSTER_ID                  0  SOURCE_IS_UNTOUCHED
    COPY_CHECKS_HASHES            166  DRILL_RESTORES_OR_FAILS
    CHECK_BEFORE_PUT              166  DRILL_RESTORES_OR_FAILS
    ABOVE_ALL_BACKUPS             104  INCARNATIONS_RISE
    NO_TAIL_OF_REPLACED_LOG        75  REPLAY_YIELDS_THE_LOG
    NO_TAIL_FOR_EARLIER_SNAPSHOT  200  REPLAY_YIELDS_THE_LOG
    TAIL_COMPARES_EPOCH            63  REPLAY_YIELDS_THE_LOG
    TAIL_HAS_OWN_FOLDER          1500  SNAPSHOTS_ARE_COMPLETE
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
    Map<Milestone, Integer> counts = new EnumMap<>(Milestone.class);
    int runs =
        RandomRuns.of("SnapshotModelTest", Damage.values().length, 3_000)
            .run(
                seed -> {
                  ModelRun run = new ModelRun(seed, Set.of());
                  run.run()
                      .ifPresent(cause -> fail(cause.getMessage() + "\n" + run.trace(), cause));
                  run.milestones().forEach(milestone -> counts.merge(milestone, 1, Integer::sum));
                });
    System.out.println("snapshot model: " + counts);
    if (runs >= RUNS_FOR_COVERAGE) {
      assertEquals(EnumSet.allOf(Milestone.class), counts.keySet());
    }
  }

  /**
   * A change of the model changes what a seed does. The test then searches later seeds with the
   * same damage, and prints the seed to put into the table.
   */
  @ParameterizedTest
  @MethodSource("counterexamples")
  void switchingARuleOffViolatesAnInvariant(Counterexample known) {
    for (int i = 0; i < MAX_SEARCHED_SEEDS; i++) {
      long seed = known.seed() + (long) i * Damage.values().length;
      Optional<Violation> violation = new ModelRun(new Seed(seed), Set.of(known.rule())).run();
      if (violation.isPresent() && violation.get().invariant == known.violated()) {
        if (i > 0) {
          System.out.println("snapshot model: the seed of " + known.rule() + " is now " + seed);
        }
        return;
      }
    }
    fail("no run violates " + known.violated() + " without " + known.rule());
  }

  @Test
  void everyRuleHasACounterexampleOrIsListedAsHavingNone() {
    Set<Rule> rest = EnumSet.allOf(Rule.class);
    counterexamples().forEach(known -> rest.remove(known.rule()));

    assertEquals(WITHOUT_COUNTEREXAMPLE, rest);
  }
}
