package io.byssus.views.run;

import static io.byssus.views.run.TableCatalog.BINARY;
import static io.byssus.views.run.TableCatalog.TEXT;

import io.byssus.expressions.ValueShape.Scalar;
import io.byssus.views.run.TableCatalog.Column;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The catalog of MariaDB and MySQL. */
final class MariaDbDialect implements SqlDialect {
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

  private final Connection connection;
  private final Map<String, Collation> collations = new HashMap<>(Map.of("", Collation.NONE));

  MariaDbDialect(Connection connection) {
    this.connection = connection;
  }

  @Override
  public String columns() {
    return COLUMNS;
  }

  @Override
  public String uniqueKeys() {
    return UNIQUE_KEYS;
  }

  @Override
  public String foreignKeys() {
    return FOREIGN_KEYS;
  }

  @Override
  public Column column(List<String> row) throws SQLException {
    String type = type(row.get(1), row.get(2), row.get(3));
    return new Column(row.get(0), type, collation(row.get(3)), value(row.get(1)));
  }

  private Collation collation(String name) throws SQLException {
    if (!collations.containsKey(name)) {
      collations.put(name, Collation.read(connection, name));
    }
    return collations.get(name);
  }

  private static String type(String type, String scale, String collation) {
    return switch (type) {
      case "tinyint", "smallint", "mediumint", "int", "bigint", "year" -> TableCatalog.WHOLE;
      case "decimal" -> TableCatalog.decimal(scale);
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
