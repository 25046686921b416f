package io.byssus.controlplane.replayers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.clustermap.health.PartStates;
import io.byssus.clustermap.health.SkippedChanges;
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
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class ProblemDetectorTest {
  private final ProblemDetector detector = new ProblemDetector();
  private final Generation.Builder generation =
      Generation.newBuilder().setNumber(1).setState(GenerationState.SERVING);
  private String kind = "ChangeSource";

  /** The role of the parts that the test creates next. */
  private Role role = Role.CAPTURE;

  private PartStatus.Builder running(String name) {
    return PartStates.running(name, role);
  }

  private PartStatus.Builder starting() {
    return running("capture").setState(State.STARTING).setReason(Reason.NOT_STARTED);
  }

  private static PartStatus.Builder notice(String name, Reason reason, String error) {
    return PartStates.failing(name, Role.NOTICE, reason, error);
  }

  private static PartStatus.Builder table(String name, Reason reason, String error) {
    return PartStates.failing(name, Role.CAPTURED_TABLE, reason, error);
  }

  private PartStatus.Builder failed(String name, String error) {
    return PartStates.failing(name, role, Reason.REASON_UNSPECIFIED, error);
  }

  private PartStatus.Builder behind(String name, int records, int rate) {
    return running(name).setLagRecords(records).setRecordsPerSecond(rate);
  }

  /** Returns the problems at a time at which each part is reported by a replayer of its own. */
  private String at(int seconds, PartStatus.Builder... parts) {
    Map<String, List<GenerationReport>> byNode = new HashMap<>();
    for (PartStatus.Builder part : parts) {
      PartStates.complete(part);
      byNode.put(
          "r" + byNode.size(),
          List.of(GenerationReport.newBuilder().setGeneration(1).addParts(part).build()));
    }
    detector.update(
        List.of(StoredDefinition.newBuilder().setKind(kind).addGenerations(generation).build()),
        new GenerationReports(byNode, true),
        Duration.ofSeconds(seconds).toNanos());
    return detector.problems(1).stream()
        .map(each -> each.getKind() + " " + each.getDetail())
        .collect(Collectors.joining(" | "));
  }

  private String lasting(PartStatus.Builder... parts) {
    at(0, running("capture"));
    assertEquals("", at(1, parts));
    assertEquals("", at(30, parts));
    return at(31, parts);
  }

  @Test
  void aFailureOutlastsRestartsOfItsTaskAndEndsWhenTheTaskRuns() {
    assertEquals("FAILING capture: no database", lasting(failed("capture", "no database")));
    assertEquals("FAILING capture: no database", at(32, starting()));
    assertEquals("", at(33, running("capture")));
    assertEquals("", at(34, failed("capture", "no database")));
  }

  @Test
  void anAbandonedSlotIsReportedInEveryStateAndIsNoFailure() {
    assertEquals(
        "ABANDONED_SLOT s",
        lasting(running("capture"), notice("abandoned slot", Reason.SLOT_ABANDONED, "s")));
    generation.setState(GenerationState.KEPT).setFrozen(true);
    assertEquals("ABANDONED_SLOT s", lasting(notice("abandoned slot", Reason.SLOT_ABANDONED, "s")));
    generation.setState(GenerationState.REMOVING);
    assertEquals(
        "ABANDONED_SLOT definition: replication slot s was not dropped",
        lasting(
            notice("definition", Reason.SLOT_NOT_DROPPED, "replication slot s was not dropped")));
    assertEquals(
        "FAILING definition: no Kafka",
        lasting(notice("definition", Reason.GENERATION_FAILED, "no Kafka")));
  }

  @Test
  void aWaitForATakeOverIsReportedAtOnce() {
    generation.setState(GenerationState.BUILDING);
    assertEquals(
        "AWAITING_TAKE_OVER why", at(0, notice("take-over", Reason.TAKE_OVER_REQUIRED, "why")));
    generation.setState(GenerationState.REMOVING).setFrozen(true);
    assertEquals(
        "AWAITING_TAKE_OVER why", at(1, notice("take-over", Reason.TAKE_OVER_REQUIRED, "why")));
  }

  @Test
  void skippedChangesOfAServingGenerationAreReportedAtOnce() {
    String first = new SkippedChanges(1, 2, "a").warning();
    String second = new SkippedChanges(1, 2, "b").warning();
    PartStatus.Builder warned = running("capture").addWarnings("other").addWarnings(first);
    assertEquals("SKIPPED_CHANGES " + first, at(0, warned, warned));
    assertEquals(
        "SKIPPED_CHANGES " + first + " (and 1 more)",
        at(1, warned, running("rows").addWarnings(second)));
    assertEquals("", at(2, running("capture").addWarnings("other")));
    generation.setState(GenerationState.BUILDING);
    assertEquals("", at(3, warned));
  }

  @Test
  void aSlowStartIsNoProblem() {
    assertEquals("", lasting());
    assertEquals("", lasting(starting()));
    assertEquals(
        "", lasting(PartStates.failing("events", Role.INPUT, Reason.NOT_STARTED, "not yet")));
  }

  @Test
  void theNamesAndTextsOfPartsHaveNoMeaning() {
    PartStatus.Builder typed = failed("take-over", "it has not started yet").setRole(Role.INPUT);
    assertEquals(
        "FAILING take-over: it has not started yet",
        lasting(
            typed.setRunning(true).setState(State.FAILING).setReason(Reason.REPEATED_FAILURES)));
    assertEquals("", lasting(failed("x", "y").setRole(Role.INPUT).setState(State.STARTING)));
    assertEquals(
        "LAGGING 500 records are waiting, and 0 are processed per second",
        lasting(behind("x", 500, 0).setRole(Role.SHARE).setState(State.RUNNING)));
    assertEquals(
        "", lasting(behind("shop.a", 500, 0).setRole(Role.AUXILIARY).setState(State.RUNNING)));
  }

  @Test
  void aWithheldTableIsReportedAtOnce() {
    assertEquals(
        "WITHHOLDING shop.a: it is withheld",
        at(0, running("capture"), table("shop.a", Reason.TABLE_WITHHELD, "it is withheld")));
  }

  @Test
  void aTableFailsOnlyIfItsResultsAreOutOfDate() {
    assertEquals(
        "DEGRADED shop.a (and 1 more): no key",
        lasting(
            running("capture"),
            table("shop.a", Reason.TABLE_NOT_CAPTURED, "no key"),
            table("shop.b", Reason.TABLE_NOT_CAPTURED, "no key")));
    assertEquals(
        "FAILING shop.a: denied",
        lasting(running("capture"), table("shop.a", Reason.TABLE_SUSPECT, "denied")));
    kind = "Sink";
    role = Role.TABLE;
    assertEquals(
        "FAILING shop.a: refused",
        lasting(
            running("shop.b"),
            failed("shop.a", "refused").setLagRecords(500).setRecordsPerSecond(0)));
  }

  @Test
  void aSourceLagsByTime() {
    assertEquals("", lasting(running("capture").setLagMs(10_000)));
    assertEquals(
        "LAGGING the latest change was captured 61 s after it was made",
        lasting(running("capture").setLagMs(61_000)));
  }

  @Test
  void aBacklogLagsIfItIsLargeForTheRate() {
    kind = "View";
    role = Role.INPUT;
    assertEquals("", lasting(behind("documents", 100, 0), behind("documents", 100, 0)));
    assertEquals("", lasting(behind("documents", 5_000, 250), behind("documents", 5_000, 250)));
    assertEquals("", lasting(running("documents").setLagRecords(5_000)), "the rate is unknown");
    assertEquals(
        "LAGGING 5001 records are waiting, and 500 are processed per second",
        lasting(behind("documents", 5_001, 500)));
    kind = "Sink";
    role = Role.TABLE;
    assertEquals(
        "LAGGING 120 records are waiting, and 2 are processed per second",
        lasting(behind("shop.a", 60, 1), behind("3 more parts", 60, 1).setRole(Role.SHARE)));
  }

  @Test
  void aBuildDoesNotLagAndKeptAndFrozenGenerationsAreIgnored() {
    generation.setState(GenerationState.BUILDING);
    assertEquals("", lasting(behind("documents", 5_000, 0)));
    assertEquals("FAILING capture: denied", lasting(failed("capture", "denied")));
    generation.setState(GenerationState.KEPT);
    assertEquals("", lasting(failed("capture", "denied")));
    generation.setState(GenerationState.SERVING).setFrozen(true);
    assertEquals("", lasting(failed("capture", "denied")));
  }
}
