package io.byssus.tables.postgres;

import com.fasterxml.jackson.core.JsonGenerator;
import io.byssus.expressions.ValueShape;
import io.byssus.expressions.ValueShape.Scalar;
import io.byssus.tables.origin.ColumnType.Kind;
import java.io.IOException;
import java.util.Base64;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The column types of PostgreSQL, with their names in {@code pg_type}. Capture converts the
 * server's output text to JSON by this table, and views take the column's declared type from it. A
 * domain counts as its base type.
 */
public enum PostgresType {
  BOOL(16, Kind.BOOLEAN, Scalar.BOOL),
  INT2(21, Kind.INTEGER, Scalar.INT),
  INT4(23, Kind.INTEGER, Scalar.INT),
  INT8(20, Kind.INTEGER, Scalar.STRING),
  NUMERIC(1700, Kind.DECIMAL, Scalar.STRING),
  FLOAT4(700, Kind.INCOMPARABLE, Scalar.DOUBLE),
  FLOAT8(701, Kind.INCOMPARABLE, Scalar.DOUBLE),
  TEXT(25, Kind.TEXT, Scalar.STRING),
  VARCHAR(1043, Kind.TEXT, Scalar.STRING),
  NAME(19, Kind.TEXT, Scalar.STRING),
  BPCHAR(1042, Kind.PADDED_TEXT, Scalar.STRING),
  BYTEA(17, Kind.BINARY, Scalar.STRING),
  UUID(2950, Kind.LABEL, Scalar.STRING),
  DATE(1082, Kind.LABEL, Scalar.STRING),
  TIME(1083, Kind.OTHER, Scalar.STRING),
  TIMESTAMP(1114, Kind.DATETIME, Scalar.STRING),
  TIMESTAMPTZ(1184, Kind.TIMESTAMP, Scalar.STRING),
  /** Any enum. Only the catalog distinguishes it from {@link #OTHER}, which has the same JSON. */
  ENUM(0, Kind.LABEL, Scalar.STRING),
  /** Any other type. Equal values can have different texts, such as the intervals 1 day and 24h. */
  OTHER(0, Kind.INCOMPARABLE, Scalar.STRING);

  /**
   * Expressions are not checked against these types. NaN and the infinities are strings, and stored
   * definitions may use the other types with operands of any type.
   */
  private static final Set<PostgresType> UNCHECKED =
      EnumSet.of(FLOAT4, FLOAT8, NAME, BYTEA, TIME, TIMESTAMP, TIMESTAMPTZ, OTHER);

  /** The OIDs of built-in types never change. */
  private final long oid;

  private final Kind kind;
  private final Scalar json;

  PostgresType(long oid, Kind kind, Scalar json) {
    this.oid = oid;
    this.kind = kind;
    this.json = json;
  }

  /** Returns the type that has an OID, which must not be that of a domain. */
  public static PostgresType of(long oid) {
    return Stream.of(values()).filter(type -> type.oid == oid).findFirst().orElse(OTHER);
  }

  /** Returns the type that has a name in the schema {@code pg_catalog}. */
  public static PostgresType ofBuiltIn(String name) {
    return Stream.of(values())
        .filter(type -> type.name().equalsIgnoreCase(name))
        .findFirst()
        .orElse(OTHER);
  }

  Kind kind() {
    return kind;
  }

  ValueShape shape() {
    return UNCHECKED.contains(this) ? ValueShape.ANY : json;
  }

  /** Whether finite values are JSON numbers or booleans rather than strings. */
  public boolean isUnquoted() {
    return json != Scalar.STRING;
  }

  /** Converts an output text to the text of the value in a key. */
  public String keyText(String output) {
    return switch (kind) {
      case BOOLEAN -> output.equals("t") ? "true" : "false";
      case BINARY -> output.substring(2);
      case DATETIME, TIMESTAMP -> iso(output);
      default -> output;
    };
  }

  /** Converts an output text to the text of the value in a row. */
  public String rowText(String output) {
    return kind == Kind.BINARY
        ? Base64.getEncoder().encodeToString(HexFormat.of().parseHex(output, 2, output.length()))
        : keyText(output);
  }

  /** Converts the text of a value in a key to an input text. */
  public String input(String keyText) {
    return kind == Kind.BINARY ? "\\x" + keyText : keyText;
  }

  /** Writes the result of {@link #keyText} or {@link #rowText}. */
  public void write(JsonGenerator out, String text) throws IOException {
    if (json == Scalar.BOOL
        || (isUnquoted() && Character.isDigit(text.charAt(text.length() - 1)))) {
      out.writeRawValue(text);
    } else {
      out.writeString(text);
    }
  }

  /** Keeps the suffix " BC" and the infinities. The session's time zone is UTC. */
  private static String iso(String output) {
    int space = output.indexOf(' ');
    return space < 0
        ? output
        : output.substring(0, space) + "T" + output.substring(space + 1).replace("+00", "Z");
  }
}
