package io.byssus.systemtests.views;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.cluster.JvmShape;
import io.byssus.cluster.NodeRole;
import io.byssus.cluster.ProcessesConfig;
import io.byssus.systemtests.FaultSuite;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.faults.Victim;
import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Every document equals MariaDB's own answer, whatever is killed while rows change. {@code
 * -Dseed=N} replays changes and kills.
 */
@ExtendWith(FaultSuite.class)
final class ViewsSurviveTest {
  private static final ViewsRun.Size SHORT =
      new ViewsRun.Size(500, 200, 1_000, List.of(Map.of(), Map.of(Victim.REPLAYER, 1)));

  @Test
  @Tag("slow")
  void documentsAreRightAfterAReplayerWasKilled() throws Exception {
    run(
        config -> config.withNodes(1, 1, 1).withReplayers(2).withEmbeddedExcept(NodeRole.REPLAYER),
        SHORT,
        Seed.of("ViewsSurviveTest"));
  }

  @Test
  @Tag("faults")
  void theSameRunFailsWhereTheStoreLosesWrites() throws Exception {
    Seed seed = Seed.of("ViewsSurviveTest");
    TestCluster.with(
        "planted-views",
        8,
        config ->
            config
                .withNodes(1, 1, 1)
                .withReplayers(1)
                .withProperty(NodeRole.SERVER, "byssus.test.skip-every", "20"),
        cluster -> {
          AssertionError found =
              assertThrows(AssertionError.class, new ViewsRun(cluster, SHORT, seed)::run);
          assertTrue(found.getMessage().contains("differs from MariaDB's answer"), found::toString);
        });
  }

  @Test
  @Tag("faults")
  void theLongRunFindsNothingEither() {
    Map<Victim, Integer> each =
        Map.of(
            Victim.REPLAYER,
            4,
            Victim.DATABASE,
            1,
            Victim.KAFKA,
            2,
            Victim.SERVER,
            2,
            Victim.DISPATCHER,
            1,
            Victim.LEADER,
            1);
    List<Map<Victim, Integer>> kills = List.of(each, each, each);
    RandomRuns.of("ViewsSurviveTest", 1, 1)
        .run(
            seed -> {
              ViewsRun.Report report =
                  run(
                      config -> withProductionJvms(config.withNodes(1, 2, 1).withReplayers(3)),
                      new ViewsRun.Size(20_000, 800, 100_000, kills),
                      seed);
              assertTrue(report.changes() >= 100_000);
              Map<String, Integer> faults = new TreeMap<>();
              kills.forEach(
                  phase ->
                      phase.forEach(
                          (victim, times) ->
                              faults.merge("kill of " + victim, times, Integer::sum)));
              FaultSuite.ran(seed.value(), faults, report.changes(), 0);
            });
  }

  /** The tests' usual JVM flags and heaps are meant for processes that live for a minute. */
  private static ProcessesConfig withProductionJvms(ProcessesConfig config) {
    return config
        .withJvm(NodeRole.KAFKA, JvmShape.longLived(512))
        .withJvm(NodeRole.SERVER, JvmShape.longLived(512))
        .withJvm(NodeRole.DISPATCHER, JvmShape.longLived(512))
        // Backlogs are bounded for each feed and consumer, not for the process. During the rebuild
        // a replayer runs 22 feeds, each of which may hold a 16th of the heap (at most 24 MiB), and
        // about 45 consumers that fetch up to 4 MiB each. These bounds exceed the usual 256 MiB.
        .withJvm(NodeRole.REPLAYER, JvmShape.longLived(1024));
  }

  private static ViewsRun.Report run(
      UnaryOperator<ProcessesConfig> shape, ViewsRun.Size size, Seed seed) throws Exception {
    ViewsRun.Report[] report = new ViewsRun.Report[1];
    TestCluster.with(
        "views",
        8,
        config -> shape.apply(config).withSetting(NodeRole.REPLAYER, "sleep-after", "1s"),
        cluster -> {
          report[0] = new ViewsRun(cluster, size, seed).run();
          System.out.println("views, seed " + seed.value() + ": " + report[0]);
          assertTrue(report[0].documents() > 0 && report[0].reads() > 0);
        });
    return report[0];
  }
}
