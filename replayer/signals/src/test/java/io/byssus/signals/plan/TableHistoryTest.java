package io.byssus.signals.plan;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which rebuilds lack changes of a table that the served results need. */
final class TableHistoryTest {
  private static final long DAY_MS = Duration.ofDays(1).toMillis();
  private static final long NOW_MS = 20_000 * DAY_MS;

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # table's age, rows' age, keepFor (days), same generation, loss
          6,  ,   ,  true,  ''
          8,  ,   ,  true,  only a week
          30, ,   6, true,  ''
          30, ,   8, true,  only a week
          1,  ,   ,  false, no changes from before
          1,  ,   2, false, no changes from before
          3,  ,   2, false, ''
          5,  2,  3, true,  have expired
          5,  2,  1, true,  ''
          """)
  void agesDetermineTheLoss(long age, Long rowAge, Long keepFor, boolean same, String expected) {
    String loss =
        new TableHistory(
                "shop.a", NOW_MS - age * DAY_MS, Optional.ofNullable(rowAge).map(Duration::ofDays))
            .loss(NOW_MS, keepFor == null ? Long.MIN_VALUE : NOW_MS - keepFor * DAY_MS, same)
            .orElse("");
    assertTrue(expected.isEmpty() ? loss.isEmpty() : loss.contains(expected), loss);
  }
}
