package io.byssus.changes.binlog;

import io.byssus.changes.database.DatabaseCheck;
import io.byssus.model.Limits;
import io.byssus.tables.ControlRecords;
import io.byssus.tables.TableName;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks which of the selected tables can be captured. */
final class TableCheck {
  private static final Pattern ACTING_KEY =
      Pattern.compile(
          "CONSTRAINT `(.*?)` FOREIGN KEY .*?[)] REFERENCES .*?[)]"
              + "(?: ON (?:DELETE|UPDATE) (?:NO ACTION|RESTRICT))?"
              + "((?: ON (?:DELETE|UPDATE) (?:CASCADE|SET NULL))+)");

  /** No such database, or no such table in it. */
  private static final Set<Integer> NO_SUCH_TABLE = Set.of(1049, 1146);

  private final Map<String, TableName> tables;
  private final Map<TableName, String> leftOut;
  private final List<String> problems;
  private final List<String> warnings;

  private TableCheck(DatabaseCheck result) {
    tables = result.tables();
    leftOut = result.leftOut();
    problems = result.problems();
    warnings = result.warnings();
  }

  /** Adds the findings to {@code result}. */
  static void run(Statement statement, Map<String, String> config, DatabaseCheck result)
      throws SQLException {
    var check = new TableCheck(result);
    check.keys(statement, patterns(config, "table.include.list"));
    check.columns(statement, config);
    check.foreignKeys(statement);
  }

  /** Whether a connector's configuration names a table, whatever there is. */
  static boolean isWanted(Map<String, String> config, TableName table) {
    return matches(patterns(config, "table.include.list"), table.toString());
  }

  /** Those of some tables that were dropped; not those that may not be read any more. */
  static List<TableName> dropped(Statement statement, Collection<TableName> some) {
    List<TableName> dropped = new ArrayList<>();
    for (TableName table : some) {
      try (ResultSet none =
          statement.executeQuery(
              "SELECT 1 FROM "
                  + quoted(table.database())
                  + "."
                  + quoted(table.table())
                  + " LIMIT 0")) {
        none.next();
      } catch (SQLException e) {
        if (NO_SUCH_TABLE.contains(e.getErrorCode())) {
          dropped.add(table);
        }
      }
    }
    return dropped;
  }

  private void keys(Statement statement, List<Pattern> wanted) throws SQLException {
    // A unique key without NULLs is marked PRI in a table without a primary key, and serves as one.
    String query =
        "SELECT t.table_schema, t.table_name, c.column_name, c.character_octet_length,"
            + " c.data_type LIKE '%binary' FROM information_schema.tables t"
            + " LEFT JOIN information_schema.columns c ON c.table_schema = t.table_schema"
            + " AND c.table_name = t.table_name AND c.column_key = 'PRI'"
            + " WHERE t.table_type IN ('BASE TABLE', 'SYSTEM VERSIONED') AND t.table_schema NOT IN"
            + " ('mysql', 'sys', 'information_schema', 'performance_schema')";
    Map<TableName, Long> bytes = new LinkedHashMap<>();
    try (ResultSet rows = statement.executeQuery(query)) {
      while (rows.next()) {
        var table = new TableName(rows.getString(1), rows.getString(2));
        if (!matches(wanted, table.toString())) {
          continue;
        }
        String column = rows.getString(3);
        if (column == null) {
          leftOut.put(table, DatabaseCheck.NO_KEY);
        } else {
          // Binary columns are written as hex digits.
          bytes.merge(table, rows.getLong(4) * (rows.getBoolean(5) ? 2 : 1), Long::sum);
          if (column.equals(ControlRecords.FIELD)) {
            leftOut.put(
                table, "a primary key may not have a column '" + column + "'; it is left out");
          }
        }
      }
    }
    bytes.forEach(
        (table, size) -> {
          if (size > Limits.MAX_KEY_BYTES) {
            leftOut.put(
                table,
                "its primary key may have "
                    + size
                    + " bytes, and the store takes "
                    + Limits.MAX_KEY_BYTES
                    + "; it is left out");
          } else if (!leftOut.containsKey(table)) {
            tables.put(table.toString(), table);
          }
        });
    if (tables.isEmpty() && leftOut.isEmpty()) {
      problems.add(
          "no table that the user may read matches 'tables'; check the names, or GRANT SELECT");
    }
  }

  private void columns(Statement statement, Map<String, String> config) throws SQLException {
    List<Pattern> excluded = patterns(config, "column.exclude.list");
    List<Pattern> masked = patterns(config, BinlogDatabase.MASKED);
    if (excluded.isEmpty() && masked.isEmpty()) {
      return;
    }
    try (ResultSet rows =
        statement.executeQuery(
            "SELECT table_schema, table_name, column_name, column_key = 'PRI',"
                + " character_set_name IS NOT NULL AND data_type NOT IN ('enum', 'set')"
                + " FROM information_schema.columns")) {
      while (rows.next()) {
        var table = new TableName(rows.getString(1), rows.getString(2));
        String column = table + "." + rows.getString(3);
        boolean hidden = matches(masked, column);
        if (!tables.containsKey(table.toString()) || !(hidden || matches(excluded, column))) {
          continue;
        }
        if (rows.getBoolean(4)) {
          problems.add(
              column + " is part of the primary key, and can be neither left out nor masked");
        } else if (hidden && !rows.getBoolean(5)) {
          problems.add(column + " is no text and cannot be masked; leave it out");
        }
      }
    }
  }

  private void foreignKeys(Statement statement) throws SQLException {
    for (TableName table : new TreeMap<>(tables).values()) {
      List<String> keys = new ArrayList<>();
      // The schema's own list of foreign keys is empty for a user who may only read.
      try (ResultSet row =
          statement.executeQuery(
              "SHOW CREATE TABLE " + quoted(table.database()) + "." + quoted(table.table()))) {
        row.next();
        Matcher key = ACTING_KEY.matcher(row.getString(2));
        while (key.find()) {
          keys.add(key.group(1) + key.group(2));
        }
      }
      if (!keys.isEmpty()) {
        warnings.add(
            "rows of "
                + table
                + " that the database itself changes by a foreign key are missing in its binlog: "
                + String.join(", ", keys));
      }
    }
  }

  private static String quoted(String name) {
    return "`" + name.replace("`", "``") + "`";
  }

  private static boolean matches(List<Pattern> patterns, String name) {
    return patterns.stream().anyMatch(p -> p.matcher(name).matches());
  }

  private static List<Pattern> patterns(Map<String, String> config, String key) {
    String list = config.getOrDefault(key, "");
    return list.isEmpty()
        ? List.of()
        : Pattern.compile(",")
            .splitAsStream(list)
            .map(p -> Pattern.compile(p, Pattern.CASE_INSENSITIVE))
            .toList();
  }
}
