package io.byssus.sinks.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.operations.OperationDescription;
import io.byssus.client.operations.OperationProgress;
import io.byssus.client.operations.OperationState;
import io.byssus.definitions.DefinitionName;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class VerificationScheduleTest {
  private static final Instant NOON = Instant.parse("2026-01-02T12:00:00Z");
  private static final VerificationSpec DAILY =
      new VerificationSpec(
          new DefinitionName("Sink", "shop"), List.of(), Duration.ofDays(1), false);

  /** One that was started some hours before noon and took half an hour. */
  private static OperationDescription operation(
      OperationState state, int hoursBefore, long problems) {
    Instant started = NOON.minus(Duration.ofHours(hoursBefore));
    return new OperationDescription(
        1,
        "verify",
        "Sink",
        "shop",
        Map.of(),
        state,
        new OperationProgress(100, OptionalLong.empty(), "rows", "", problems),
        "",
        "",
        "r1",
        started,
        state == OperationState.RUNNING
            ? Optional.empty()
            : Optional.of(started.plus(Duration.ofMinutes(30))));
  }

  private static boolean isDue(OperationState state, int hoursBefore) {
    return VerificationSchedule.isDue(Optional.of(operation(state, hoursBefore, 0)), DAILY, NOON);
  }

  @Test
  void anotherOneIsDueADayAfterTheLastBeganAndSoonerAfterAFailure() {
    assertTrue(VerificationSchedule.isDue(Optional.empty(), DAILY, NOON));
    assertFalse(isDue(OperationState.SUCCEEDED, 23));
    assertTrue(isDue(OperationState.SUCCEEDED, 24));
    assertFalse(isDue(OperationState.RUNNING, 48));
    assertFalse(isDue(OperationState.FAILED, 0));
    assertTrue(isDue(OperationState.FAILED, 1));
  }

  @Test
  void theMetricsAreOfTheLastOneAndOfTheLastWithoutADifference() {
    var registry = new SimpleMeterRegistry();
    try (var metrics = new VerificationMetrics(registry, "nightly", DAILY, NOON)) {
      assertEquals(NOON.getEpochSecond(), value(registry, "clean.time.seconds"));
      metrics.follow(
          List.of(
              operation(OperationState.RUNNING, 0, 0),
              operation(OperationState.SUCCEEDED, 24, 3),
              operation(OperationState.SUCCEEDED, 48, 0)));
      assertEquals(100, value(registry, "compared.rows"));
      assertEquals(3, value(registry, "differing.rows"));
      assertEquals(
          NOON.minus(Duration.ofMinutes(48 * 60 - 30)).getEpochSecond(),
          value(registry, "clean.time.seconds"));
      assertEquals(86_400, value(registry, "interval.seconds"));
    }
    assertEquals(List.of(), registry.getMeters());
  }

  private static long value(SimpleMeterRegistry registry, String name) {
    return (long)
        registry
            .get("byssus.verification." + name)
            .tags("verification", "nightly", "sink", "shop")
            .gauge()
            .value();
  }
}
