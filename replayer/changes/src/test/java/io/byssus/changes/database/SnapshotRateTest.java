package io.byssus.changes.database;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SnapshotRateTest {
  private long nanos;

  @ParameterizedTest
  @ValueSource(ints = {1, 7, 1_000, 200_000})
  void aReaderThatNeverWaitsReadsTheRateAndSavesNothingWhileIdle(int rowsPerSecond) {
    var rate = new SnapshotRate(rowsPerSecond, SnapshotRate.MAX_CHUNK_ROWS, () -> nanos);
    nanos += TimeUnit.HOURS.toNanos(1);
    int rows = 0;
    for (int millis = 0; millis < 100_000; millis++) {
      int chunk = rate.available();
      if (chunk > 0) {
        rate.consume(chunk);
      }
      rows += chunk;
      nanos += TimeUnit.MILLISECONDS.toNanos(1);
    }
    assertEquals(100.0 * rowsPerSecond, rows, rowsPerSecond);
  }

  @Test
  void withoutALimitEveryReadHasAWholeChunk() {
    var rate = new SnapshotRate(0, 500, () -> nanos);
    rate.consume(500);
    assertEquals(500, rate.available());
  }
}
