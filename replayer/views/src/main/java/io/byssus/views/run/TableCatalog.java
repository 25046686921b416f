package io.byssus.views.run;

import io.byssus.expressions.ValueShape;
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
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** The tables of an SQL database, as its change source captures them. */
final class TableCatalog {
  /** The type of all integers. */
  static final String WHOLE = "whole number";

  /** The type of decimals that may differ in their number of places. */
  static final String NUMBER = "number";

  /** The type of decimals that are written without trailing zeros. */
  static final String SHORTEST_NUMBER = "DynamoDB number";

  /** The type of PostgreSQL's {@code char(n)}, whose values are padded with spaces. */
  static final String PADDED = "char(n)";

  /** The type of the two parts of a record's key in a namespace. */
  static final String KEY = "a namespace key";

  /** The type of an undeclared field, which can differ from row to row. */
  static final String JSON = "a JSON value";

  /** The type of all columns that have a collation, except enumerations. */
  static final String TEXT = "text";

  /** The type of all byte strings. */
  static final String BINARY = "binary";

  /** The type of a column whose texts the change source replaces by stars. */
  static final String MASKED = "masked by its change source";

  private static final String DECIMAL = "decimal with ";
  private static final Set<String> UNJOINABLE = Set.of("bit", "float", "double", MASKED);

  private final Connection connection;
  private final ChangeSourceSpec source;
  private final SqlDialect dialect;

  /**
   * A column.
   *
   * @param type what its values look like in captured changes: {@code whole number}, {@code text},
   *     or the database's own word
   * @param collation by which texts are compared
   * @param value what it is in expressions
   * @param joinable whether equal values can be recognised in captured changes
   */
  record Column(String name, String type, Collation collation, ValueShape value, boolean joinable) {
    Column(String name, String type, Collation collation, ValueShape value) {
      this(name, type, collation, value, !UNJOINABLE.contains(type));
    }
  }

  /**
   * @param target the referenced table, as {@code DATABASE.TABLE}
   * @param columns the referenced column of each own column
   */
  record ForeignKey(String target, Map<String, String> columns) {}

  /**
   * @param columns the captured columns by name; none if the table is absent or not captured
   * @param primaryKey its columns in order; none if there is no primary key
   * @param uniqueKeys the columns of each unique key, including the primary key
   * @param fields of a schemaless table: returns an undeclared field, unless it is not captured
   */
  record Table(
      Map<String, Column> columns,
      List<String> primaryKey,
      List<Set<String>> uniqueKeys,
      List<ForeignKey> foreignKeys,
      Optional<Function<String, Optional<Column>>> fields) {
    /** A table that does not exist or is not captured. */
    static final Table ABSENT = new Table(Map.of(), List.of(), List.of(), List.of());

    /** A table that has only the declared columns. */
    Table(
        Map<String, Column> columns,
        List<String> primaryKey,
        List<Set<String>> uniqueKeys,
        List<ForeignKey> foreignKeys) {
      this(columns, primaryKey, uniqueKeys, foreignKeys, Optional.empty());
    }

    boolean isSchemaless() {
      return fields.isPresent();
    }

    /** A declared column or an undeclared field; empty if no captured row has it. */
    Optional<Column> column(String name) {
      return Optional.ofNullable(columns.get(name))
          .or(() -> fields.flatMap(field -> field.apply(name)));
    }

    /** Its rows as expressions see them, without joins. */
    ValueShape.Row row(ViewTable name) {
      Map<String, ValueShape> shapes = new LinkedHashMap<>();
      columns.forEach((column, about) -> shapes.put(column, about.value()));
      return new ValueShape.Row(name.table(), shapes, isSchemaless());
    }

    /** A column's name as rows have it. A foreign key may spell it in another case. */
    String spelling(String column) {
      return columns.containsKey(column)
          ? column
          : columns.keySet().stream().filter(column::equalsIgnoreCase).findFirst().orElse(column);
    }
  }

  TableCatalog(Connection connection, SqlDialect dialect, ChangeSourceSpec source) {
    this.source = source;
    this.dialect = dialect;
    this.connection = connection;
  }

  /** The type of decimals with a fixed number of places. */
  static String decimal(String scale) {
    return scale.equals("0") ? WHOLE : DECIMAL + scale + " places";
  }

  static boolean isNumeric(String type) {
    return Set.of(WHOLE, NUMBER, SHORTEST_NUMBER).contains(type) || type.startsWith(DECIMAL);
  }

  Table table(TableName table) throws SQLException {
    Map<String, List<String>> unique = new LinkedHashMap<>();
    for (List<String> row : select(dialect.uniqueKeys(), table)) {
      // An expression in a key has an empty name, so no join covers that key.
      unique.computeIfAbsent(row.get(0), name -> new ArrayList<>()).add(row.get(1));
    }
    Map<String, ForeignKey> foreign = new LinkedHashMap<>();
    for (List<String> row : select(dialect.foreignKeys(), table)) {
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
    for (List<String> row : select(dialect.columns(), table)) {
      Column column = dialect.column(row);
      String name = column.name();
      if (Set.of(TEXT, PADDED).contains(column.type()) && masked.matchColumn(table, name)) {
        column = new Column(name, MASKED, column.collation(), column.value());
      }
      if (primaryKey.contains(name) || !leftOut.matchColumn(table, name)) {
        columns.put(name, column);
      }
    }
    return columns;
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
}
