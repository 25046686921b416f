package io.byssus.views.run;

import io.byssus.expressions.ValueShape;
import io.byssus.expressions.ValueShape.Scalar;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.TableName;
import io.byssus.tables.TablePatterns;
import io.byssus.views.spec.ViewTable;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** The tables of a database, as its change source captures them. */
final class TableCatalog {
  private static final String OF_TABLE = " WHERE table_schema = ? AND table_name = ?";
  private static final String COLUMNS =
      "SELECT column_name, data_type, numeric_scale, collation_name"
          + " FROM information_schema.columns"
          + OF_TABLE
          + " ORDER BY ordinal_position";
  private static final String UNIQUE_KEYS =
      "SELECT index_name, column_name FROM information_schema.statistics"
          + OF_TABLE
          + " AND non_unique = 0 ORDER BY index_name, seq_in_index";
  private static final String FOREIGN_KEYS =
      "SELECT constraint_name, referenced_table_schema, referenced_table_name, column_name,"
          + " referenced_column_name FROM information_schema.key_column_usage"
          + OF_TABLE
          + " AND referenced_table_name IS NOT NULL";

  /** The type of all columns that have a collation, except enumerations. */
  static final String TEXT = "text";

  /** The type of all byte strings. */
  static final String BINARY = "binary";

  /** The type of a column whose texts the change source replaces by stars. */
  static final String MASKED = "masked by its change source";

  private final Connection connection;
  private final ChangeSourceSpec source;
  private final Map<String, Collation> collations = new HashMap<>(Map.of("", Collation.NONE));

  /**
   * A column.
   *
   * @param type what its values look like in captured changes: {@code whole number}, {@code text},
   *     or the database's own word
   * @param collation by which texts are compared
   * @param value what it is in expressions
   */
  record Column(String name, String type, Collation collation, Scalar value) {}

  /**
   * @param target the referenced table, as {@code DATABASE.TABLE}
   * @param columns the referenced column of each own column
   */
  record ForeignKey(String target, Map<String, String> columns) {}

  /**
   * @param columns the captured columns by name; none if the table is absent or not captured
   * @param primaryKey its columns in order; none if there is no primary key
   * @param uniqueKeys the columns of each unique key, including the primary key
   */
  record Table(
      Map<String, Column> columns,
      List<String> primaryKey,
      List<Set<String>> uniqueKeys,
      List<ForeignKey> foreignKeys) {
    /** Its rows as expressions see them, without joins. */
    ValueShape.Row row(ViewTable name) {
      Map<String, ValueShape> fields = new LinkedHashMap<>();
      columns.forEach((column, about) -> fields.put(column, about.value()));
      return new ValueShape.Row(name.table(), fields);
    }

    /** A column's name as rows have it. A foreign key may spell it in another case. */
    String spelling(String column) {
      return columns.keySet().stream().filter(column::equalsIgnoreCase).findFirst().orElse(column);
    }
  }

  TableCatalog(Connection connection, ChangeSourceSpec source) {
    this.source = source;
    this.connection = connection;
  }

  Table table(TableName table) throws SQLException {
    if (!new TablePatterns(source.tables()).match(table)) {
      return new Table(Map.of(), List.of(), List.of(), List.of());
    }
    Map<String, List<String>> unique = new LinkedHashMap<>();
    for (List<String> row : select(UNIQUE_KEYS, table)) {
      // An expression in a key has an empty name, so no join covers that key.
      unique.computeIfAbsent(row.get(0), name -> new ArrayList<>()).add(row.get(1));
    }
    Map<String, ForeignKey> foreign = new LinkedHashMap<>();
    for (List<String> row : select(FOREIGN_KEYS, table)) {
      foreign
          .computeIfAbsent(
              row.get(0), name -> new ForeignKey(row.get(1) + "." + row.get(2), new HashMap<>()))
          .columns()
          .put(row.get(3), row.get(4));
    }
    List<String> primaryKey = unique.getOrDefault("PRIMARY", List.of());
    return new Table(
        columns(table, primaryKey),
        primaryKey,
        unique.values().stream().map(Set::copyOf).toList(),
        List.copyOf(foreign.values()));
  }

  private Map<String, Column> columns(TableName table, List<String> primaryKey)
      throws SQLException {
    Map<String, Column> columns = new LinkedHashMap<>();
    var leftOut = new TablePatterns(source.leftOut());
    var masked = new TablePatterns(source.masked());
    for (List<String> row : select(COLUMNS, table)) {
      String name = row.get(0);
      String collation = row.get(3);
      String type = type(row.get(1), row.get(2), collation);
      if (type.equals(TEXT) && masked.matchColumn(table, name)) {
        type = MASKED;
      }
      if (primaryKey.contains(name) || !leftOut.matchColumn(table, name)) {
        columns.put(name, new Column(name, type, collation(collation), value(row.get(1))));
      }
    }
    return columns;
  }

  private Collation collation(String name) throws SQLException {
    if (!collations.containsKey(name)) {
      collations.put(name, Collation.read(connection, name));
    }
    return collations.get(name);
  }

  /** Returns the rows of a query, with an empty text for NULL. */
  private List<List<String>> select(String query, TableName table) throws SQLException {
    List<List<String>> all = new ArrayList<>();
    try (PreparedStatement statement = connection.prepareStatement(query)) {
      statement.setString(1, table.database());
      statement.setString(2, table.table());
      try (ResultSet rows = statement.executeQuery()) {
        while (rows.next()) {
          List<String> row = new ArrayList<>();
          for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
            row.add(Objects.requireNonNullElse(rows.getString(i), ""));
          }
          all.add(row);
        }
      }
    }
    return all;
  }

  private static String type(String type, String scale, String collation) {
    return switch (type) {
      case "tinyint", "smallint", "mediumint", "int", "bigint", "year" -> "whole number";
      case "decimal" -> scale.equals("0") ? "whole number" : "decimal with " + scale + " places";
      case "binary", "varbinary", "tinyblob", "blob", "mediumblob", "longblob" -> BINARY;
      default -> collation.isEmpty() || type.equals("enum") ? type : TEXT;
    };
  }

  private static Scalar value(String type) {
    return switch (type) {
      case "tinyint", "smallint", "mediumint", "int", "year" -> Scalar.INT;
      case "float", "double" -> Scalar.DOUBLE;
      default -> Scalar.STRING;
    };
  }
}
