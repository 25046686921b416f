package io.byssus.changes.differential;

import io.byssus.changes.differential.Catalog.Table;
import io.byssus.testkit.Seed;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The statements of one seed, in a captured database and in one that is not captured. They do not
 * depend on other seeds.
 */
final class Workload implements AutoCloseable {
  private final Seed seed;
  private final Choices choose;
  private final Session session;
  private final RandomWrites writes;
  private final RandomDdl ddl;
  private final String database;
  private final String uncaptured;

  Workload(
      Seed seed, Connection connection, boolean mysql, List<RandomTypes.Collation> collations) {
    this.seed = seed;
    database = database(seed);
    uncaptured = "other" + seed.value();
    choose = new Choices(seed.random(), mysql);
    session = new Session(connection);
    writes = new RandomWrites(choose, session, database);
    ddl = new RandomDdl(choose, session, new RandomTypes(choose, collations), writes);
  }

  /** The name of a seed's captured database. */
  static String database(Seed seed) {
    return "seed" + seed.value();
  }

  void create() throws SQLException {
    session.require(
        "SET time_zone = '%s', sql_mode = '%s'"
            .formatted(
                choose.of("+00:00", "+05:30", "-08:00"),
                choose.of("", "", "ALLOW_INVALID_DATES", "ANSI_QUOTES,REAL_AS_FLOAT")));
    if (!choose.mysql()) {
      session.require("SET system_versioning_alter_history = KEEP");
    }
    ddl.createDatabase(uncaptured);
    ddl.createDatabase(database);
    session.require("USE " + database);
    ddl.createTable(database);
    if (choose.oneIn(3)) {
      ddl.createTable(database);
    }
  }

  void changeRows() throws SQLException {
    writes.finishPrepared();
    List<Table> tables = new ArrayList<>(session.tables(database));
    tables.addAll(session.tables(uncaptured));
    for (Table table : tables) {
      writes.change(table);
      writes.change(table);
    }
    writes.transaction(tables);
    if (!tables.isEmpty() && choose.oneIn(12)) {
      session.require(
          choose.of(
              "SET binlog_format = STATEMENT",
              "SET binlog_row_image = MINIMAL",
              "SET binlog_row_image = NOBLOB"));
      writes.change(choose.of(tables));
      session.require("SET binlog_format = ROW, binlog_row_image = FULL");
    }
  }

  void changeSchema() throws SQLException {
    if (session.tables(database).size() < 2) {
      // The binlog has its statement as written, whereas a first snapshot reads the catalog.
      ddl.createTable(database);
    }
    for (int i = choose.between(1, 2); i > 0; i--) {
      if (choose.oneIn(4)) {
        ddl.change(uncaptured, database);
      } else {
        ddl.change(database, uncaptured);
      }
      for (Table table : session.tables(database)) {
        writes.change(table);
      }
    }
  }

  void migrate() throws SQLException {
    ddl.migrate(database);
  }

  /** May leave an XA transaction prepared until the next {@link #changeRows}. */
  void prepareTransaction() throws SQLException {
    if (choose.oneIn(4)) {
      writes.prepare(session.tables(database));
    }
  }

  /** The seed and the statements of the current round other than row changes. */
  String describe() {
    return session.recent().stream()
        .filter(sql -> !sql.matches("(?s)(INSERT|UPDATE|DELETE|REPLACE|USE|BEGIN|XA [SE]).*"))
        .map(sql -> sql.replaceAll("`?" + database + "`?\\.", "").replace('\n', ' '))
        .map(sql -> Findings.shortened(sql, 200))
        .collect(Collectors.joining("; ", "-Dseed=" + seed.value() + " after: ", ""));
  }

  void endRound(Findings findings) {
    session.countIn(findings);
  }

  @Override
  public void close() throws SQLException {
    try (session) {
      writes.finishPrepared();
      session.require("SET foreign_key_checks = 0");
      session.require("DROP DATABASE IF EXISTS " + database);
      session.require("DROP DATABASE IF EXISTS " + uncaptured);
    }
  }
}
