package io.byssus.systemtests.capture;

import static io.byssus.systemtests.faults.Victim.CAPTURE;
import static io.byssus.systemtests.faults.Victim.DATABASE;
import static io.byssus.systemtests.faults.Victim.DISPATCHER;
import static io.byssus.systemtests.faults.Victim.KAFKA;
import static io.byssus.systemtests.faults.Victim.LEADER;
import static io.byssus.systemtests.faults.Victim.REPLAYER;
import static io.byssus.systemtests.faults.Victim.SERVER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.cluster.NodeRole;
import io.byssus.cluster.ProcessesConfig;
import io.byssus.systemtests.FaultSuite;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.faults.Victim;
import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import io.byssus.testkit.Violation;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The mirrors of a PostgreSQL table, a namespace and a DynamoDB table equal their sources after
 * processes were killed at random. {@code -Dseed=N} replays the kills and the writers' choices.
 */
@ExtendWith(FaultSuite.class)
final class CapturedSourcesSurviveTest {
  private static final String NAME = "CapturedSourcesSurviveTest";
  private static final Duration ARRIVAL = Duration.ofMinutes(3);

  @Test
  @Tag("slow")
  void aShortRunFindsNothing() throws Exception {
    List<Map<Victim, Integer>> kills =
        List.of(Map.of(DATABASE, 1), Map.of(REPLAYER, 1, SERVER, 1, DATABASE, 1), Map.of(KAFKA, 1));
    SourcesRun.Report report =
        run(
            config -> config.withEmbedded(NodeRole.CONTROL_PLANE, NodeRole.DISPATCHER),
            new CaptureRun.Size(1_000, 100, 3_000, kills),
            Seed.of(NAME),
            ARRIVAL);
    assertEquals(0, report.total(), report::toString);
  }

  @Test
  @Tag("faults")
  void theLongRunFindsNothing() {
    Map<Victim, Integer> loading =
        Map.of(REPLAYER, 3, DATABASE, 2, KAFKA, 2, SERVER, 1, DISPATCHER, 1, LEADER, 1);
    Map<Victim, Integer> later = new HashMap<>(loading);
    later.putAll(Map.of(REPLAYER, 2, CAPTURE, 2, SERVER, 2));
    var size = new CaptureRun.Size(20_000, 300, 100_000, List.of(loading, later, later));
    Map<String, Integer> faults = new TreeMap<>();
    for (Map<Victim, Integer> phase : size.kills()) {
      phase.forEach((victim, times) -> faults.merge("strike of " + victim, times, Integer::sum));
    }
    RandomRuns.of(NAME, 1, 1)
        .run(
            seed -> {
              SourcesRun.Report report =
                  run(config -> config.withNodes(1, 2, 1), size, seed, ARRIVAL);
              assertEquals(0, report.total(), report::toString);
              assertTrue(report.kills() >= 30 && report.changes() >= 100_000, report::toString);
              FaultSuite.ran(seed.value(), faults, 3 * report.changes(), report.total());
            });
  }

  @Test
  @Tag("faults")
  void aSinkThatSkipsDeletesIsFoundInEverySource() throws Exception {
    List<Map<Victim, Integer>> kills = List.of(Map.of(), Map.of(), Map.of(CAPTURE, 1));
    SourcesRun.Report report =
        run(
            config -> config.withProperty(NodeRole.REPLAYER, "byssus.test.skip-deletes", "true"),
            new CaptureRun.Size(10_000, 200, 3_000, kills),
            Seed.of(NAME),
            Duration.ofSeconds(20));
    report
        .violations()
        .forEach((source, found) -> assertTrue(found.count(Violation.COPIES_DIFFER) > 0, source));
  }

  private static SourcesRun.Report run(
      UnaryOperator<ProcessesConfig> shape, CaptureRun.Size size, Seed seed, Duration arrival)
      throws Exception {
    SourcesRun.Report[] report = new SourcesRun.Report[1];
    TestCluster.with(
        "sources",
        4,
        config ->
            shape.apply(
                config
                    .withNodes(1, 1, 1)
                    .withReplayers(2)
                    .withProperty(NodeRole.REPLAYER, "aws.disableEc2Metadata", "true")),
        cluster -> {
          report[0] = new SourcesRun(cluster, size, seed, arrival).run();
          System.out.println("captured sources, seed " + seed.value() + ": " + report[0]);
        });
    return report[0];
  }
}
