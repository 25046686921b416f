package io.byssus.signals.topology;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.Maps;
import io.byssus.expressions.JsonNumbers;
import io.byssus.expressions.JsonValues;
import io.byssus.model.ErrorValue;
import io.byssus.signals.spec.AggregateSpec;
import java.math.BigDecimal;
import java.math.MathContext;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Computes the values of an Aggregate in DuckDB, and compares observations with them. */
final class AggregateSql implements AutoCloseable {
  /** All eight functions; V is the variable. */
  static final String VALUES =
      """
      values: [{name: priced, compute: count, of: V.price}, {name: total, compute: sum, of: V.price},
        {name: mean, compute: avg, of: V.price}, {name: low, compute: min, of: V.price},
        {name: high, compute: max, of: V.price}, {name: first, compute: min, of: V.page},
        {name: pages, compute: distinct, of: V.page}, {name: best, compute: top, of: V.page, most: 2},
        {name: recent, compute: last, of: V.page, most: 2}]
      """;

  /** The price of a row in which capture has replaced it by an error value. */
  static final String UNKNOWN_PRICE = "unknown";

  /** The page of a row on which the definition's filter fails. */
  static final String UNFILTERABLE = "unfilterable";

  private static final Set<String> OF_PRICE = Set.of("priced", "total", "mean", "low", "high");

  private static final String QUERY =
      """
      WITH known AS (
        SELECT * REPLACE (TRY_CAST(price AS DECIMAL(18, 2)) AS price), price = 'unknown' AS unknown
        FROM probes p JOIN arrivals a ON a.k = p.key AND a.n < p.seen),
      inside AS (
        SELECT * FROM known
        WHERE NOT EXISTS (
            SELECT 1 FROM arrivals l
            WHERE l.usr = known.usr AND l.t = known.t AND l.id = known.id
              AND l.n > known.n AND l.n < known.seen)
          AND t >= until - size AND t < until),
      tops AS (
        SELECT probe, list({value: page, count: c} ORDER BY c DESC, page)[:2] AS best
        FROM (SELECT probe, page, count(*) AS c FROM inside WHERE page IS NOT NULL GROUP BY ALL)
        GROUP BY ALL),
      totals AS (
        SELECT probe, count(*) AS items, count(price) AS priced, sum(price) AS total,
          min(price) AS low, max(price) AS high, min(page) AS smallest, count(DISTINCT page) AS pages,
          bool_or(unknown) AS unknown, bool_or(page = 'unfilterable') AS unfilterable,
          (list(page ORDER BY t DESC, usr DESC, id DESC) FILTER (page IS NOT NULL))[:2] AS recent
        FROM inside GROUP BY ALL)
      SELECT coalesce(total, 0), coalesce(priced, 0), json_object(
        'count', coalesce(items, 0), 'priced', coalesce(priced, 0), 'total', coalesce(total, 0),
        'low', low, 'high', high, 'first', smallest, 'pages', coalesce(pages, 0),
        'best', coalesce(best, []), 'recent', coalesce(recent, []))::VARCHAR,
        unknown, unfilterable
      FROM probes LEFT JOIN totals USING (probe) LEFT JOIN tops USING (probe) ORDER BY probe
      """;

  private final Connection connection = DriverManager.getConnection("jdbc:duckdb:");
  private final List<String> arrivals = new ArrayList<>();
  private final List<Observation> observations = new ArrayList<>();

  private record Observation(String what, String key, long timeMs, int seen, String values) {}

  AggregateSql() throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute("SET threads = 1");
    }
  }

  /** An event, or with the time 0 a row. It replaces an earlier one; a null key deletes that. */
  void arrive(String key, String user, long timeMs, long id, String price, String page) {
    arrivals.add(
        "(%d, %s, %s, %d, %d, %s, %s)"
            .formatted(
                arrivals.size(), text(key), text(user), timeMs, id, text(price), text(page)));
  }

  private static String text(String value) {
    return value == null ? "NULL" : "'" + value.replace("'", "''") + "'";
  }

  /** Values that must be those of the arrivals so far, in windows that end at a time. */
  void observe(String what, String key, long timeMs, String values) {
    observations.add(new Observation(what, key, timeMs, arrivals.size(), values));
  }

  /** Checks and discards the observations and arrivals. */
  void verify(AggregateSpec spec) throws SQLException {
    List<String> probes = new ArrayList<>();
    for (Observation one : observations) {
      for (int w = 0; w < spec.windows().size(); w++) {
        long sizeMs = spec.isOverTable() ? one.timeMs() : spec.over().get(w).sizeMs();
        probes.add(
            "(%d, %s, %d, %d, %d)"
                .formatted(probes.size(), text(one.key()), one.timeMs(), sizeMs, one.seen()));
      }
    }
    try (Statement statement = connection.createStatement()) {
      statement.execute(
          "CREATE OR REPLACE TABLE arrivals (n INT, k TEXT, usr TEXT, t BIGINT, id BIGINT, price"
              + " TEXT, page TEXT)");
      statement.execute(
          "CREATE OR REPLACE TABLE probes (probe INT, key TEXT, until BIGINT, size BIGINT, seen"
              + " INT)");
      statement.execute("INSERT INTO arrivals VALUES " + String.join(",", arrivals));
      statement.execute("INSERT INTO probes VALUES " + String.join(",", probes));
      try (ResultSet rows = statement.executeQuery(QUERY)) {
        for (Observation one : observations) {
          assertEquals(
              JsonNumbers.canonical(expected(spec, rows)),
              JsonNumbers.canonical(
                  Maps.transformValues(
                      parse(one.values()), value -> ErrorValue.is(value) ? "ERROR" : value)),
              one::toString);
        }
      }
    }
    arrivals.clear();
    observations.clear();
  }

  private static Map<String, Object> expected(AggregateSpec spec, ResultSet rows)
      throws SQLException {
    Map<String, Object> expected = new HashMap<>();
    for (String suffix : spec.windows().stream().map(AggregateSpec.Window::suffix).toList()) {
      rows.next();
      BigDecimal count = rows.getBigDecimal(2);
      // DuckDB's avg is a double.
      BigDecimal mean =
          count.signum() == 0 ? null : rows.getBigDecimal(1).divide(count, MathContext.DECIMAL64);
      boolean unknown = rows.getBoolean(4);
      boolean unfilterable = rows.getBoolean(5);
      parse("{\"mean\":" + mean + "," + rows.getString(3).substring(1))
          .forEach(
              (name, value) ->
                  expected.put(
                      name + suffix,
                      unfilterable || (unknown && OF_PRICE.contains(name)) ? "ERROR" : value));
    }
    return expected;
  }

  private static Map<String, Object> parse(String json) {
    return JsonValues.readObject(json.getBytes(UTF_8));
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
