package io.byssus.signals.topology;

import io.byssus.signals.topology.ChainScenario.Link;
import io.byssus.signals.topology.ChainScenario.Source;
import io.byssus.signals.topology.Scenario.Kind;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;

/** Computes each definition of a chain in DuckDB, from the final results of those before it. */
record ChainSql(SqlResults sql, ChainScenario scenario) {
  @SuppressWarnings("InlineFormatString")
  private static final String TOPIC =
      """
      SELECT j->>'user' AS "user", (j->>'time')::BIGINT AS "time", j->>'id' AS id,
        (j->>'item')::BIGINT AS item, (j->>'n')::BIGINT AS n, j->>'owner' AS "owner",
        (j->>'at')::BIGINT AS "at", j->>'ref' AS "ref", j->>'page' AS page
      FROM arrivals a WHERE topic = '%s'
      QUALIFY row_number() OVER (PARTITION BY j->>'id' ORDER BY a.n DESC) = 1
      """;

  private static final String COPY =
      """
      SELECT usr AS "user", t AS "time", id, item, n + 1 AS n, "owner", "at", "ref", page FROM own
      """;

  /** If the copies of an event have different join keys, the greatest key has the result. */
  private static final String JOIN =
      """
      , pairs AS (
        SELECT a.*, b.t AS bt, b.id AS bid, b.n AS bn, b."owner" AS bowner, b.page AS bpage
        FROM own a LEFT JOIN joined b ON a.k = b.usr AND b.t BETWEEN a.t - $BEFORE AND a.t + $AFTER
        QUALIFY row_number() OVER (PARTITION BY a.k, a.usr, a.t, a.id ORDER BY b.t DESC, b.id DESC)
          <= $KEPT),
      lists AS (
        SELECT k, usr, t, id, item, n, "owner", "at", "ref", page, count(bt) AS c,
          coalesce(sum(bn), 0)::BIGINT AS total, list(bowner ORDER BY bt, bid) AS owners,
          list(bpage ORDER BY bt, bid) AS pages
        FROM pairs GROUP BY ALL)
      SELECT usr AS "user", t AS "time", id, (item + c) % 3 AS item, (n + total) % 50 AS n,
        if(c > 0, owners[-1], "owner") AS "owner", "at" + c % 3 * 1000 AS "at", "ref",
        if(c > 0, pages[1], page) AS page
      FROM lists WHERE $UNMATCHED OR c > 0
      QUALIFY row_number() OVER (PARTITION BY usr, t, lists.id ORDER BY k DESC) = 1
      """;

  @SuppressWarnings("InlineFormatString")
  private static final String SIGNALS =
      """
      SELECT 0, "user", iso("time") || '/' || id,
        json_object('item', item, 'n', n, 'owner', "owner", 'at', "at", 'ref', "ref", 'page', page),
        "time"
      FROM %s QUALIFY row_number() OVER (PARTITION BY "user" ORDER BY "time" DESC, id DESC) <= %d
      """;

  private static final String EVENTS =
      """
      , events AS (
        SELECT usr, t, {id: id, exits: k = 'book'} AS tie, "ref" AS serial, item, k AS what,
          '' AS topic, n AS price, page
        FROM own)
      """;

  private static final String MOVE =
      "CASE n % 5 WHEN 0 THEN 'book' WHEN 1 THEN 'view' ELSE 'search' END";

  private static final long NO_LIMIT = 1L << 50;

  /** Makes a table of each topic. */
  void load() throws SQLException {
    sql.load(scenario.arrivals);
    for (String topic : ChainScenario.TOPICS) {
      sql.execute("CREATE OR REPLACE TABLE " + topic + " AS " + TOPIC.formatted(topic));
    }
  }

  /** The results of the next definition. A signal's table also has those that have expired. */
  List<SqlResults.Row> results(Link link, long nowMs) throws SQLException {
    String query =
        switch (link.kind()) {
          case SESSION -> own(link, "''") + EVENTS + SqlResults.SESSIONS + SqlResults.AGGREGATES;
          case WINDOWS -> own(link, "''") + EVENTS + SqlResults.WINDOWS + SqlResults.AGGREGATES;
          case SEGMENT -> own(link, MOVE) + EVENTS + SqlResults.SEGMENTS;
          case PLAIN, NEWEST -> signal(link, own(link, "''") + COPY);
          case JOIN, LATEST -> signal(link, join(link));
        };
    return sql.rows(
        query
            .replace("$SPAN", "" + scenario.spanMs)
            .replace("$STEP", "" + scenario.stepMs)
            .replace("$MOST", "" + scenario.most)
            .replace("$NOW", "" + nowMs)
            .replace("$EXIT_TOPIC", ""));
  }

  private String signal(Link link, String query) throws SQLException {
    sql.execute("CREATE OR REPLACE TABLE " + link.name() + " AS " + query);
    return SIGNALS.formatted(link.name(), link.kind() == Kind.NEWEST ? scenario.most : NO_LIMIT);
  }

  private String join(Link link) {
    boolean latest = link.kind() == Kind.LATEST;
    return own(link, "\"" + link.to() + "\"::VARCHAR")
        + ", joined AS (%s)".formatted(events(List.of(link.joined()), "''"))
        + JOIN.replace(
                "$BEFORE", "" + (latest && !scenario.limitsLatest ? NO_LIMIT : scenario.spanMs))
            .replace("$AFTER", "" + (latest ? 0 : scenario.spanMs))
            .replace("$KEPT", "" + (latest ? 1 : NO_LIMIT))
            .replace("$UNMATCHED", "" + link.unmatched());
  }

  private String own(Link link, String key) {
    return "WITH own AS (FROM (%s) WHERE usr <> '%s')"
        .formatted(events(link.sources(), key), scenario.forgotten);
  }

  /** Of the results that give the same event, the latest counts. */
  private static String events(List<Source> sources, String key) {
    String all =
        sources.stream()
            .map(
                source ->
                    """
                    SELECT "%s"::VARCHAR AS usr, "%s" AS t, '%s' || s."%s" AS id, %s AS k,
                      {t: "time", id: s.id, usr: "user"} AS origin, item, n, "owner", "at", "ref", page
                    FROM %s s WHERE %s
                    """
                        .formatted(
                            source.user(),
                            source.time(),
                            sources.size() > 1 ? source.name() + "/" : "",
                            source.id(),
                            key,
                            source.name(),
                            source.filters() ? "n % 3 <> 0" : "true"))
            .collect(Collectors.joining(" UNION ALL "));
    return "SELECT * FROM (%s) QUALIFY row_number() OVER (PARTITION BY usr, t, id, k ORDER BY origin DESC) = 1"
        .formatted(all);
  }
}
