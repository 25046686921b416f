package io.byssus.signals.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.clustermap.health.SkippedChanges;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.signals.spec.EventSpec;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LostInputTest {
  private static final long LOST_MS = 1_700_000_000_000L;
  private static final SkippedChanges LOSS = new SkippedChanges(0, LOST_MS, "Kafka deleted them");

  private static LostInput lost(String kind, String spec) {
    String yaml =
        "{apiVersion: byssus/v1, kind: %s, metadata: {name: a}, spec: {topic: t, %s}}"
            .formatted(kind, spec);
    return new LostInput((EventSpec) Definitions.read(yaml).get(0).spec(), List.of(LOSS));
  }

  private static GenerationReport report(LostInput lost, long nowMs) {
    var report = GenerationReport.newBuilder();
    var part = PartStatus.newBuilder();
    lost.addTo(report, part, nowMs);
    return report.addParts(part).build();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Aggregate | over: [1m, 1h], keepFor: 30d | PT1H
          Aggregate | over: [30d] | P30D
          Signal | keepFor: 2d | P2D
          Session | gap: 1h, keepFor: 10d | P10DT1H
          Segment | enter: 'true', lasts: 1d, keepFor: 20d | P21D
          """)
  void readsAreMarkedUntilTheLostEventsWouldHaveExpired(String kind, String spec, Duration lasts) {
    LostInput lost = lost(kind, spec);
    long endMs = LOST_MS + lasts.toMillis();
    assertTrue(report(lost, endMs - 1).getLostInput().contains("Kafka deleted them"));
    assertEquals("", report(lost, endMs).getLostInput());
    assertEquals(endMs, lost.nextWork(LOST_MS).dueMs());
    assertEquals(Long.MAX_VALUE, lost.nextWork(endMs).dueMs());
  }

  @Test
  void resultsThatNeverExpireStayMarked() {
    long laterMs = LOST_MS + Duration.ofDays(1_000).toMillis();
    assertTrue(report(lost("Signal", "keepLast: 5"), laterMs).getLostInput().contains("partial"));
  }

  @Test
  void trainingSetsFindTheLossAfterItsWarningHasEnded() {
    LostInput lost = lost("Aggregate", "over: [1h], keepFor: 30d");
    assertEquals(List.of(), losses(lost, 6));
    assertEquals(List.of(LOSS), losses(lost, 8));
    assertEquals(List.of(), losses(lost, 31));
  }

  private static List<SkippedChanges> losses(LostInput lost, int days) {
    return report(lost, LOST_MS + Duration.ofDays(days).toMillis())
        .getParts(0)
        .getWarningsList()
        .stream()
        .map(warning -> SkippedChanges.parse(warning).orElseThrow())
        .toList();
  }
}
