package io.byssus.simulation.graph;

import io.byssus.simulation.graph.Sources.Logged;
import io.byssus.simulation.graph.Sources.Row;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import org.duckdb.DuckDBAppender;
import org.duckdb.DuckDBConnection;

/** Computes the results of generations in DuckDB, from the generated source data alone. */
final class Oracle implements AutoCloseable {
  private static final String COLUMNS =
      "source VARCHAR, id BIGINT, guest BIGINT, item BIGINT, n BIGINT, t BIGINT";

  /**
   * The real changes of a table, from the records that some compactions have left. {@code state} is
   * the row until {@code ends}, or NULL. A deletion has the last values in {@code shown}.
   */
  private static final String CHANGES =
      """
      CREATE MACRO changes(tbl, compactions) AS TABLE
      WITH records AS (FROM log WHERE source = tbl AND removed_by > compactions),
      states AS (
        SELECT id, pos, op, committed,
          CASE WHEN op IN ('c', 'u', 'r') THEN {guest: guest, item: item, n: n, t: t} END AS state
        FROM records WHERE op <> 'sweep'
        UNION ALL
        SELECT w.id, s.pos, 'd', s.committed, NULL
        FROM records s JOIN records w ON w.part = s.part AND w.pos < s.pos
        WHERE s.op = 'sweep' AND w.op <> 'sweep'
        GROUP BY w.id, s.pos, s.committed, s.sweeps_before HAVING max(w.pos) < s.sweeps_before)
      SELECT *, coalesce(state, prior) AS shown,
        lead(committed, 1, 1::BIGINT << 60) OVER (PARTITION BY id ORDER BY pos) AS ends
      FROM (SELECT *, lag(state) OVER (PARTITION BY id ORDER BY pos) AS prior FROM states)
      WHERE state IS DISTINCT FROM prior
      """;

  /** Pads numbers with zeros, so that e9 sorts before e10. */
  private static final String NATURAL_ORDER =
      """
      CREATE MACRO nat(id) AS
        regexp_replace(regexp_replace(id, '(\\d+)', '000000\\1', 'g'), '0*(\\d{6})', '\\1', 'g')
      """;

  /** A result that has not expired; {@code json} is null if only its key is determined. */
  record Result(String json, long expiresMs) {}

  private final DuckDBConnection database;

  Oracle() throws SQLException {
    database = (DuckDBConnection) DriverManager.getConnection("jdbc:duckdb:");
    execute("SET autoinstall_known_extensions = false; SET threads = 1");
    execute("SET memory_limit = '512MB'");
    execute("CREATE MACRO iso(ms) AS strftime(epoch_ms(ms::BIGINT), '%Y-%m-%dT%H:%M:%S.%gZ')");
    execute(NATURAL_ORDER);
    createTables();
    execute(CHANGES);
  }

  private void createTables() throws SQLException {
    execute(
        """
        CREATE OR REPLACE TABLE events ($ROW);
        CREATE OR REPLACE TABLE rows ($ROW);
        CREATE OR REPLACE TABLE log ($ROW, op VARCHAR, part BIGINT, pos BIGINT, committed BIGINT,
          sweeps_before BIGINT, removed_by BIGINT);
        CREATE OR REPLACE TABLE results (generation BIGINT, pk VARCHAR, sk VARCHAR, t BIGINT,
          item BIGINT, n BIGINT, expires BIGINT, doc VARCHAR)
        """
            .replace("$ROW", COLUMNS));
  }

  /** Replaces all data. */
  void load(Sources sources) throws SQLException {
    createTables();
    load("events", sources.events);
    load("rows", sources.tables.values().stream().flatMap(one -> one.values().stream()).toList());
    try (DuckDBAppender to = database.createAppender("main", "log")) {
      for (Logged one : sources.log) {
        begin(to, one.row())
            .append(one.op())
            .append((long) one.place().partition())
            .append(one.place().offset())
            .append(one.commitMs())
            .append(one.before())
            .append((long) sources.removedBy.getOrDefault(one.place(), Integer.MAX_VALUE))
            .endRow();
      }
    }
  }

  private void load(String table, Collection<Row> rows) throws SQLException {
    try (DuckDBAppender to = database.createAppender("main", table)) {
      for (Row row : rows) {
        begin(to, row).endRow();
      }
    }
  }

  private static DuckDBAppender begin(DuckDBAppender to, Row row) throws SQLException {
    to.beginRow().append(row.source());
    for (Integer value : new Integer[] {row.id(), row.guest(), row.item(), row.n()}) {
      if (value == null) {
        to.appendNull();
      } else {
        to.append(value.longValue());
      }
    }
    return to.append(row.timeMs());
  }

  /** The results of a generation by "PARTITION_KEY SORT_KEY". Call it for its inputs first. */
  Map<String, Result> results(Generation generation, long nowMs) throws SQLException {
    String sql =
        generation
            .settings()
            .fill(generation.definition().sql())
            .replace("$NOW", "" + nowMs)
            .replace("$COMPACTIONS", "" + generation.compactions());
    for (Generation input : generation.inputs()) {
      sql =
          sql.replace(
              "<" + input.definition().name() + ">",
              "(SELECT *, pk AS usr FROM results WHERE generation = " + input.number() + ")");
    }
    execute("INSERT INTO results SELECT " + generation.number() + ", * FROM (" + sql + ")");
    String query =
        "SELECT pk || ' ' || sk, doc, coalesce(expires, 0) FROM results WHERE generation = %d"
            + " AND (expires IS NULL OR expires > %d)";
    Map<String, Result> results = new TreeMap<>();
    try (Statement statement = database.createStatement();
        ResultSet rows = statement.executeQuery(query.formatted(generation.number(), nowMs))) {
      while (rows.next()) {
        if (results.put(rows.getString(1), new Result(rows.getString(2), rows.getLong(3)))
            != null) {
          throw new IllegalStateException("two results have the key " + rows.getString(1));
        }
      }
    }
    return results;
  }

  private void execute(String sql) throws SQLException {
    try (Statement statement = database.createStatement()) {
      statement.execute(sql);
    }
  }

  @Override
  public void close() throws SQLException {
    database.close();
  }
}
