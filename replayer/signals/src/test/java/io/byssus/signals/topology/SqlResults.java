package io.byssus.signals.topology;

import io.byssus.signals.topology.Scenario.Arrival;
import io.byssus.signals.topology.Scenario.Ids;
import io.byssus.signals.topology.Scenario.Kind;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.duckdb.DuckDBAppender;
import org.duckdb.DuckDBConnection;

/** Computes the results of a scenario in DuckDB, from the JSON of its events. */
final class SqlResults implements AutoCloseable {
  /** A result; {@code anchorMs} is the time from which keepFor counts, or null. */
  record Row(int table, String user, String at, String json, Long anchorMs) {}

  private static final String PARSED =
      """
      valid AS (SELECT * REPLACE (CASE WHEN json_valid(j) THEN j END AS j) FROM arrivals),
      parsed AS (
        SELECT *, {source: topic, number: $NUMBER, id: id} AS tie FROM (
          SELECT n, topic, j->>'user' AS usr, (j->>'time')::BIGINT AS t, $ID AS id,
            j->>'id' AS serial, j->>'what' AS what, (j->>'item')::DOUBLE::BIGINT AS item,
            TRY_CAST(j->>'price' AS DECIMAL(18, 2)) AS price, j->>'page' AS page,
            (j->>'price') IS DISTINCT FROM 'n/a' AS summable
          FROM valid)
        WHERE t < epoch_ms(now()))
      """;

  private static final String SIGNALS =
      """
      SELECT 0, usr, iso(t) || '/' || id, json_object('value', arg_max(page, n)), t
      FROM parsed WHERE what <> 'view' AND page IS NOT NULL GROUP BY usr, t, id, tie
      QUALIFY row_number() OVER (PARTITION BY usr ORDER BY t DESC, tie DESC) <= $KEPT
      """;

  /**
   * arg_max skips nulls: a repeated event replaces only the values that it has. An event with an
   * unusable input counts in no value.
   */
  private static final String EVENTS =
      """
      , events AS (
        SELECT usr, t, tie, serial, item, what, topic,
          arg_max(price, n) AS price, arg_max(page, n) AS page
        FROM parsed WHERE summable OR NOT $SUMS GROUP BY ALL)
      """;

  static final String SESSIONS =
      """
      , marked AS (
        SELECT *, CASE WHEN t - lag(t) OVER w <= $SPAN THEN NULL ELSE t END AS begins
        FROM events WINDOW w AS (PARTITION BY usr ORDER BY t, tie)),
      grouped AS (SELECT *, max(begins) OVER (PARTITION BY usr ORDER BY t, tie) AS s FROM marked),
      bounds AS (SELECT usr, s, max(t) AS e, $NOW - max(t) <= $SPAN AS open FROM grouped GROUP BY ALL)
      """;

  static final String WINDOWS =
      """
      , grouped AS (
        SELECT * FROM (SELECT *, (t // $STEP - back) * $STEP AS s FROM events, range(21) r(back))
        WHERE t < s + $SPAN),
      bounds AS (SELECT DISTINCT usr, s, s + $SPAN AS e, s + $SPAN > $NOW AS open FROM grouped)
      """;

  static final String AGGREGATES =
      """
      , tops AS (
        SELECT usr, s, list({value: page, count: c} ORDER BY c DESC, page)[:$MOST] AS top
        FROM (SELECT usr, s, page, count(*) AS c FROM grouped WHERE page IS NOT NULL GROUP BY ALL)
        GROUP BY ALL),
      totals AS (
        SELECT usr, s, count(*) AS c, count(DISTINCT item) AS items,
          count(DISTINCT serial) AS serials, coalesce(sum(price), 0) AS total,
          (list(page ORDER BY t DESC, tie DESC) FILTER (page IS NOT NULL))[:$MOST] AS newest
        FROM grouped GROUP BY usr, s)
      SELECT 0, usr, iso(s),
        json_object('end', iso(e), 'open', open, 'count', c, 'items', items, 'serials', serials,
          'total', total, 'top', coalesce(top, []), 'last', coalesce(newest, [])), e
      FROM bounds JOIN totals USING (usr, s) LEFT JOIN tops USING (usr, s)
      """;

  static final String SEGMENTS =
      """
      , moves AS (
        SELECT usr, t, tie, what = 'search' AS enters FROM events
        WHERE what = 'search' OR (what = 'book' AND topic = '$EXIT_TOPIC')),
      marked AS (
        SELECT *, row_number() OVER w AS place,
          coalesce(lag(enters) OVER w AND t - lag(t) OVER w < $SPAN, false) AS continues,
          least(t + $SPAN, CASE WHEN NOT lead(enters) OVER w THEN lead(t) OVER w END) AS e
        FROM moves WINDOW w AS (PARTITION BY usr ORDER BY t, tie)),
      runs AS (
        SELECT *, count(*) FILTER (NOT continues) OVER (PARTITION BY usr ORDER BY place) AS run
        FROM marked WHERE enters),
      intervals AS (
        SELECT usr, min(t) AS s, arg_max(e, place) AS e FROM runs GROUP BY usr, run
        HAVING min(t) < arg_max(e, place))
      SELECT 0, usr, iso(s), json_object('end', iso(e)), e FROM intervals
      UNION ALL
      SELECT 1, usr, '', json_object('since', iso(max(s)), 'until', iso(max(e))), NULL
      FROM intervals WHERE e > $NOW GROUP BY usr
      UNION ALL
      SELECT 2, usr, iso(s) || '/entered', json_object('move', 'entered'), NULL FROM intervals
      UNION ALL
      SELECT 2, usr, iso(e) || '/left', json_object('move', 'left'), NULL
      FROM intervals WHERE e <= $NOW
      """;

  private static final String JOINS =
      """
      , newest AS (
        SELECT * FROM parsed
        QUALIFY row_number() OVER (PARTITION BY usr, t, tie ORDER BY n DESC) = 1),
      pairs AS (
        SELECT a.usr, a.t, a.id, a.item, a.what, b.t AS bt, b.tie AS btie, b.page,
          b.item AS bitem, b.what AS bwhat
        FROM (FROM newest WHERE topic <> 'listings') a
        LEFT JOIN (FROM newest WHERE topic = 'listings') b
          ON a.$KEY = b.$KEY AND b.t BETWEEN a.t - $BEFORE AND a.t + $AFTER
        QUALIFY row_number() OVER (PARTITION BY a.usr, a.t, a.id ORDER BY b.t DESC, b.tie DESC)
          <= $KEPT)
      """;

  private static final String REDUCTIONS =
      """
      SELECT 0, usr, iso(t) || '/' || id,
        json_object('item', item, 'count', count(bt), 'items', coalesce(sum(bitem), 0)::BIGINT,
          'same', count(*) FILTER (bwhat = what), 'booked', count(*) FILTER (bwhat = 'book') > 0,
          'newest', coalesce(last(bwhat ORDER BY bt, btie), '')), t
      FROM pairs GROUP BY usr, t, id, item HAVING $UNMATCHED OR count(bt) > 0
      """;

  /** The value fails if a joined event has no page; then there is no result. */
  private static final String PAGES =
      """
      SELECT 0, usr, iso(t) || '/' || id,
        json_object('item', item,
          'pages', coalesce(list(page ORDER BY bt, btie) FILTER (bt IS NOT NULL), [])), t
      FROM pairs GROUP BY usr, t, id, item
      HAVING count(page) = count(bt) AND ($UNMATCHED OR count(bt) > 0)
      """;

  private static final long NO_LIMIT = 1L << 50;

  private final DuckDBConnection database;

  SqlResults() throws SQLException {
    database = (DuckDBConnection) DriverManager.getConnection("jdbc:duckdb:");
    execute(
        "SET autoinstall_known_extensions = false; SET threads = 1; SET memory_limit = '512MB'");
    execute("CREATE MACRO iso(ms) AS strftime(epoch_ms(ms::BIGINT), '%Y-%m-%dT%H:%M:%S.%gZ')");
  }

  /** All results at a time, including those that keepFor has ended. */
  List<Row> of(Scenario scenario, long nowMs) throws SQLException {
    load(scenario.arrivals);
    return rows(query(scenario, nowMs));
  }

  /** Fills the table {@code arrivals}. */
  void load(List<Arrival> arrivals) throws SQLException {
    execute("CREATE OR REPLACE TABLE arrivals (n BIGINT, topic VARCHAR, j VARCHAR)");
    try (DuckDBAppender rows = database.createAppender("main", "arrivals")) {
      long number = 0;
      for (Arrival event : arrivals) {
        String json = event.json().replace(Scenario.UNUSED_FIELD, "");
        rows.beginRow().append(number++).append(event.topic()).append(json).endRow();
      }
    }
  }

  List<Row> rows(String query) throws SQLException {
    List<Row> results = new ArrayList<>();
    try (Statement statement = database.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      while (rows.next()) {
        results.add(
            new Row(
                rows.getInt(1),
                rows.getString(2),
                rows.getString(3),
                rows.getString(4),
                rows.getObject(5) == null ? null : rows.getLong(5)));
      }
    }
    return results;
  }

  private static String query(Scenario scenario, long nowMs) {
    Kind kind = scenario.kind;
    String results =
        switch (kind) {
          case PLAIN, NEWEST -> SIGNALS;
          case SESSION -> EVENTS + SESSIONS + AGGREGATES;
          case WINDOWS -> EVENTS + WINDOWS + AGGREGATES;
          case SEGMENT -> EVENTS + SEGMENTS;
          case JOIN, LATEST -> JOINS + (scenario.reduces ? REDUCTIONS : PAGES);
        };
    String id =
        scenario.ids == Ids.OFFSETS
            ? "'0-' || (row_number() OVER (PARTITION BY topic ORDER BY n) - 1)"
            : "(j->>'id')";
    if (scenario.topics.size() > 1) {
      id = "CASE WHEN topic = 'listings' THEN '' ELSE topic || '/' END || " + id;
    }
    boolean latest = kind == Kind.LATEST;
    long kept = kind == Kind.NEWEST ? scenario.most : latest ? 1 : NO_LIMIT;
    return ("WITH " + PARSED + results)
        .replace("$ID", id)
        .replace("$SUMS", "" + (kind != Kind.SEGMENT))
        .replace("$NUMBER", scenario.ids == Ids.HEX ? "0" : "regexp_extract(id, '\\d+$')::BIGINT")
        .replace("$SPAN", "" + scenario.spanMs)
        .replace("$STEP", "" + scenario.stepMs)
        .replace("$MOST", "" + scenario.most)
        .replace("$NOW", "" + nowMs)
        .replace("$KEPT", "" + kept)
        .replace("$EXIT_TOPIC", scenario.topics.get(0))
        .replace("$KEY", scenario.joinByUser ? "usr" : "item")
        .replace("$BEFORE", "" + (latest && !scenario.limitsLatest ? NO_LIMIT : scenario.spanMs))
        .replace("$AFTER", "" + (latest ? 0 : scenario.spanMs))
        .replace("$UNMATCHED", "" + scenario.unmatched);
  }

  void execute(String sql) throws SQLException {
    try (Statement statement = database.createStatement()) {
      statement.execute(sql);
    }
  }

  @Override
  public void close() throws SQLException {
    database.close();
  }
}
