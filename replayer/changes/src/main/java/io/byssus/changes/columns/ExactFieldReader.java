package io.byssus.changes.columns;

import io.byssus.tables.mysql.MySqlType;
import io.debezium.connector.mariadb.MariaDbConnectorConfig;
import io.debezium.connector.mariadb.jdbc.MariaDbFieldReader;
import io.debezium.relational.Column;
import io.debezium.relational.Table;
import java.sql.ResultSet;
import java.sql.SQLException;

/** Reads the columns that {@link ColumnTypes#selected} selects, as the server's text or bytes. */
public final class ExactFieldReader extends MariaDbFieldReader {
  private Table table;
  private MySqlType[] types;

  public ExactFieldReader(MariaDbConnectorConfig config) {
    super(config);
  }

  @Override
  public Object readField(ResultSet row, int index, Column column, Table table)
      throws SQLException {
    MySqlType type = type(table, column);
    return type.isBytes() || type == MySqlType.GEOMETRY
        ? row.getBytes(index)
        : row.getString(index);
  }

  /** Called for every value, so the types of the current table are cached. */
  @SuppressWarnings("ReferenceEquality")
  private MySqlType type(Table of, Column column) {
    if (table != of) {
      types = of.columns().stream().map(ColumnTypes::of).toArray(MySqlType[]::new);
      table = of;
    }
    return types[column.position() - 1];
  }
}
