package io.byssus.views.run;

import io.byssus.expressions.ValueShape.Scalar;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.DatabaseConnection;
import io.byssus.tables.TableName;
import io.byssus.tables.TablePatterns;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/** The tables of a database, as its change source captures them. */
final class TableCatalog implements AutoCloseable {
  private static final String COLUMNS =
      "SELECT c.column_name, c.data_type, c.numeric_scale, c.collation_name, k.ordinal_position"
          + " FROM information_schema.columns c LEFT JOIN information_schema.key_column_usage k"
          + " ON k.table_schema = c.table_schema AND k.table_name = c.table_name"
          + " AND k.column_name = c.column_name AND k.constraint_name = 'PRIMARY'"
          + " WHERE c.table_schema = ? AND c.table_name = ? ORDER BY c.ordinal_position";

  /** The type of a column whose texts the change source replaces by stars. */
  static final String MASKED = "masked by its change source";

  private final Connection connection;
  private final ChangeSourceSpec source;

  /**
   * A column.
   *
   * @param type what its values look like in captured changes: {@code whole number}, {@code text},
   *     or the database's own word
   * @param collation by which texts are compared; empty: it is none
   * @param place in the primary key, from 1 on; 0: it is not in it
   * @param value what it is in expressions
   */
  record Column(String name, String type, String collation, int place, Scalar value) {}

  private TableCatalog(Connection connection, ChangeSourceSpec source) {
    this.source = source;
    this.connection = connection;
  }

  static TableCatalog open(ChangeSourceSpec source, String password) throws SQLException {
    DatabaseConnection database = source.database();
    var login = new Properties();
    login.put("user", database.user());
    login.put("password", password);
    login.put("connectTimeout", "10000");
    login.put("socketTimeout", "30000");
    return new TableCatalog(
        DriverManager.getConnection("jdbc:mariadb://" + database.address() + "/", login), source);
  }

  /** The columns of a table by their names; none: there is no such table, or it is not captured. */
  Map<String, Column> columns(TableName table) throws SQLException {
    Map<String, Column> columns = new LinkedHashMap<>();
    if (!new TablePatterns(source.tables()).match(table)) {
      return columns;
    }
    var leftOut = new TablePatterns(source.leftOut());
    var masked = new TablePatterns(source.masked());
    try (PreparedStatement statement = connection.prepareStatement(COLUMNS)) {
      statement.setString(1, table.database());
      statement.setString(2, table.table());
      try (ResultSet rows = statement.executeQuery()) {
        while (rows.next()) {
          String collation = rows.getString(4) == null ? "" : rows.getString(4);
          String type = type(rows.getString(2), rows.getInt(3), collation);
          String name = rows.getString(1);
          int place = rows.getInt(5);
          if (type.equals("text") && masked.matchColumn(table, name)) {
            type = MASKED;
          }
          if (place > 0 || !leftOut.matchColumn(table, name)) {
            columns.put(name, new Column(name, type, collation, place, value(rows.getString(2))));
          }
        }
      }
    }
    return columns;
  }

  private static String type(String type, int scale, String collation) {
    return switch (type) {
      case "tinyint", "smallint", "mediumint", "int", "bigint", "year" -> "whole number";
      case "decimal" -> scale == 0 ? "whole number" : "decimal with " + scale + " places";
      default -> collation.isEmpty() || type.equals("enum") ? type : "text";
    };
  }

  private static Scalar value(String type) {
    return switch (type) {
      case "tinyint", "smallint", "mediumint", "int", "year" -> Scalar.INT;
      case "float", "double" -> Scalar.DOUBLE;
      default -> Scalar.STRING;
    };
  }

  /** The primary key of a table, in its order. */
  static List<Column> key(Map<String, Column> columns) {
    return columns.values().stream()
        .filter(column -> column.place() > 0)
        .sorted(Comparator.comparingInt(Column::place))
        .toList();
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
