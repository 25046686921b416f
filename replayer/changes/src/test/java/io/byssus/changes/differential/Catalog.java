package io.byssus.changes.differential;

import io.byssus.keys.TableName;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The tables of a database, as the server's information schema lists them. */
final class Catalog {
  /**
   * A column.
   *
   * @param type the bare type, such as {@code int}
   * @param declared the whole type, such as {@code int(10) unsigned}
   * @param charset null unless it holds text
   */
  record Column(
      String name,
      String type,
      String declared,
      String charset,
      boolean nullable,
      boolean key,
      boolean generated) {
    String quoted() {
      return quote(name);
    }

    boolean isUnsigned() {
      return declared.contains(" unsigned");
    }

    /** The first number in parentheses, or the given default. */
    int length(int absent) {
      String digits = declared.replaceFirst("(?s)^\\w+(?:\\((\\d+))?.*", "$1");
      return digits.isEmpty() ? absent : Integer.parseInt(digits);
    }

    /** What findings are grouped by. */
    String kind() {
      return type + (isUnsigned() ? " unsigned" : "") + (charset == null ? "" : " " + charset);
    }
  }

  /** A table; its key is empty if it has neither a primary key nor a unique key without NULLs. */
  record Table(String database, String name, String engine, List<Column> columns) {
    String quoted() {
      return quote(database) + "." + quote(name);
    }

    List<Column> key() {
      return columns.stream().filter(Column::key).toList();
    }

    List<Column> writable() {
      return columns.stream().filter(c -> !c.generated).toList();
    }
  }

  private Catalog() {}

  static String quote(String name) {
    return "`" + name.replace("`", "``") + "`";
  }

  /** The base tables, ordered by name. */
  static List<Table> tables(Connection connection, String database) throws SQLException {
    Map<String, Table> tables = new TreeMap<>();
    try (PreparedStatement query =
        connection.prepareStatement(
            "SELECT table_name, engine FROM information_schema.tables WHERE"
                + " table_schema = ? AND table_type IN ('BASE TABLE', 'SYSTEM VERSIONED')")) {
      query.setString(1, database);
      try (ResultSet rows = query.executeQuery()) {
        while (rows.next()) {
          String name = rows.getString(1);
          tables.put(name, new Table(database, name, rows.getString(2), new ArrayList<>()));
        }
      }
    }
    try (PreparedStatement query =
        connection.prepareStatement(
            "SELECT table_name, column_name, data_type, column_type, character_set_name,"
                + " is_nullable, column_key, extra FROM information_schema.columns"
                + " WHERE table_schema = ? ORDER BY ordinal_position")) {
      query.setString(1, database);
      try (ResultSet rows = query.executeQuery()) {
        while (rows.next()) {
          Table table = tables.get(rows.getString(1));
          if (table != null) {
            table.columns.add(column(rows));
          }
        }
      }
    }
    return List.copyOf(tables.values());
  }

  private static Column column(ResultSet row) throws SQLException {
    return new Column(
        row.getString(2),
        row.getString(3),
        row.getString(4),
        row.getString(5),
        row.getString(6).equals("YES"),
        row.getString(7).equals("PRI"),
        String.valueOf(row.getString(8)).matches(".*(VIRTUAL|STORED) GENERATED.*"));
  }

  /**
   * When MariaDB adds a primary key to a partitioned table, it turns a null key into 0 and leaves
   * the row in its partition, so that another partition can have the same key (seed 703187007).
   */
  static boolean hasMisplacedRows(Connection connection, TableName name) throws SQLException {
    String check =
        "CHECK TABLE `%s`.`%s` EXTENDED"
            .formatted(name.database(), name.table().replace("`", "``"));
    try (Statement statement = connection.createStatement();
        ResultSet messages = statement.executeQuery(check)) {
      while (messages.next()) {
        if (messages.getString("Msg_text").contains("misplaced row")) {
          return true;
        }
      }
      return false;
    }
  }
}
