package io.byssus.changes.binlog;

import io.byssus.changes.database.ColumnNotice;
import io.debezium.relational.TableId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Finds the DDL that can move the values of a column to a column with another name. */
final class ColumnStatements {
  /** The reserved words that start a constraint or an index, and so cannot name a column. */
  private static final String[] NOT_COLUMNS = {
    "PRIMARY",
    "UNIQUE",
    "KEY",
    "INDEX",
    "CONSTRAINT",
    "FOREIGN",
    "CHECK",
    "FULLTEXT",
    "SPATIAL",
    "PARTITION",
    "DEFAULT"
  };

  private ColumnStatements() {}

  /**
   * Reports the effect of a statement on the columns of its first table.
   *
   * @param inTransaction whether the statement is logged in a transaction, as {@code CREATE TABLE …
   *     SELECT} is. The row format logs that statement without its query.
   */
  static void report(
      LoggedStatement statement, boolean inTransaction, TableTracker tracker, ChangeOutput out)
      throws InterruptedException {
    if (statement.tables().isEmpty()) {
      return;
    }
    TableId table = statement.tables().get(0);
    SqlTokens sql = statement.tokens();
    if (sql.accept("ALTER")) {
      Map<String, String> newNames = newNames(sql);
      if (!newNames.isEmpty()) {
        out.columns(table, new ColumnNotice.Renamed(newNames));
      }
    } else if (inTransaction && sql.accept("CREATE") && tracker.isCaptured(table)) {
      out.columns(tracker.spelled(table), new ColumnNotice.CreatedFromQuery(declaredColumns(sql)));
    }
  }

  /** Reads the clauses of an {@code ALTER TABLE}, for {@link ColumnNotice.Renamed}. */
  static Map<String, String> newNames(SqlTokens sql) {
    Map<String, String> newNames = new HashMap<>();
    while (!sql.atEnd()) {
      if (sql.accept("CHANGE") || sql.accept("RENAME", "COLUMN")) {
        String old = column(sql);
        sql.accept("TO");
        newNames.put(old, sql.name());
      } else if (sql.accept("DROP") && !sql.at(NOT_COLUMNS)) {
        newNames.put(column(sql), "");
      } else {
        // After a dot, a reserved word is a name.
        sql.accept(".");
        sql.skip();
      }
    }
    return newNames;
  }

  private static String column(SqlTokens sql) {
    sql.accept("COLUMN");
    sql.accept("IF", "EXISTS");
    return sql.name();
  }

  private static List<String> declaredColumns(SqlTokens sql) {
    while (!sql.atEnd() && !sql.accept("(")) {
      sql.skip();
    }
    List<String> names = new ArrayList<>();
    do {
      if (!sql.atEnd() && !sql.at(NOT_COLUMNS)) {
        names.add(sql.name());
      }
      sql.skipElement();
    } while (sql.accept(","));
    return names;
  }
}
