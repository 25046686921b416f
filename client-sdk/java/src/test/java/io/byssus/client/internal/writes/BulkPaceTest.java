package io.byssus.client.internal.writes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BulkPaceTest {
  private static final long MICROS = 1_000;

  private final BulkPace pace = new BulkPace();
  private final List<Long> wakeUps = new ArrayList<>();

  @Test
  void theFirstWriteDoesNotWait() {
    pace.queued(-5);
    assertFalse(pace.pauses(false, -5, wakeUps::add));
  }

  @Test
  void aSteadyWriterPausesUntilTheLimitEvenAfterItsResults() {
    pace.sent(200, 0);
    pace.queued(900 * MICROS);
    assertTrue(pace.pauses(true, 900 * MICROS, wakeUps::add));
    pace.answered(1_000 * MICROS);
    assertTrue(pace.pauses(false, 1_000 * MICROS, wakeUps::add));
    assertFalse(pace.pauses(true, BulkPace.MAX_PAUSE_NANOS, wakeUps::add));
    assertEquals(List.of(BulkPace.MAX_PAUSE_NANOS), wakeUps);
  }

  @Test
  void aWriterThatWaitsForResultsContinuesWithTheLastResult() {
    pace.sent(200, 0);
    pace.queued(50 * MICROS);
    pace.answered(1_000 * MICROS);
    pace.queued(1_050 * MICROS);
    pace.answered(1_100 * MICROS);
    assertFalse(pace.pauses(false, 1_100 * MICROS, wakeUps::add));
  }

  @Test
  void aSlowWriterDoesNotPause() {
    pace.sent(1, 0);
    assertFalse(pace.pauses(true, 100 * MICROS, wakeUps::add));
  }
}
