package io.byssus.controlplane.replayers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.controlplane.state.GenerationReports;
import io.byssus.proto.definitions.v1.GenerationProblem;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.proto.internal.v1.StoredDefinition;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class AlertMonitorTest {
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private long stalenessMs;
  private final AlertMonitor monitor = new AlertMonitor(registry, generation -> stalenessMs);
  private final GenerationReport.Builder report = GenerationReport.newBuilder().setGeneration(1);

  private String kind = "View";

  private static PartStatus.Builder part(String name) {
    return PartStatus.newBuilder().setPart(name).setRole(PartStatus.Role.INPUT);
  }

  /** Each part is reported by another replayer. */
  private String at(int seconds, PartStatus.Builder... parts) {
    Map<String, List<GenerationReport>> byNode = new HashMap<>();
    for (PartStatus.Builder part : parts) {
      byNode.put("r" + byNode.size(), List.of(report.clearParts().addParts(part).build()));
    }
    var definition = StoredDefinition.newBuilder().setKind(kind).setName("v");
    definition.addGenerationsBuilder().setNumber(1).setState(GenerationState.SERVING);
    monitor.update(
        List.of(definition.build()),
        new GenerationReports(byNode, true),
        TimeUnit.SECONDS.toNanos(seconds));
    return monitor.problem(1).map(GenerationProblem::getDetail).orElse("");
  }

  @Test
  void aSilenceOutlastsARestartAndEndsWithInputOnAnyReplayer() {
    report.putAlertLimits("maxSilence", 60);
    assertEquals("", at(100, part("events")));
    assertEquals("", at(160));
    assertEquals(
        "it has processed no input for 61 s, and maxSilence is 60 s", at(161, part("events")));
    assertEquals(61, registry.get("byssus.definition.alert.value").gauge().value());
    assertEquals("", at(162, part("events"), part("events").setRecordsPerSecond(0.1)));
  }

  @Test
  void aLagMustLastAndIsAddedUpOnlyForSharedWork() {
    report.putAlertLimits("maxLag", 100);
    var whole = part("documents").setLagRecords(60);
    var share = part("webhook localhost:80").setRole(PartStatus.Role.SHARE).setLagRecords(60);
    assertEquals("", at(0, whole, whole));
    assertEquals("", at(40, whole, whole));
    assertEquals("", at(69, share, share));
    assertEquals("120 records are waiting, and maxLag is 100", at(70, share, share));
  }

  @Test
  void breachesAreJoinedAndEndWithTheirLimits() {
    report
        .putAlertLimits("maxStaleness", 20)
        .putAlertLimits("maxDeadLetters", 1)
        .setRecentDeadLetters(1);
    stalenessMs = 21_000;
    assertEquals(
        "it is 21 s behind its sources, and maxStaleness is 20 s; it wrote 2 dead letter(s) in the"
            + " last hour, and maxDeadLetters is 1",
        at(0, part("documents"), part("documents")));
    report.clearAlertLimits();
    assertEquals("", at(1, part("documents")));
    assertEquals(List.of(), registry.getMeters());
  }

  @Test
  void aSourceThatIsDownBecomesStaleAndAnIdleOneDoesNot() {
    kind = "ChangeSource";
    report.putAlertLimits("maxStaleness", 20);
    var idle = part("capture").setRunning(true).setLagMs(0);
    assertEquals("", at(0, idle));
    assertEquals("", at(100, idle));
    assertEquals(
        "it is 21 s behind its sources, and maxStaleness is 20 s",
        at(121, part("capture").setLagMs(0)));
    assertEquals("", at(122, idle));
  }
}
