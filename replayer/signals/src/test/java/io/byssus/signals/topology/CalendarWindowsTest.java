package io.byssus.signals.topology;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares calendar windows with DuckDB, whose time zones come from ICU and not from the JDK. */
final class CalendarWindowsTest {
  private static final long QUARTER_HOUR = 900_000;
  private static final long DAY = 86_400_000;

  /**
   * Groups the events by their local dates. A window's bounds are found by reading the local date
   * every quarter of an hour, so nothing here converts a local time to an instant.
   */
  private static final String WINDOWS =
      """
      WITH clock AS (
        SELECT local_date(t) AS d, min(t) AS t
        FROM range($NOW - 200 * 86400000::BIGINT, $NOW + 200 * 86400000::BIGINT, 900000) r(t) GROUP BY d),
      spans AS (
        SELECT (DATE '$ORIGIN' + INTERVAL (n * $STEP) $UNIT)::DATE AS d0,
          (DATE '$ORIGIN' + INTERVAL (n * $STEP + $SIZE) $UNIT)::DATE AS d1
        FROM range(21000) r(n)),
      counted AS (
        SELECT d0, d1, count(*) AS c
        FROM (SELECT local_date(unnest($TIMES)) AS d) JOIN spans ON d >= d0 AND d < d1
        WHERE d0 IN (SELECT d FROM clock) GROUP BY ALL),
      bounds AS (
        SELECT c, (SELECT t FROM clock WHERE d = d0) AS s,
          (SELECT min(t) FROM clock WHERE d >= d1) AS e FROM counted)
      SELECT 'ada ' || iso(s), json_object('end', iso(e), 'open', e > $NOW, 'count', c) FROM bounds
      """;

  @TempDir private Path state;

  /** Each zone changes its offset near the given day, or has one that is no whole hour. */
  @ParameterizedTest
  @CsvSource({
    "Europe/Berlin,       2024-03-31, day,   1, 1, 1970-01-01,",
    "America/St_Johns,    2023-11-05, day,   7, 2, 1970-01-01,",
    "America/Sao_Paulo,   2018-11-04, day,   1, 1, 1970-01-01,",
    "America/Havana,      2023-11-05, day,   2, 1, 1970-01-01,",
    "Pacific/Apia,        2011-12-30, day,   3, 1, 1970-01-01,",
    "Australia/Lord_Howe, 2024-04-07, week,  1, 1, 1969-12-29,",
    "Asia/Kathmandu,      2023-12-31, week,  4, 2, 1969-12-28, sunday",
    "Asia/Kolkata,        2024-02-29, month, 1, 1, 1970-01-01,",
    "America/New_York,    2023-03-01, month, 3, 1, 1970-01-01,",
    "Europe/London,       2023-10-01, month, 3, 3, 1970-01-01,"
  })
  void windowsFollowTheZonesCalendar(
      String zone, String day, String unit, int size, int step, String origin, String weekStart)
      throws SQLException {
    long nowMs = Instant.parse(day + "T12:00:00Z").toEpochMilli();
    List<Long> times = times(new Random(zone.hashCode()), nowMs);
    String spec =
        "calendar: {unit: %s, size: %d, step: %d, timeZone: %s%s}"
            .formatted(
                unit, size, step, zone, weekStart == null ? "" : ", weekStart: " + weekStart);
    String query =
        WINDOWS
            .replace("$NOW", "" + nowMs)
            .replace("$ORIGIN", origin)
            .replace("$STEP", "" + step)
            .replace("$SIZE", "" + size)
            .replace("$UNIT", unit)
            .replace("$TIMES", times.toString());
    try (var run = new TopologyRun("Session", spec, state)) {
      times.subList(0, 100).forEach(time -> add(run, time));
      run.reach(nowMs - 2 * DAY);
      times.subList(100, times.size()).forEach(time -> add(run, time));
      run.reach(nowMs);
      assertEquals(expected(zone, query), run.rows());
    }
  }

  /** Half of them lie within three days; all are on a quarter of an hour or just before it. */
  private static List<Long> times(Random random, long centreMs) {
    return IntStream.range(0, 200)
        .mapToLong(i -> (i % 2 == 0 ? 3 : 70) * DAY / QUARTER_HOUR)
        .map(reach -> centreMs + random.nextLong(-reach, reach) * QUARTER_HOUR - random.nextInt(2))
        .boxed()
        .toList();
  }

  private static void add(TopologyRun run, long timeMs) {
    run.add("{\"user\":\"ada\",\"time\":" + timeMs + "}");
  }

  private static Map<String, String> expected(String zone, String query) throws SQLException {
    Map<String, String> windows = new TreeMap<>();
    try (Connection database = DriverManager.getConnection("jdbc:duckdb:");
        Statement statement = database.createStatement()) {
      statement.execute(
          """
          SET autoinstall_known_extensions = false; SET threads = 1; SET memory_limit = '256MB';
          CREATE MACRO iso(ms) AS strftime(epoch_ms(ms::BIGINT), '%Y-%m-%dT%H:%M:%S.%gZ');
          CREATE MACRO local_date(ms) AS timezone('$ZONE', make_timestamptz(ms * 1000))::DATE
          """
              .replace("$ZONE", zone));
      try (ResultSet rows = statement.executeQuery(query)) {
        while (rows.next()) {
          windows.put(rows.getString(1), rows.getString(2));
        }
      }
    }
    return windows;
  }

  @Test
  void aDayThatHasBegunContinuesIfTheClockReturnsToThePreviousDate() {
    String spec = "calendar: {unit: day, timeZone: America/St_Johns}";
    try (var run = new TopologyRun("Session", spec, state)) {
      // At 00:01 on 7 November 2010, which is 02:31 UTC, the clock was set to 23:01.
      add(run, Instant.parse("2010-11-07T03:00:00Z").toEpochMilli());
      assertEquals(
          Map.of(
              "ada 2010-11-07T02:30:00.000Z",
              "{\"end\":\"2010-11-08T03:30:00.000Z\",\"open\":true,\"count\":1}"),
          run.rows());
    }
  }

  @Test
  void forgettingAUserWithdrawsTheOpenMonth() {
    String spec = "calendar: {unit: month, timeZone: Europe/Berlin}";
    long lastHourMs = Instant.parse("2023-10-31T22:30:00Z").toEpochMilli();
    try (var run = new TopologyRun("Session", spec, state)) {
      add(run, lastHourMs - DAY);
      assertEquals(1, run.rows().size());
      run.trial().forget("ada", lastHourMs);
      assertEquals(Map.of(), run.rows());
    }
  }
}
