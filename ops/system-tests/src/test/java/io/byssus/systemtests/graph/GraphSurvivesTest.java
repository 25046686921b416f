package io.byssus.systemtests.graph;

import static io.byssus.systemtests.faults.Victim.DATABASE;
import static io.byssus.systemtests.faults.Victim.DISPATCHER;
import static io.byssus.systemtests.faults.Victim.KAFKA;
import static io.byssus.systemtests.faults.Victim.LEADER;
import static io.byssus.systemtests.faults.Victim.REPLAYER;
import static io.byssus.systemtests.faults.Victim.SERVER;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.cluster.NodeRole;
import io.byssus.cluster.ProcessesConfig;
import io.byssus.systemtests.FaultSuite;
import io.byssus.systemtests.RandomThreads;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.faults.Victim;
import io.byssus.systemtests.graph.GraphRun.Phase;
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
 * A segment, a view, stored responses, Redis and a webhook's receiver equal an independent
 * computation, whatever is killed meanwhile. {@code -Dseed=N} replays the kills and the random
 * choices of changes.
 */
@ExtendWith(FaultSuite.class)
final class GraphSurvivesTest {
  private static final Map<Victim, Integer> EVERY_ROLE =
      Map.of(REPLAYER, 2, KAFKA, 1, DATABASE, 1, SERVER, 1, DISPATCHER, 1, LEADER, 1);
  private static final Map<Phase, Map<Victim, Integer>> KILLS =
      Map.of(
          Phase.FIRST_LOAD, EVERY_ROLE,
          Phase.STEADY_FLOW, EVERY_ROLE,
          Phase.REBUILD, EVERY_ROLE,
          Phase.SWITCH, Map.of(REPLAYER, 1, KAFKA, 1),
          Phase.ROLLBACK, EVERY_ROLE);
  private static final int CHANGES = 100_000;
  private static final Duration ARRIVAL = Duration.ofMinutes(5);

  @Test
  @Tag("slow")
  void allResultsAndNotificationsAreRightAfterAFewKills() throws Exception {
    Map<Phase, Map<Victim, Integer>> kills =
        Map.of(Phase.STEADY_FLOW, Map.of(DATABASE, 1), Phase.REBUILD, Map.of(REPLAYER, 1));
    run(
        config -> config.withNodes(1, 1, 1).withEmbeddedExcept(NodeRole.REPLAYER),
        new GraphRun.Size(300, 20, 1_000, kills, ARRIVAL),
        Seed.of("GraphSurvivesTest"));
  }

  @Test
  @Tag("faults")
  void allResultsAndNotificationsAreRightWhileProcessesAreKilled() {
    var size = new GraphRun.Size(5_000, 300, CHANGES, KILLS, ARRIVAL);
    RandomRuns.of("GraphSurvivesTest", 1, 1)
        .run(
            seed -> {
              long changes = run(config -> config.withNodes(1, 2, 1).withReplayers(3), size, seed);
              FaultSuite.ran(seed.value(), faults(), changes, 0);
            });
  }

  @Test
  @Tag("faults")
  void theSameRunFailsIfTheStoreLosesWrites() throws Exception {
    var size = new GraphRun.Size(500, 100, 500, Map.of(), Duration.ofSeconds(20));
    Seed seed = Seed.of("GraphSurvivesTest");
    TestCluster.with(
        "planted-graph",
        4,
        config ->
            config
                .withNodes(1, 1, 1)
                .withReplayers(1)
                .withProperty(NodeRole.SERVER, "byssus.test.skip-every", "20"),
        cluster -> {
          AssertionError found =
              assertThrows(AssertionError.class, new GraphRun(cluster, size, seed)::run);
          System.out.println("with the planted fault, " + found.getMessage());
          assertTrue(found.getMessage().matches("the comparison .* expected .*"), found::toString);
        });
  }

  /** Returns the number of changes. */
  private static long run(UnaryOperator<ProcessesConfig> shape, GraphRun.Size size, Seed seed)
      throws Exception {
    long[] changes = new long[1];
    TestCluster.with(
        "graph",
        4,
        config ->
            RandomThreads.draw(shape.apply(config.withReplayers(2)), seed)
                .withSetting(NodeRole.REPLAYER, "sleep-after", "1s"),
        cluster -> {
          System.out.println("graph, seed " + seed.value());
          GraphRun.Report report = new GraphRun(cluster, size, seed).run();
          System.out.println("graph, seed " + seed.value() + ": " + report);
          assertTrue(report.changes() >= size.changes() && report.transitions() > 0);
          changes[0] = report.changes();
        });
    return changes[0];
  }

  private static Map<String, Integer> faults() {
    Map<String, Integer> faults = new TreeMap<>();
    for (Map<Victim, Integer> phase : KILLS.values()) {
      phase.forEach((victim, times) -> faults.merge("kill of " + victim, times, Integer::sum));
    }
    return faults;
  }
}
