package io.byssus.controlplane.replayers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.controlplane.state.GenerationReports;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.proto.internal.v1.StoredDefinition;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StopDetectorTest {
  private final StopDetector detector = new StopDetector();
  private final Generation.Builder generation =
      Generation.newBuilder().setNumber(1).setState(GenerationState.SERVING);
  private boolean fenced;

  /**
   * Returns the cause of the stop at a time, or "runs".
   *
   * @param replayers reports separated by semicolons, or null if no replayer is up. A report lists
   *     parts separated by +, each as NAME, NAME!ERROR or NAME=PROGRESS
   */
  private String at(int seconds, String kind, String replayers) {
    Map<String, List<GenerationReport>> byNode = new HashMap<>();
    for (String parts : replayers == null ? new String[0] : replayers.split(";", -1)) {
      GenerationReport.Builder report = GenerationReport.newBuilder().setGeneration(1);
      for (String part : parts.isEmpty() ? new String[0] : parts.split("[+]", -1)) {
        String[] fields = (part + "=").split("[!=]", -1);
        PartStatus.Builder status = report.addPartsBuilder().setPart(fields[0]);
        if (part.contains("!")) {
          status.setError(fields[1]);
        } else {
          status.setRunning(true).setProgress(fields[1]);
        }
      }
      byNode.put("r" + byNode.size(), List.of(report.build()));
    }
    detector.update(
        List.of(StoredDefinition.newBuilder().setKind(kind).addGenerations(generation).build()),
        new GenerationReports(byNode, true),
        fenced,
        Duration.ofSeconds(seconds).toNanos());
    StopReason reason = detector.stopped().get(1);
    return reason == null ? "runs" : reason.cause().name();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ChangeSource |                                            | REPLAYER
          ChangeSource | ;                                          | KAFKA_CONNECT
          ChangeSource | connector!Kafka Connect waits for X        | KAFKA_CONNECT
          ChangeSource | capture=starting                           | KAFKA_CONNECT
          ChangeSource | capture!no response+shop.a                 | ERROR
          ChangeSource | ;capture+shop.a!no key                     | runs
          ChangeSource | definition!unknown setting;capture         | runs
          Connector    | ''                                         | KAFKA_CONNECT
          Connector    | connector                                  | runs
          Sink         | offsets;dead letters                       | PARTITIONS
          Sink         | shop.a!refused+dead letters;               | ERROR
          Sink         | shop.a!refused;shop.b                      | runs
          View         | documents!no topic+view.documents          | ERROR
          View         | documents!no topic;documents               | runs
          Signal       | events!it has not started yet+signal.total | ERROR
          Signal       | definition!unknown kind                    | ERROR
          Segment      | events                                     | runs
          Verification | schedule                                   | runs
          MergeQueue   | queue=ready to take over                   | PARTITIONS
          MergeQueue   | queue=ready to take over the queue         | PARTITIONS
          MergeQueue   | queue=ready to take over;queue=0 changes   | runs
          """)
  void theCauseFollowsFromTheReportsOfAnyRelease(String kind, String replayers, String cause) {
    at(0, kind, replayers);
    assertEquals(cause, at(120, kind, replayers));
  }

  @Test
  void aShortInterruptionIsNoStopAndAStopEndsAtOnce() {
    at(0, "View", "documents");
    assertEquals("runs", at(90, "View", null));
    at(91, "View", "documents");
    assertEquals("runs", at(180, "View", null));
    assertEquals("ERROR", at(200, "View", "documents!no topic"));
    assertEquals("documents on r0 reports: no topic", detector.stopped().get(1).detail());
    assertEquals("runs", at(201, "View", "documents"));
  }

  @Test
  void aFenceIsAStopAtOnce() {
    fenced = true;
    assertEquals("ERROR", at(0, "View", "documents"));
    assertEquals(StopReason.FENCED, detector.stopped().get(1));
    fenced = false;
    assertEquals("runs", at(500, "View", null));
  }

  @Test
  void aNewLeaderWaitsOnlyForTheFirstReports() {
    assertEquals("runs", at(1_000, "View", null));
    assertEquals("runs", at(1_029, "View", null));
    assertEquals("REPLAYER", at(1_030, "View", null));
  }

  @Test
  void onlyAServingGenerationThatIsNotFrozenCanBeStopped() {
    generation.setState(GenerationState.BUILDING);
    at(0, "View", null);
    assertEquals("runs", at(500, "View", null));
    generation.setState(GenerationState.SERVING);
    at(501, "View", null);
    assertEquals("runs", at(590, "View", null));
    assertEquals("REPLAYER", at(620, "View", null));
    generation.setFrozen(true);
    at(621, "View", null);
    assertTrue(detector.stopped().isEmpty());
  }
}
