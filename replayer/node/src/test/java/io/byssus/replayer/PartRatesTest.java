package io.byssus.replayer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.internal.v1.GenerationReport;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PartRatesTest {
  private final PartRates rates = new PartRates();

  private double rate(long second, long records) {
    var report =
        GenerationReport.newBuilder()
            .addParts(PartStatus.newBuilder().setPart("events").setRecords(records));
    rates.addTo(report, TimeUnit.SECONDS.toNanos(second));
    return report.getParts(0).getRecordsPerSecond();
  }

  @Test
  void theRateCoversTheLastTenSeconds() {
    assertEquals(0, rate(0, 7_000));
    assertEquals(100, rate(1, 7_100));
    for (int second = 2; second < 10; second++) {
      rate(second, 7_100);
    }
    assertEquals(10, rate(10, 7_100));
    assertEquals(0, rate(11, 7_100));
  }

  @Test
  void aCountThatFallsBeginsANewWindow() {
    rate(0, 1_000);
    assertEquals(0, rate(1, 5));
    assertEquals(20, rate(2, 25));
  }
}
