package io.byssus.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.proto.admin.v1.DiskUsage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DiskMeterTest {
  @Test
  void aDirectoryThatDoesNotExistYetIsMeasuredOnItsParentsDisk(@TempDir Path parent) {
    DiskUsage usage = new DiskMeter(parent.resolve("a/b"), System::nanoTime).measure();
    assertEquals("", usage.getError());
    assertEquals(parent.resolve("a/b").toString(), usage.getPath());
    assertTrue(usage.getFreeBytes() > 0 && usage.getFreeBytes() <= usage.getTotalBytes());
  }

  @Test
  void aFailedMeasurementIsReportedAndRepeated(@TempDir Path parent) throws IOException {
    Path directory = Files.createDirectory(parent.resolve("data"));
    DiskMeter meter = new DiskMeter(directory, System::nanoTime);
    meter.measure();
    Files.delete(directory);
    assertTrue(meter.measure().getError().startsWith("its space cannot be measured"));
    Files.createDirectory(directory);
    assertEquals("", meter.measure().getError());
  }

  @Test
  void aSteadyRateIsExtrapolatedAfterAMinute() {
    assertEquals(OptionalLong.empty(), predict(50, second -> 1_000_000 - 100 * second));
    assertEquals(OptionalLong.of(9_940), predict(60, second -> 1_000_000 - 100 * second));
  }

  @Test
  void onlyTheLastTenMinutesCount() {
    assertEquals(
        OptionalLong.empty(), predict(3_600, second -> 1_000_000 - 100 * Math.min(second, 3_000)));
  }

  @Test
  void oneStepIsNoTrendWheneverItHappens() {
    for (int at = 1; at < 600; at += 7) {
      int step = at;
      assertEquals(OptionalLong.empty(), predict(600, second -> second < step ? 900_000 : 100_000));
    }
  }

  @Test
  void growthInStepsIsATrend() {
    long seconds = predict(600, second -> 1_000_000 - second / 60 * 6_000).orElseThrow();
    assertTrue(seconds > 8_000 && seconds < 11_000, () -> seconds + " s instead of about 9,400");
  }

  @Test
  void aDiskThatEmptiesOrLastsForMonthsHasNoPrediction() {
    assertEquals(OptionalLong.empty(), predict(600, second -> 1_000 + second));
    assertEquals(OptionalLong.empty(), predict(600, second -> 10_000_000 - second));
  }

  private static OptionalLong predict(int seconds, LongUnaryOperator freeBytes) {
    DiskTrend trend = new DiskTrend();
    OptionalLong last = OptionalLong.empty();
    for (int second = 0; second <= seconds; second++) {
      last = trend.fullInSeconds(TimeUnit.SECONDS.toNanos(second), freeBytes.applyAsLong(second));
    }
    return last;
  }
}
