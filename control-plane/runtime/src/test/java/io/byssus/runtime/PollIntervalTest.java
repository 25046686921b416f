package io.byssus.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PollIntervalTest {
  @ParameterizedTest
  @CsvSource({"0, 20", "199, 20", "1000, 100", "5000, 500", "86400000, 500"})
  void theIntervalIsATenthOfTheWaitWithinItsBounds(long waitedMillis, long expectedMillis) {
    var nanos = new AtomicLong(Long.MAX_VALUE);
    var interval = new PollInterval(Duration.ofMillis(500), nanos::get);

    nanos.addAndGet(Duration.ofMillis(waitedMillis).toNanos());

    assertEquals(Duration.ofMillis(expectedMillis), interval.next());
  }

  @ParameterizedTest
  @CsvSource({"0, 5", "80, 8", "5000, 100"})
  void aCallerCanLowerTheMinimum(long waitedMillis, long expectedMillis) {
    var nanos = new AtomicLong();
    var interval = new PollInterval(Duration.ofMillis(100), nanos::get);

    nanos.addAndGet(Duration.ofMillis(waitedMillis).toNanos());

    assertEquals(Duration.ofMillis(expectedMillis), interval.next(Duration.ofMillis(5)));
  }
}
