package io.byssus.client.internal.writes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class BulkWindowTest {
  private static final long SECOND = 1_000_000_000;
  private final BulkWindow window = new BulkWindow();

  private int afterRoundTrip(long nanos) {
    for (int left = window.writes(); left > 0; left--) {
      window.acknowledged(0, nanos);
    }
    return window.writes();
  }

  private int afterFailure(long now) {
    window.congested(now);
    return window.writes();
  }

  @Test
  void growsWithAcknowledgementsAndHalvesOnceForABurstOfFailures() {
    assertEquals(512, afterRoundTrip(1));
    assertEquals(640, afterRoundTrip(2 * SECOND));
    assertEquals(320, afterFailure(3 * SECOND));
    assertEquals(320, afterFailure(3 * SECOND + 1));
    assertEquals(256, afterFailure(4 * SECOND));
  }
}
