package io.byssus.changes.columns;

import com.github.shyiko.mysql.binlog.event.deserialization.ColumnType;
import io.byssus.tables.mysql.MySqlType;
import io.debezium.relational.Column;
import java.sql.Types;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Relates Debezium's columns and the binlog's type codes to {@link MySqlType}. */
public final class ColumnTypes {
  private static final int MAX_FLOAT_PRECISION = 24;
  private static final Set<MySqlType> STRINGS =
      EnumSet.of(
          MySqlType.CHAR, MySqlType.VARCHAR, MySqlType.TEXT, MySqlType.VARBINARY, MySqlType.BLOB);
  private static final Set<Integer> CHARACTERS =
      Set.of(Types.CHAR, Types.VARCHAR, Types.NCHAR, Types.NVARCHAR);

  private ColumnTypes() {}

  /**
   * Returns the type that decodes a column: TEXT for all character strings, and BLOB for variable
   * byte strings and unknown types. Definitions in an old schema history may use synonyms, and
   * names such as {@code CHAR BINARY} that only the JDBC type explains.
   */
  public static MySqlType of(Column column) {
    if (Addresses.isAddress(column)) {
      return Addresses.INET4.equals(column.charsetName()) ? MySqlType.INET4 : MySqlType.INET6;
    }
    String name = column.typeName().toUpperCase(Locale.ROOT).split("[ (]", 2)[0];
    return switch (name) {
      case "INT1", "BOOL", "BOOLEAN" -> MySqlType.TINYINT;
      case "INT2" -> MySqlType.SMALLINT;
      case "INT3", "MIDDLEINT" -> MySqlType.MEDIUMINT;
      case "INTEGER", "INT4" -> MySqlType.INT;
      case "INT8" -> MySqlType.BIGINT;
      case "NUMERIC", "DEC", "FIXED" -> MySqlType.DECIMAL;
      case "FLOAT", "FLOAT4" ->
          column.scale().isEmpty() && column.length() > MAX_FLOAT_PRECISION
              ? MySqlType.DOUBLE
              : MySqlType.FLOAT;
      case "FLOAT8", "REAL" -> MySqlType.DOUBLE;
      default ->
          MySqlType.named(name)
              .filter(type -> !STRINGS.contains(type))
              .orElse(CHARACTERS.contains(column.jdbcType()) ? MySqlType.TEXT : MySqlType.BLOB);
    };
  }

  /** Whether a table map's type code fits a column. Any code fits a column of an unknown type. */
  public static boolean fits(Column column, byte code) {
    return MySqlType.named(column.typeName())
        .map(type -> logged(type).stream().anyMatch(t -> t.getCode() == (code & 0xFF)))
        .orElse(true);
  }

  private static List<ColumnType> logged(MySqlType type) {
    return switch (type) {
      case TINYINT -> List.of(ColumnType.TINY);
      case SMALLINT -> List.of(ColumnType.SHORT);
      case MEDIUMINT -> List.of(ColumnType.INT24);
      case INT -> List.of(ColumnType.LONG);
      case BIGINT -> List.of(ColumnType.LONGLONG);
      case DECIMAL -> List.of(ColumnType.NEWDECIMAL);
      case FLOAT -> List.of(ColumnType.FLOAT);
      case DOUBLE -> List.of(ColumnType.DOUBLE);
      case BIT -> List.of(ColumnType.BIT);
      case YEAR -> List.of(ColumnType.YEAR);
      case DATE -> List.of(ColumnType.DATE);
      case TIME -> List.of(ColumnType.TIME_V2, ColumnType.TIME);
      case DATETIME -> List.of(ColumnType.DATETIME_V2, ColumnType.DATETIME);
      case TIMESTAMP -> List.of(ColumnType.TIMESTAMP_V2, ColumnType.TIMESTAMP);
      case CHAR, ENUM, SET, INET4, INET6, BINARY, UUID -> List.of(ColumnType.STRING);
      case VARCHAR, VARBINARY -> List.of(ColumnType.VARCHAR);
      case TEXT, BLOB -> List.of(ColumnType.BLOB);
      case JSON -> List.of(ColumnType.JSON, ColumnType.BLOB);
      case GEOMETRY -> List.of(ColumnType.GEOMETRY);
    };
  }

  /** The expression with which a snapshot reads a column, so that the driver converts nothing. */
  public static String selected(Column column, String quoted) {
    return switch (of(column)) {
      // The plain text of a FLOAT has only six digits.
      case FLOAT, DOUBLE -> quoted + " + 0e0 AS " + quoted;
      // The plain text of a YEAR(2) lacks the century.
      case YEAR ->
          (column.length() == 2 ? "YEAR(" + quoted + ")" : quoted + " + 0") + " AS " + quoted;
      case DATE, TIME, DATETIME, TIMESTAMP, ENUM, SET ->
          "CONVERT(" + quoted + " USING utf8mb4) AS " + quoted;
      default -> quoted;
    };
  }
}
