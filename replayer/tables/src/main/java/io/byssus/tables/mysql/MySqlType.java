package io.byssus.tables.mysql;

import io.byssus.expressions.ValueShape.Scalar;
import io.byssus.tables.origin.ColumnType.Kind;
import java.sql.Types;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The column types of MariaDB and MySQL that can be captured. Capture takes the JSON type of a
 * value from this table, and views take the column's declared type from it.
 */
public enum MySqlType {
  TINYINT(Kind.INTEGER, Scalar.INT, Types.SMALLINT),
  SMALLINT(Kind.INTEGER, Scalar.INT, Types.SMALLINT),
  MEDIUMINT(Kind.INTEGER, Scalar.INT, Types.INTEGER),
  INT(Kind.INTEGER, Scalar.INT, Types.INTEGER),
  YEAR(Kind.INTEGER, Scalar.INT, Types.INTEGER),
  BIGINT(Kind.INTEGER, Scalar.STRING, Types.BIGINT),
  DECIMAL(Kind.DECIMAL, Scalar.STRING, Types.DECIMAL),
  FLOAT(Kind.INCOMPARABLE, Scalar.DOUBLE, Types.FLOAT),
  DOUBLE(Kind.INCOMPARABLE, Scalar.DOUBLE, Types.DOUBLE),
  BIT(Kind.INCOMPARABLE, Scalar.STRING, Types.BIT),
  DATE(Kind.LABEL, Scalar.STRING, Types.DATE),
  TIME(Kind.OTHER, Scalar.STRING, Types.TIME),
  DATETIME(Kind.DATETIME, Scalar.STRING, Types.TIMESTAMP),
  TIMESTAMP(Kind.TIMESTAMP, Scalar.STRING, Types.TIMESTAMP_WITH_TIMEZONE),
  CHAR(Kind.TEXT, Scalar.STRING, Types.CHAR),
  VARCHAR(Kind.TEXT, Scalar.STRING, Types.VARCHAR),
  TEXT(Kind.TEXT, Scalar.STRING, Types.VARCHAR, "TINYTEXT MEDIUMTEXT LONGTEXT"),
  SET(Kind.TEXT, Scalar.STRING, Types.CHAR),
  ENUM(Kind.LABEL, Scalar.STRING, Types.CHAR),
  BINARY(Kind.BINARY, Scalar.STRING, Types.BINARY),
  VARBINARY(Kind.BINARY, Scalar.STRING, Types.VARBINARY),
  BLOB(Kind.BINARY, Scalar.STRING, Types.BLOB, "TINYBLOB MEDIUMBLOB LONGBLOB"),
  UUID(Kind.LABEL, Scalar.STRING, Types.OTHER),
  INET4(Kind.OTHER, Scalar.STRING, Types.CHAR),
  INET6(Kind.OTHER, Scalar.STRING, Types.CHAR),
  JSON(Kind.OTHER, Scalar.STRING, Types.OTHER),
  GEOMETRY(
      Kind.OTHER,
      Scalar.STRING,
      Types.OTHER,
      "POINT LINESTRING POLYGON MULTIPOINT MULTILINESTRING MULTIPOLYGON GEOMETRYCOLLECTION"
          + " GEOMCOLLECTION");

  private static final Map<String, MySqlType> BY_NAME = new HashMap<>();

  static {
    for (MySqlType type : values()) {
      for (String name : (type.name() + " " + type.variants).strip().split(" ", -1)) {
        BY_NAME.put(name, type);
      }
    }
  }

  private final Kind kind;
  private final Scalar shape;
  private final int jdbcType;
  private final String variants;

  MySqlType(Kind kind, Scalar shape, int jdbcType) {
    this(kind, shape, jdbcType, "");
  }

  MySqlType(Kind kind, Scalar shape, int jdbcType, String variants) {
    this.kind = kind;
    this.shape = shape;
    this.jdbcType = jdbcType;
    this.variants = variants;
  }

  /** Finds a type as the catalog spells it, with any arguments and attributes after the name. */
  public static Optional<MySqlType> named(String declared) {
    return Optional.ofNullable(BY_NAME.get(declared.toUpperCase(Locale.ROOT).split("[ (]", 2)[0]));
  }

  Kind kind() {
    return kind;
  }

  /** The JSON type of captured values. */
  public Scalar shape() {
    return shape;
  }

  /** The constant of {@link Types} that schema histories store for the type. */
  public int jdbcType() {
    return jdbcType;
  }

  /** Whether values are captured as bytes: Base64 in rows and hexadecimal in keys. */
  public boolean isBytes() {
    return kind == Kind.BINARY || this == BIT;
  }

  /** Whether a column has its table's character set unless it declares one. */
  public boolean hasCharset() {
    return jdbcType == Types.CHAR || jdbcType == Types.VARCHAR;
  }
}
