package io.byssus.controlplane.replayers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.clustermap.health.PartStates;
import io.byssus.controlplane.state.GenerationReports;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.definitions.v1.PartStatus.Reason;
import io.byssus.proto.definitions.v1.PartStatus.Role;
import io.byssus.proto.definitions.v1.PartStatus.State;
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
   *     parts separated by +, each as ROLE, ROLE!REASON if it fails, or ROLE=STATE
   */
  private String at(int seconds, String kind, String replayers) {
    Map<String, List<GenerationReport>> byNode = new HashMap<>();
    for (String parts : replayers == null ? new String[0] : replayers.split(";", -1)) {
      GenerationReport.Builder report = GenerationReport.newBuilder().setGeneration(1);
      for (String part : parts.isEmpty() ? new String[0] : parts.split("[+]", -1)) {
        String[] fields = part.split("[!=]", -1);
        PartStatus.Builder status = PartStates.running("part", Role.valueOf(fields[0]));
        if (part.contains("!")) {
          status.setRunning(false).setError("why").setReason(Reason.valueOf(fields[1]));
        } else if (part.contains("=")) {
          status.setState(State.valueOf(fields[1]));
        }
        PartStates.complete(status);
        report.addParts(status);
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
          ChangeSource |                                                      | REPLAYER
          ChangeSource | ;                                                    | KAFKA_CONNECT
          ChangeSource | MAIN!CONNECT_UNAVAILABLE                             | KAFKA_CONNECT
          ChangeSource | CAPTURE=STARTING                                     | KAFKA_CONNECT
          ChangeSource | CAPTURE!REPEATED_FAILURES+CAPTURED_TABLE             | ERROR
          ChangeSource | ;CAPTURE+CAPTURED_TABLE!TABLE_NOT_CAPTURED           | runs
          ChangeSource | AUXILIARY!GENERATION_FAILED;CAPTURE                  | runs
          Connector    | ''                                                   | KAFKA_CONNECT
          Connector    | MAIN                                                 | runs
          Sink         | NOTICE;NOTICE                                        | PARTITIONS
          Sink         | TABLE!REPEATED_FAILURES+NOTICE;                      | ERROR
          Sink         | TABLE!REPEATED_FAILURES;TABLE                        | runs
          View         | INPUT!REPEATED_FAILURES+TABLE                        | ERROR
          View         | INPUT!REPEATED_FAILURES;INPUT                        | runs
          Signal       | INPUT!NOT_STARTED+TABLE                              | ERROR
          Signal       | AUXILIARY!GENERATION_FAILED                          | ERROR
          Segment      | INPUT                                                | runs
          Verification | MAIN                                                 | runs
          MergeQueue   | MAIN=STANDBY                                         | PARTITIONS
          MergeQueue   | MAIN=STANDBY;MAIN                                    | runs
          """)
  void theCauseFollowsFromTheReports(String kind, String replayers, String cause) {
    at(0, kind, replayers);
    assertEquals(cause, at(120, kind, replayers));
  }

  @Test
  void aShortInterruptionIsNoStopAndAStopEndsAtOnce() {
    at(0, "View", "INPUT");
    assertEquals("runs", at(90, "View", null));
    at(91, "View", "INPUT");
    assertEquals("runs", at(180, "View", null));
    assertEquals("ERROR", at(200, "View", "INPUT!REPEATED_FAILURES"));
    assertEquals("part on r0 reports: why", detector.stopped().get(1).detail());
    assertEquals("runs", at(201, "View", "INPUT"));
  }

  @Test
  void aFenceIsAStopAtOnce() {
    fenced = true;
    assertEquals("ERROR", at(0, "View", "INPUT"));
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
