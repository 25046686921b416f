package io.byssus.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.testkit.RandomRuns;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimeFormatTest {
  private static final TimeFormat DEFAULT = TimeFormat.of(null, null);

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          2026-11-22T10:00:00Z|||2026-11-22T10:00:00Z
          2026-11-22T10:00:00.120Z|||2026-11-22T10:00:00.120Z
          2026-11-22 10:00:00+0000|||2026-11-22T10:00:00Z
          2026-11-22 11:00:00.123456+01|||2026-11-22T10:00:00.123456Z
          2026-11-22 10:00:00 UTC|||2026-11-22T10:00:00Z
          2026-11-22 04:30:00 -0530|||2026-11-22T10:00:00Z
          2026-11-22 11:00:00.5 +0100 CET|||2026-11-22T10:00:00.500Z
          2026-11-22T11:00+01:00[Europe/Berlin]|||2026-11-22T10:00:00Z
          2026-11-22t10:00:00,25z|||2026-11-22T10:00:00.250Z
          2026-11-22T10:00:00Z||Asia/Tokyo|2026-11-22T10:00:00Z
          2026-07-22 12:00:00||Europe/Berlin|2026-07-22T10:00:00Z
          2026-10-25 02:30:00||Europe/Berlin|2026-10-25T00:30:00Z
          2026-11-22||UTC|2026-11-22T00:00:00Z
          1795341600000|||2026-11-22T10:00:00Z
          1795341600.25|seconds||2026-11-22T10:00:00.250Z
          1.7953416E9|seconds||2026-11-22T10:00:00Z
          1795341600000001|microseconds||2026-11-22T10:00:00.000001Z
          1795341600000000001|nanoseconds||2026-11-22T10:00:00.000000001Z
          20261122|milliseconds||1970-01-01T05:37:41.122Z
          20000000|||1970-01-01T05:33:20Z
          807256800|seconds||1995-08-01T06:00:00Z
          """)
  void readsWhatProducersWrite(String text, String unit, String zone, Instant expected) {
    assertEquals(expected, TimeFormat.of(unit, zone).toInstant(text));
    if (text.matches("\\d+")) {
      assertEquals(expected, TimeFormat.of(unit, zone).toInstant(Long.valueOf(text)));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1795341600||set timeUnit to seconds
          807256800||set timeUnit to seconds
          1795341600000000||set timeUnit to microseconds
          1795341600000000000||set timeUnit to nanoseconds
          1795341600000|seconds|set timeUnit to milliseconds
          1795341600000|microseconds|set timeUnit to milliseconds
          1795341600000000|nanoseconds|set timeUnit to microseconds
          -1||is implausible
          20261122||looks like a date
          202611221000||looks like a date
          20261122100000||looks like a date
          2026-11-22 10:00:00||has no UTC offset; set timeZone
          2026-11-22 10:00:00 CET||is neither a number nor a timestamp such as
          11/22/2026 10:00||is neither a number nor a timestamp such as
          2026-02-30T10:00:00Z||is invalid
          2026-11-22T10:00:00+25:00||is invalid
          0001-01-01T00:00:00Z||is not within the years 1900 to 9999
          """)
  void rejectsWhatItWouldHaveToGuess(String text, String unit, String reason) {
    String message =
        assertThrows(IllegalArgumentException.class, () -> TimeFormat.of(unit, null).toMillis(text))
            .getMessage();
    assertTrue(message.contains(reason), message);
  }

  @Test
  void rejectsOtherValuesAndSettings() {
    assertThrows(IllegalArgumentException.class, () -> DEFAULT.toMillis(Double.NaN));
    assertThrows(IllegalArgumentException.class, () -> DEFAULT.toMillis(true));
    assertThrows(IllegalArgumentException.class, () -> TimeFormat.of("days", null));
    assertThrows(IllegalArgumentException.class, () -> TimeFormat.of(null, "Berlin"));
  }

  @Test
  @Tag("random")
  void readsWhatJavaWrites() {
    String[] patterns = {
      "uuuu-MM-dd'T'HH:mm:ss.SSSXXX", "uuuu-MM-dd HH:mm:ss.SSSZ", "uuuu-MM-dd HH:mm:ss.SSSSSS X"
    };
    RandomRuns.of("times", 2_000, 500_000)
        .run(
            seed -> {
              var random = new SplittableRandom(seed.value());
              long millis = random.nextLong(600_000_000_000L, 4_000_000_000_000L);
              int quarters = random.nextBoolean() ? 0 : random.nextInt(-48, 56);
              String text =
                  DateTimeFormatter.ofPattern(patterns[random.nextInt(patterns.length)])
                      .format(
                          Instant.ofEpochMilli(millis)
                              .atOffset(ZoneOffset.ofTotalSeconds(quarters * 900)));
              assertEquals(millis, DEFAULT.toMillis(text), text);
              assertEquals(millis, TimeFormat.of("seconds", null).toMillis(millis / 1e3));
            });
  }
}
