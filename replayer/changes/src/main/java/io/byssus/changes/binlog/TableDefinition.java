package io.byssus.changes.binlog;

import io.byssus.changes.columns.Addresses;
import io.byssus.tables.mysql.MySqlType;
import io.debezium.relational.Attribute;
import io.debezium.relational.Column;
import io.debezium.relational.ColumnEditor;
import io.debezium.relational.Table;
import io.debezium.relational.TableId;
import java.sql.Types;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * A table as {@code SHOW CREATE TABLE} describes it. That text has one spelling for each type and
 * names the character set, unlike the statements that users write.
 */
final class TableDefinition {
  /** What a foreign key does to a child row. */
  enum Action {
    NONE,
    CASCADE,
    SET_NULL
  }

  /** A foreign key with at least one action. */
  record ForeignKey(
      String name,
      TableId child,
      List<String> columns,
      TableId parent,
      List<String> parentColumns,
      Action onDelete,
      Action onUpdate) {}

  private static final int ADDRESS_LENGTH = 45;

  /** In the schema history, marks a table whose floats are written with their shortest digits. */
  private static final String SHORTEST_DIGITS = "byssus.shortest-digits";

  private final TableId id;
  private final List<ColumnEditor> columns = new ArrayList<>();
  private final List<List<String>> uniqueKeys = new ArrayList<>();
  private final List<List<String>> hashedKeys = new ArrayList<>();
  private final List<ForeignKey> foreignKeys = new ArrayList<>();
  private final List<String> generated = new ArrayList<>();
  private final Map<String, String> collations = new HashMap<>();
  private final Table table;
  private List<String> primaryKey = List.of();
  private String engine = "";
  private String charset;
  private String collation = "";
  private String rowEnd;
  private boolean sequence;

  /** Parses the result of {@code SHOW CREATE TABLE}; empty if it describes a view. */
  static Optional<TableDefinition> parse(String database, String create) {
    var sql = new SqlTokens(create, true);
    return sql.accept("CREATE", "TABLE")
        ? Optional.of(new TableDefinition(sql.table(database), sql))
        : Optional.empty();
  }

  private TableDefinition(TableId id, SqlTokens sql) {
    this.id = id;
    sql.accept("(");
    do {
      element(sql);
      sql.skipElement();
    } while (sql.accept(","));
    sql.accept(")");
    while (!sql.atEnd()) {
      if (sql.accept("CHARSET", "=")) {
        charset = sql.name();
      } else if (sql.accept("COLLATE", "=")) {
        collation = sql.name();
      } else if (sql.accept("ENGINE", "=")) {
        engine = sql.keyword();
      } else if (sql.accept("SEQUENCE", "=", "1")) {
        sequence = true;
      } else {
        sql.skip();
      }
    }
    // Engines other than MEMORY emulate a hash index with a hidden column, and do not take it for
    // the key.
    if (!engine.equals("MEMORY")) {
      hashedKeys.forEach(uniqueKeys::remove);
    }
    table = build();
  }

  Table table() {
    return table;
  }

  /** The storage engine, in upper case. */
  String engine() {
    return engine;
  }

  List<ForeignKey> foreignKeys() {
    return foreignKeys;
  }

  /** The names of the generated columns. */
  List<String> generated() {
    return generated;
  }

  /**
   * The collation of a text column; empty if the server omits it as its character set's default.
   */
  String collation(String column) {
    return collations.getOrDefault(column, collation);
  }

  /** Whether the key is a primary key, rather than a unique key that serves as one. */
  boolean hasPrimaryKey() {
    return !primaryKey.isEmpty();
  }

  /** The declared column that ends a row's period of system versioning. */
  Optional<String> rowEnd() {
    return Optional.ofNullable(rowEnd);
  }

  /** Whether this is a MariaDB sequence, which the binlog shows as a table. */
  boolean isSequence() {
    return sequence;
  }

  /** Whether two tables have the same key and decode rows in the same way. */
  static boolean same(Table a, Table b) {
    return a != null
        && b != null
        && a.primaryKeyColumnNames().equals(b.primaryKeyColumnNames())
        && signature(a).equals(signature(b));
  }

  /** Whether two columns have the same name and decode values in the same way. */
  static boolean same(Column a, Column b) {
    return signature(a).equals(signature(b));
  }

  /**
   * Whether an earlier release wrote keys that contain floats. On Java 17 it printed some of them
   * with more digits, so that later changes would miss these rows.
   */
  static boolean hasOutdatedKeys(Table table) {
    return table.attributeWithName(SHORTEST_DIGITS) == null
        && table.primaryKeyColumns().stream()
            .flatMap(column -> MySqlType.named(column.typeName()).stream())
            .anyMatch(type -> type == MySqlType.FLOAT || type == MySqlType.DOUBLE);
  }

  private static List<List<Object>> signature(Table table) {
    return table.columns().stream().map(TableDefinition::signature).toList();
  }

  private static List<Object> signature(Column c) {
    return Arrays.asList(
        c.name(),
        c.typeName(),
        c.length(),
        c.scale(),
        c.jdbcType() == Types.CHAR || c.jdbcType() == Types.VARCHAR ? c.charsetName() : null,
        c.isOptional(),
        c.enumValues() == null ? List.of() : c.enumValues());
  }

  private void element(SqlTokens sql) {
    if (sql.accept("PRIMARY", "KEY")) {
      primaryKey = names(sql, true);
    } else if (sql.accept("UNIQUE")) {
      List<String> key = names(sql, false);
      uniqueKeys.add(key);
      if (sql.accept("USING", "HASH")) {
        hashedKeys.add(key);
      }
    } else if (sql.accept("CONSTRAINT")) {
      String name = sql.name();
      if (sql.accept("FOREIGN", "KEY")) {
        foreignKey(name, sql);
      }
    } else if (!sql.at("KEY", "FULLTEXT", "SPATIAL", "VECTOR", "PERIOD", "CHECK")) {
      column(sql);
    }
  }

  /**
   * Reads the next list of columns. An expression yields a name that no column has.
   *
   * @param prefixes whether a prefix of a column counts as the column, or as an expression
   */
  private static List<String> names(SqlTokens sql, boolean prefixes) {
    while (!sql.atEnd() && !sql.accept("(")) {
      sql.skip();
    }
    List<String> names = new ArrayList<>();
    do {
      String name = sql.at("(") ? "" : sql.name();
      names.add(prefixes || !sql.at("(") ? name : "");
      sql.skipElement();
    } while (sql.accept(","));
    sql.accept(")");
    return List.copyOf(names);
  }

  private void foreignKey(String name, SqlTokens sql) {
    List<String> own = names(sql, true);
    sql.accept("REFERENCES");
    TableId parent = sql.table(id.catalog());
    List<String> referenced = names(sql, true);
    Action onDelete = sql.accept("ON", "DELETE") ? action(sql) : Action.NONE;
    Action onUpdate = sql.accept("ON", "UPDATE") ? action(sql) : Action.NONE;
    if (onDelete != Action.NONE || onUpdate != Action.NONE) {
      foreignKeys.add(new ForeignKey(name, id, own, parent, referenced, onDelete, onUpdate));
    }
  }

  private static Action action(SqlTokens sql) {
    if (sql.accept("CASCADE")) {
      return Action.CASCADE;
    }
    if (sql.accept("SET", "NULL")) {
      return Action.SET_NULL;
    }
    sql.skipAny("RESTRICT", "NO", "ACTION", "SET", "DEFAULT");
    return Action.NONE;
  }

  private void column(SqlTokens sql) {
    ColumnEditor column = Column.editor().name(sql.name()).optional(true);
    String type = sql.keyword();
    if (sql.accept(".")) {
      type = sql.keyword();
    }
    column.jdbcType(MySqlType.named(type).map(MySqlType::jdbcType).orElse(Types.OTHER));
    if (sql.accept("(")) {
      arguments(column, type, sql.arguments());
    }
    while (sql.at("UNSIGNED", "ZEROFILL")) {
      type += " " + sql.keyword();
    }
    column.type(type);
    String address = type.toLowerCase(Locale.ROOT);
    if (address.equals(Addresses.INET4) || address.equals(Addresses.INET6)) {
      column.type("CHAR").length(ADDRESS_LENGTH).charsetName(address);
    }
    attributes(column, sql);
    columns.add(column.position(columns.size() + 1));
  }

  /** The lengths of ENUM and SET are those that Debezium's parser stored in schema histories. */
  static ColumnEditor withMembers(ColumnEditor column, String type, List<String> members) {
    return column.enumValues(members).length(type.equals("SET") ? members.size() * 2 - 1 : 1);
  }

  private static void arguments(ColumnEditor column, String type, List<String> arguments) {
    if (type.equals("ENUM") || type.equals("SET")) {
      withMembers(column, type, arguments);
    } else if (MySqlType.named(type).isPresent()) {
      column.length(Integer.parseInt(arguments.get(0)));
      if (arguments.size() > 1) {
        column.scale(Integer.valueOf(arguments.get(1)));
      }
    }
  }

  private void attributes(ColumnEditor column, SqlTokens sql) {
    while (!sql.atElementEnd()) {
      if (sql.accept("CHARACTER", "SET")) {
        column.charsetName(sql.name());
        collations.put(column.name(), "");
      } else if (sql.accept("COLLATE")) {
        collations.put(column.name(), sql.name());
      } else if (sql.accept("NOT", "NULL")) {
        column.optional(false);
      } else if (sql.accept("AS", "ROW", "END")) {
        rowEnd = column.name();
      } else if (sql.accept("AS")) {
        generated.add(column.name());
      } else {
        sql.skip();
      }
    }
  }

  private Table build() {
    List<Column> built = new ArrayList<>();
    for (ColumnEditor column : columns) {
      if (column.charsetName() == null
          && MySqlType.named(column.typeName()).filter(MySqlType::hasCharset).isPresent()) {
        column.charsetName(charset);
      }
      if (primaryKey.contains(column.name())) {
        column.optional(false);
      }
      built.add(column.create());
    }
    List<String> required = built.stream().filter(c -> !c.isOptional()).map(Column::name).toList();
    // A key WITHOUT OVERLAPS ends in the name of a period, which is not a column.
    List<String> key =
        hasPrimaryKey() && required.containsAll(primaryKey)
            ? primaryKey
            : uniqueKeys.stream().filter(required::containsAll).findFirst().orElse(List.of());
    return Table.editor()
        .tableId(id)
        .setDefaultCharsetName(charset)
        .setColumns(built)
        .setPrimaryKeyNames(key)
        .addAttribute(Attribute.editor().name(SHORTEST_DIGITS).value(true).create())
        .create();
  }
}
