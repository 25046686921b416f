package io.byssus.changes.source;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.clustermap.health.SkippedChanges;
import io.byssus.keys.TableName;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class CaptureStatusTest {
  @Test
  void theGapsOfAFailedTaskAreStillReported() {
    long now = Clock.systemUTC().millis();
    var gap = new SkippedChanges(now - 1_000, now, "the log was purged");
    CaptureStatus status = CaptureStatus.start("failing");
    status.skipped(List.of(gap));
    status.end("failing");
    assertEquals(List.of(gap.warning()), CaptureStatus.gapWarnings("failing"));

    // This task fails before it has read its offsets.
    CaptureStatus.start("failing").end("failing");
    assertEquals(List.of(gap.warning()), CaptureStatus.gapWarnings("failing"));
  }

  @Test
  void aWarningCountsTheTablesIfSomeAreNotListed() {
    CaptureStatus status = CaptureStatus.start("many-tables");
    status.end("many-tables");
    for (int i = 0; i < 100; i++) {
      status.leftOut(TableName.parse("shop.t" + i), "it has no primary key");
    }
    assertEquals(List.of(), status.parts().get(0).getWarningsList());

    status.leftOut(TableName.parse("shop.last"), "it has no primary key");

    assertEquals(101, status.parts().size());
    assertEquals(
        List.of("101 tables have problems, of which 100 are listed; fix those to see the others"),
        status.parts().get(0).getWarningsList());
  }

  @Test
  void aCancelledTaskThatStartsLateDoesNotTakeItsSuccessorsStatus() {
    CaptureStatus successor = CaptureStatus.start("late.");
    CaptureStatus.start("late.").end("late.");
    assertEquals(Optional.of(successor), CaptureStatus.of("late."));

    successor.end("late.");
    assertEquals(Optional.empty(), CaptureStatus.of("late."));
  }
}
