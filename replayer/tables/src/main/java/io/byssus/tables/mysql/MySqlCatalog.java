package io.byssus.tables.mysql;

import io.byssus.expressions.ValueShape.Scalar;
import io.byssus.tables.origin.Collation;
import io.byssus.tables.origin.Column;
import io.byssus.tables.origin.ColumnType;
import io.byssus.tables.origin.ColumnType.Kind;
import io.byssus.tables.origin.Reread;
import io.byssus.tables.origin.SqlCatalog;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** The catalog of MariaDB and MySQL. */
final class MySqlCatalog extends SqlCatalog {
  private static final String OF_TABLE = " WHERE table_schema = ? AND table_name = ?";
  private static final String COLUMNS =
      "SELECT column_name, data_type, numeric_scale, collation_name, numeric_precision"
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

  /** Updates of keys cascade too, but are rare. */
  private static final Pattern CASCADE =
      Pattern.compile("(?m)^ *CONSTRAINT .* FOREIGN KEY .* ON DELETE (CASCADE|SET NULL)");

  private final ServerWeights weights;

  MySqlCatalog(Connection connection) {
    super(connection, COLUMNS, UNIQUE_KEYS, FOREIGN_KEYS);
    weights = new ServerWeights(connection);
  }

  @Override
  protected Column column(List<String> row) throws SQLException {
    String declared = row.get(1);
    int scale = row.get(2).isEmpty() ? 0 : Integer.parseInt(row.get(2));
    ColumnType type =
        MySqlType.named(declared)
            .map(known -> ColumnType.of(declared, known.kind(), scale, known.shape()))
            .orElse(new ColumnType(declared, Kind.INCOMPARABLE, Scalar.STRING));
    if (declared.equalsIgnoreCase(MySqlType.TINYINT.name())) {
      type = type.withOperand(Scalar.TINYINT);
    }
    var column =
        new Column(
            row.get(0),
            type,
            row.get(3).isEmpty() ? Collation.NONE : weights.collation(row.get(3)));
    // BIGINT UNSIGNED has 20 digits.
    boolean decimal =
        declared.equalsIgnoreCase("decimal")
            || (declared.equalsIgnoreCase("bigint") && row.get(4).equals("20"));
    return decimal ? column.exportedAsDecimal(Integer.parseInt(row.get(4)), scale) : column;
  }

  @Override
  protected List<Reread> rereads(String database, String table) throws SQLException {
    String name = "`" + database.replace("`", "``") + "`.`" + table.replace("`", "``") + "`";
    return CASCADE.matcher(select("SHOW CREATE TABLE " + name).get(0).get(1)).find()
        ? List.of(Reread.CASCADE)
        : List.of();
  }

  @Override
  public Map<String, List<String>> weights(String collation, Set<String> texts) throws IOException {
    return call(() -> weights.of(collation, texts));
  }
}
