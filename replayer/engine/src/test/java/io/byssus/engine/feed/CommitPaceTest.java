package io.byssus.engine.feed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommitPaceTest {
  private static final long MILLI = 1_000_000;

  @ParameterizedTest
  @CsvSource({"2, true, 100", "30, true, 300", "400, true, 500", "2, false, 500"})
  void theIntervalGrowsWithKafkasLatency(long latency, boolean succeeded, long interval) {
    var pace = new CommitPace(0);
    assertTrue(pace.isDue(0));
    pace.started(0);
    assertFalse(pace.isDue(1_000 * MILLI), "a commit is in flight");

    pace.ended(latency * MILLI, succeeded);

    assertFalse(pace.isDue(interval * MILLI - 1));
    assertTrue(pace.isDue(interval * MILLI));
    assertEquals(interval - latency + 1, pace.pollMillis(latency * MILLI));
  }
}
