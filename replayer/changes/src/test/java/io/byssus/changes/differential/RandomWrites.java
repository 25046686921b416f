package io.byssus.changes.differential;

import io.byssus.changes.differential.Catalog.Column;
import io.byssus.changes.differential.Catalog.Table;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Random row changes and transactions, for whatever tables the catalog lists. */
final class RandomWrites {
  private final Choices choose;
  private final Session session;
  private final RandomValues values;
  private final String name;
  private int transactions;

  /** The statement that ends the prepared XA transaction; empty if there is none. */
  private String xaEnd = "";

  /** The name distinguishes this session's XA transactions. */
  RandomWrites(Choices choose, Session session, String name) {
    this.choose = choose;
    this.session = session;
    this.name = name;
    values = new RandomValues(choose);
  }

  void insert(Table table, int rows) throws SQLException {
    session.attempt(insert(choose.oneIn(2) ? "REPLACE" : "INSERT IGNORE", table, rows, values::of));
  }

  private String insert(String verb, Table table, int rows, Function<Column, String> value) {
    List<Column> columns =
        table.writable().stream()
            .filter(c -> !c.nullable() || c.key() || !choose.oneIn(12))
            .toList();
    return verb
        + " INTO "
        + table.quoted()
        + list(columns, Column::quoted)
        + " VALUES "
        + choose.several(rows, rows, ",", () -> list(columns, value));
  }

  private static String list(List<Column> columns, Function<Column, String> text) {
    return columns.stream().map(text).collect(Collectors.joining(", ", " (", ")"));
  }

  /** One statement that changes rows. */
  void change(Table table) throws SQLException {
    Column column = choose.of(table.writable());
    String assignment = column.quoted() + " = " + values.of(column);
    String limit =
        table.key().stream().findFirst().map(c -> " ORDER BY " + c.quoted()).orElse("")
            + (table.key().isEmpty() ? "" : choose.maybe(2, " DESC"))
            + " LIMIT "
            + choose.between(1, 3);
    if (column.type().equals("json") && !choose.oneIn(3)) {
      assignment =
          "%1$s = %2$s(%1$s, %3$s)"
              .formatted(
                  column.quoted(),
                  "JSON_SET",
                  choose.of("'$.a', 7", "'$[0]', 'x'", "'$.b[1]', 1.5"));
      assignment =
          choose.of(assignment, "%1$s = JSON_REMOVE(%1$s, '$.a')".formatted(column.quoted()));
    }
    switch (choose.between(0, 6)) {
      case 0 -> session.attempt("DELETE FROM " + table.quoted() + limit);
      case 1, 2 ->
          session.attempt("UPDATE IGNORE " + table.quoted() + " SET " + assignment + limit);
      case 3 ->
          session.attempt(
              insert("INSERT", table, 2, values::of) + " ON DUPLICATE KEY UPDATE " + assignment);
      default -> insert(table, choose.between(1, 4));
    }
  }

  /** A transaction, with parts that are rolled back and parts that cannot be. */
  void transaction(List<Table> tables) throws SQLException {
    if (choose.oneIn(4)) {
      prepare(tables);
      finishPrepared();
      return;
    }
    boolean commit = !choose.oneIn(3);
    session.require("BEGIN");
    changes(tables, commit);
    for (int i = choose.between(0, 2); i > 0; i--) {
      String savepoint = choose.of("s", "`a b`", "S");
      boolean kept = choose.oneIn(3);
      if (!session.attempt("SAVEPOINT " + savepoint)) {
        break;
      }
      changes(tables, commit && kept);
      if (choose.oneIn(3)) {
        session.attempt("SAVEPOINT nested");
        changes(tables, commit && kept);
      }
      String end =
          kept ? "RELEASE SAVEPOINT " : choose.of("ROLLBACK TO ", "ROLLBACK TO SAVEPOINT ");
      if (!session.attempt(end + savepoint)) {
        // Some engines have no savepoints, and marked rows must not be committed.
        commit = false;
      }
    }
    session.require(commit ? "COMMIT" : "ROLLBACK");
  }

  /** Leaves an XA transaction prepared, unless it is ended in one phase. */
  void prepare(List<Table> tables) throws SQLException {
    String id = "'" + name + "-" + ++transactions + "'" + choose.maybe(3, ", 'branch', 7");
    boolean commit = choose.oneIn(2);
    session.require("XA START " + id);
    changes(tables.stream().filter(RandomWrites::isTransactional).toList(), commit);
    session.require("XA END " + id);
    if (choose.oneIn(5)) {
      session.require(commit ? "XA COMMIT " + id + " ONE PHASE" : "XA ROLLBACK " + id);
    } else {
      session.require("XA PREPARE " + id);
      xaEnd = (commit ? "XA COMMIT " : "XA ROLLBACK ") + id;
    }
  }

  void finishPrepared() throws SQLException {
    if (!xaEnd.isEmpty()) {
      // The server reports an error for a transaction that changed nothing, and ends it.
      session.attempt(xaEnd);
      xaEnd = "";
    }
  }

  private static boolean isTransactional(Table table) {
    return table.engine().equals("InnoDB");
  }

  private void changes(List<Table> tables, boolean committed) throws SQLException {
    for (int i = choose.between(1, 2); i > 0 && !tables.isEmpty(); i--) {
      Table table = choose.of(tables);
      if (!committed && isTransactional(table) && choose.oneIn(2)) {
        Function<Column, String> marked =
            c -> c.type().equals("int") ? RandomValues.NEVER_COMMITTED : values.of(c);
        session.attempt(insert("INSERT IGNORE", table, 1, marked));
      } else {
        change(table);
      }
    }
    if (choose.oneIn(4)) {
      session.attempt("CREATE TEMPORARY TABLE scratch (n INT)" + choose.maybe(2, " ENGINE=MyISAM"));
      session.attempt("INSERT INTO scratch VALUES (1)");
      session.attempt("DROP TEMPORARY TABLE scratch");
    }
  }
}
