package io.byssus.systemtests.capture;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.cluster.NodeRole;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.faults.Victim;
import io.byssus.testkit.Seed;
import io.byssus.testkit.Violation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The check of {@link CapturedTablesSurviveTest} fails where it must: the same run, with replayers
 * that repeat a change when one takes over, and leave rows that are no more.
 */
@Tag("faults")
final class CaptureCheckFindsPlantedFaultsTest {
  @Test
  void itFindsRepeatedChangesAndRowsThatAreNoMore() throws Exception {
    Seed seed = Seed.of("capture.CaptureCheckFindsPlantedFaultsTest");
    TestCluster.with(
        "planted",
        4,
        config ->
            config
                .withNodes(1, 1, 1)
                .withReplayers(2)
                .withProperty(NodeRole.REPLAYER, "byssus.test.late-positions", "true")
                .withProperty(NodeRole.REPLAYER, "byssus.test.skip-deletes", "true"),
        cluster -> {
          List<Map<Victim, Integer>> kills =
              List.of(Map.of(), Map.of(Victim.CAPTURE, 1), Map.of(Victim.CAPTURE, 1));
          CaptureRun.Report report =
              new CaptureRun(
                      cluster,
                      new CaptureRun.Size(1_000, 1_000, 10_000, kills),
                      seed,
                      Duration.ofSeconds(30))
                  .run();
          System.out.println(report);
          for (Violation violation : List.of(Violation.APPLIED_TWICE, Violation.COPIES_DIFFER)) {
            assertTrue(
                report.violations().count(violation) > 0,
                () -> violation + " is not among " + report.violations());
          }
        });
  }
}
