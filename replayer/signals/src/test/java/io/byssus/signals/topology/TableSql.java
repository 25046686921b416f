package io.byssus.signals.topology;

import io.byssus.signals.topology.Scenario.Arrival;
import io.byssus.signals.topology.TableScenario.Logged;
import io.byssus.signals.topology.TableScenario.Use;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Computes the results of a {@link TableScenario} in DuckDB, from the records of its topics. */
record TableSql(SqlResults sql, TableScenario scenario) {
  /** A state is a row or its absence; a change is a state that differs from the one before. */
  private static final String CHANGES =
      """
      WITH clicks AS (
        SELECT j->>'user' AS usr, (j->>'time')::BIGINT AS t, (j->>'id')::BIGINT AS id,
          (j->>'item')::BIGINT AS item
        FROM arrivals WHERE topic = 'Clicks'),
      records AS (
        SELECT n, j->>'op' AS op, (j->>'id')::BIGINT AS id, j->>'row' AS r, (j->>'t')::BIGINT AS t,
          (j->>'begin')::BIGINT AS first, j->>'schema' AS digest
        FROM arrivals WHERE topic = 'table'),
      states AS (
        SELECT n, op, id, r, t FROM records WHERE id > 0
        UNION ALL
        SELECT c.n, 'swept', w.id, NULL, c.t FROM records c JOIN records w ON w.n < c.n
        WHERE c.id = 0 AND w.id > 0 GROUP BY c.n, w.id, c.t, c.first HAVING max(w.n) < c.first),
      changes AS (
        SELECT *, lead(t, 1, 1::BIGINT << 60) OVER (PARTITION BY id ORDER BY n) AS ends,
          CASE WHEN r IS NULL THEN 'delete' WHEN prior IS NULL AND ($DERIVED OR op <> 'u')
            THEN 'insert' ELSE 'update' END AS change
        FROM (SELECT *, lag(r) OVER (PARTITION BY id ORDER BY n) AS prior FROM states)
        WHERE r IS DISTINCT FROM prior)
      """;

  private static final String CAPTURED_ROWS =
      """
      , own AS (
        SELECT id, 0 AS n, id::VARCHAR AS name, r, '' AS change,
          epoch_ms((r->>'created')::TIMESTAMP) AS t
        FROM (SELECT id, n AS place, r FROM states)
        QUALIFY row_number() OVER (PARTITION BY id, r->>'guest', t ORDER BY place DESC) = 1)
      """;

  private static final String DERIVED_ROWS =
      CAPTURED_ROWS.replace("PARTITION BY id, r->>'guest', t", "PARTITION BY id");

  private static final String CHANGE_EVENTS =
      """
      , own AS (
        SELECT id, n, id || '/' || n AS name, coalesce(r, prior) AS r, change, t FROM changes
        WHERE contains('$KINDS', change) AND (op <> 'r' OR n IN (
          SELECT w.n FROM records w JOIN records e ON e.op = 'end' AND e.n < w.n
          GROUP BY w.n, w.digest HAVING w.digest = arg_max(e.digest, e.n) AND w.digest <> '')))
      """;

  private static final String EVENTS =
      """
      , events AS (
        SELECT r->>'guest' AS usr, t, {source: 1, id: id, n: n} AS tie, id AS serial, name, change,
          r->>'item' AS item, 'book' AS what, '' AS topic, (r->>'price')::DECIMAL(18, 2) AS price,
          r->>'page' AS page
        FROM own WHERE (r->>'guest') IS NOT NULL AND t IS NOT NULL
        UNION ALL
        SELECT usr, t, {source: 0, id: id, n: 0}, 0, '', '', '', 'search', '', 0, ''
        FROM clicks WHERE $CLICKS)
      """;

  private static final String SIGNALS =
      "SELECT 0, usr, iso(t) || '/' || name, json_object('value', page || change), t FROM events";

  private static final String LATEST =
      """
      SELECT 0, c.usr, iso(c.t) || '/' || c.id, json_object('value', (v.r->>'page') || v.id), c.t
      FROM clicks c JOIN changes v
        ON (v.r->>'item')::DECIMAL(18, 2) = c.item AND v.t <= c.t AND c.t < v.ends
      QUALIFY row_number() OVER (PARTITION BY c.id ORDER BY v.t DESC, v.id DESC) = 1
      """;

  /** The union of the periods in which a row of the user matches. */
  private static final String WHILE =
      """
      , periods AS (
        SELECT r->>'guest' AS usr, t, ends FROM changes
        WHERE (r->>'price')::DECIMAL(18, 2) > 4 AND (r->>'guest') IS NOT NULL AND t < ends),
      events AS (
        SELECT usr, t, 0 AS tie, 'search' AS what, '' AS topic FROM periods p
        WHERE NOT EXISTS (FROM periods o WHERE o.usr = p.usr AND o.t < p.t AND p.t <= o.ends)
        UNION
        SELECT usr, ends, 0, 'book', '' FROM periods p
        WHERE ends < 1::BIGINT << 60
          AND NOT EXISTS (FROM periods o WHERE o.usr = p.usr AND o.t <= p.ends AND p.ends < o.ends))
      """;

  List<SqlResults.Row> results(long nowMs) throws SQLException {
    List<Arrival> arrivals = new ArrayList<>();
    for (Logged one : scenario.log) {
      String json =
          "{\"op\":\"%s\",\"id\":%d,\"row\":%s,\"t\":%d,\"begin\":%d,\"schema\":\"%s\"}"
              .formatted(one.op(), one.id(), one.row(), one.timeMs(), one.begin(), one.schema());
      arrivals.add(new Arrival("table", one.timeMs(), json));
    }
    arrivals.addAll(scenario.clicks);
    sql.load(arrivals);
    String results =
        switch (scenario.use) {
          case ROWS -> (scenario.derived ? DERIVED_ROWS : CAPTURED_ROWS) + ofEvents();
          case CHANGES -> CHANGE_EVENTS + ofEvents();
          case LATEST -> LATEST;
          case WHILE -> WHILE + SqlResults.SEGMENTS;
        };
    long spanMs =
        scenario.use == Use.WHILE ? Duration.ofDays(36_500).toMillis() : TableScenario.SPAN_MS;
    return sql.rows(
        (CHANGES + results)
            .replace("$DERIVED", "" + scenario.derived)
            .replace("$KINDS", "" + scenario.changes)
            .replace("$CLICKS", "" + scenario.kind.equals("Segment"))
            .replace("$SPAN", "" + spanMs)
            .replace("$MOST", "2")
            .replace("$NOW", "" + nowMs)
            .replace("$EXIT_TOPIC", ""));
  }

  private String ofEvents() {
    return EVENTS
        + switch (scenario.kind) {
          case "Signal" -> SIGNALS;
          case "Segment" -> SqlResults.SEGMENTS;
          default -> SqlResults.SESSIONS + SqlResults.AGGREGATES;
        };
  }
}
