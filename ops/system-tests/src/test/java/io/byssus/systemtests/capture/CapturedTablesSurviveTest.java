package io.byssus.systemtests.capture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.cluster.NodeRole;
import io.byssus.cluster.ProcessesConfig;
import io.byssus.systemtests.FaultSuite;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.faults.Victim;
import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A captured table is in its namespace, and each of its changes once in its topic, whatever is
 * killed. {@code -Dseed=N} replays the plan of kills and the choices of the writers.
 */
@ExtendWith(FaultSuite.class)
final class CapturedTablesSurviveTest {
  private static final Duration ARRIVAL = Duration.ofMinutes(3);

  @Test
  @Tag("slow")
  void aTableIsMirroredWhileProcessesAreKilled() throws Exception {
    Seed seed = Seed.of("CapturedTablesSurviveTest");
    List<Map<Victim, Integer>> kills =
        List.of(Map.of(Victim.DATABASE, 1), Map.of(Victim.REPLAYER, 1), Map.of(Victim.KAFKA, 1));
    run(
        config ->
            config
                .withNodes(1, 1, 1)
                .withReplayers(2)
                .withEmbeddedExcept(NodeRole.REPLAYER, NodeRole.KAFKA),
        new CaptureRun.Size(1_000, 300, 3_000, kills),
        seed);
  }

  @Test
  @Tag("faults")
  void theLongRunFindsNothingEither() {
    List<Map<Victim, Integer>> kills =
        List.of(
            Map.of(
                Victim.REPLAYER,
                3,
                Victim.DATABASE,
                2,
                Victim.KAFKA,
                2,
                Victim.SERVER,
                1,
                Victim.DISPATCHER,
                1,
                Victim.LEADER,
                1),
            Map.of(
                Victim.REPLAYER,
                2,
                Victim.CAPTURE,
                2,
                Victim.DATABASE,
                2,
                Victim.KAFKA,
                2,
                Victim.SERVER,
                2,
                Victim.DISPATCHER,
                1,
                Victim.LEADER,
                1),
            Map.of(
                Victim.REPLAYER,
                2,
                Victim.CAPTURE,
                1,
                Victim.DATABASE,
                2,
                Victim.KAFKA,
                2,
                Victim.SERVER,
                1,
                Victim.DISPATCHER,
                1,
                Victim.LEADER,
                1));
    RandomRuns.of("CapturedTablesSurviveTest", 1, 1)
        .run(
            seed -> {
              CaptureRun.Report report =
                  run(
                      config -> config.withNodes(1, 2, 1).withReplayers(2),
                      new CaptureRun.Size(40_000, 1_000, 100_000, kills),
                      seed);
              assertTrue(report.kills() >= 30);
              assertTrue(report.changes() >= 100_000);
              Map<String, Integer> faults = new TreeMap<>();
              kills.forEach(
                  phase ->
                      phase.forEach(
                          (victim, times) ->
                              faults.merge("strike of " + victim, times, Integer::sum)));
              FaultSuite.ran(seed.value(), faults, report.changes(), report.violations().total());
            });
  }

  private static CaptureRun.Report run(
      UnaryOperator<ProcessesConfig> shape, CaptureRun.Size size, Seed seed) throws Exception {
    CaptureRun.Report[] report = new CaptureRun.Report[1];
    TestCluster.with(
        "capture",
        8,
        shape,
        cluster -> {
          report[0] = new CaptureRun(cluster, size, seed, ARRIVAL).run();
          System.out.println("captured tables, seed " + seed.value() + ": " + report[0]);
          assertEquals(0, report[0].violations().total(), report[0].violations().toString());
        });
    return report[0];
  }
}
