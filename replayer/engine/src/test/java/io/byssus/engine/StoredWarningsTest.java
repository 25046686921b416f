package io.byssus.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.clustermap.health.SkippedChanges;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.junit.jupiter.api.Test;

class StoredWarningsTest {
  private final StoredWarnings warnings = new StoredWarnings();

  private void add(long fromMs, long toMs, String reason) {
    warnings.load(
        StoredWarnings.key(new SkippedChanges(fromMs, toMs, reason)), new OffsetAndMetadata(0));
  }

  @Test
  void aWarningNamesItsPeriodAndEndsAfterAWeek() {
    add(1_500, 61_500, "the source stopped");
    long end = 61_500 + SkippedChanges.LIFETIME.toMillis();
    assertEquals(
        List.of(
            "changes may have been skipped between 1970-01-01T00:00:01Z and 1970-01-01T00:01:02Z:"
                + " the source stopped. This warning ends a week after that period"),
        warnings.shown(end - 1));
    assertEquals(List.of(), warnings.shown(end));
  }

  @Test
  void aSuccessorCanReadAWarningBack() {
    for (long fromMs : List.of(0L, 1_000L)) {
      var skipped = new SkippedChanges(fromMs, 2_000, "a cause: a detail. A remedy");
      assertEquals(skipped, SkippedChanges.parse(skipped.warning()).orElseThrow());
    }
    assertEquals(Optional.empty(), SkippedChanges.parse("another warning"));
  }

  @Test
  void overlappingPeriodsWithOneReasonAreMerged() {
    add(2_000, 6_000, "a");
    add(1_000, 5_000, "a");
    add(3_000, 4_000, "b");
    add(7_000, 8_000, "a");
    assertEquals(
        List.of(
            new SkippedChanges(7_000, 8_000, "a").warning(),
            new SkippedChanges(1_000, 6_000, "a").warning(),
            new SkippedChanges(3_000, 4_000, "b").warning()),
        warnings.shown(0));
  }
}
