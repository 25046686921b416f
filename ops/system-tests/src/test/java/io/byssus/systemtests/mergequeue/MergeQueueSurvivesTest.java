package io.byssus.systemtests.mergequeue;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.cluster.NodeRole;
import io.byssus.cluster.ProcessesConfig;
import io.byssus.systemtests.FaultSuite;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.faults.Victim;
import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Whatever is killed while changes land: each ends as it should, the audit is clean, and the branch
 * builds at every commit. {@code -Dseed=N} replays changes and kills.
 */
@ExtendWith(FaultSuite.class)
final class MergeQueueSurvivesTest {
  private static final Duration START_LIMIT = Duration.ofMinutes(4);

  /** With what is killed while it lands: everything stands still for up to half a minute then. */
  private static final Duration CHANGE_LIMIT = Duration.ofSeconds(6);

  @Test
  @Tag("slow")
  void changesLandWhileProcessesAreKilled() throws Exception {
    run(
        config -> config.withNodes(1, 2, 1).withReplayers(2).withEmbeddedExcept(NodeRole.REPLAYER),
        16,
        1,
        Map.of(Victim.REPLAYER, 1, Victim.WORKER, 2),
        Seed.of("MergeQueueSurvivesTest"));
  }

  @Test
  @Tag("faults")
  void theLongRunFindsNothingEither() {
    Map<Victim, Integer> kills =
        Map.of(
            Victim.WORKER, 10,
            Victim.REPLAYER, 10,
            Victim.KAFKA, 4,
            Victim.DISPATCHER, 4,
            Victim.SERVER, 2,
            Victim.LEADER, 2);
    int changes = 200;
    RandomRuns.of("MergeQueueSurvivesTest", 1, 1)
        .run(
            seed -> {
              run(config -> config.withNodes(3, 2, 2).withReplayers(2), changes, 6, kills, seed);
              Map<String, Integer> faults = new TreeMap<>();
              kills.forEach((victim, times) -> faults.put("kill of " + victim, times));
              FaultSuite.ran(seed.value(), faults, changes, 0);
            });
  }

  private static void run(
      UnaryOperator<ProcessesConfig> shape,
      int changes,
      int pushes,
      Map<Victim, Integer> kills,
      Seed seed)
      throws Exception {
    TestCluster.with(
        "merge-queue",
        4,
        shape,
        cluster -> {
          Duration limit = START_LIMIT.plus(CHANGE_LIMIT.multipliedBy(changes));
          int commits = new MergeQueueRun(cluster, changes, pushes, kills, seed, limit).run();
          System.out.printf(
              "merge queue, seed %d: %d changes, %s killed, %d commits are as they should be%n",
              seed.value(), changes, kills, commits);
          assertTrue(commits > 0);
        });
  }
}
