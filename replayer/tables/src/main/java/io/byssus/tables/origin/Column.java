package io.byssus.tables.origin;

import io.byssus.expressions.ValueShape.Scalar;
import io.byssus.expressions.ValueType;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * A column of a {@link Table}.
 *
 * @param collation defines which of its texts are equal
 * @param exportType a type of Spark SQL that holds its values exactly
 */
public record Column(String name, ColumnType type, Collation collation, String exportType) {
  private static final int MAX_EXPORT_DIGITS = 38;
  private static final Pattern TIME = Pattern.compile("time( with(out)? time zone)?");
  private static final Pattern CASELESS =
      Pattern.compile(".*[.]citext|.* nondeterministic collation .*");

  /** A column whose export type follows from its kind. */
  public Column(String name, ColumnType type, Collation collation) {
    this(name, type, collation, exportTypeOf(type));
  }

  /**
   * Returns this column, exported as a decimal with these digits, or as text if they are too many.
   */
  public Column exportedAsDecimal(int precision, int scale) {
    boolean fits = Math.max(precision, scale) <= MAX_EXPORT_DIGITS;
    return new Column(
        name,
        type,
        collation,
        fits ? "decimal(" + MAX_EXPORT_DIGITS + "," + scale + ")" : "string");
  }

  /** What its values mean to the definitions that read them. */
  public ValueType valueType() {
    return switch (type.kind()) {
      case INTEGER ->
          type.operand().equals(Scalar.DECIMAL) ? ValueType.decimal(0) : ValueType.INTEGER;
      case DECIMAL -> ValueType.decimal(type.scale());
      case NUMBER, SHORTEST_NUMBER -> ValueType.DECIMAL;
      case BOOLEAN -> ValueType.BOOLEAN;
      case TIMESTAMP -> ValueType.TIMESTAMP;
      case KEY, JSON -> ValueType.UNKNOWN;
      case DATETIME -> new ValueType.Scalar(ValueType.Kind.DATETIME);
      case BINARY, TEXT, PADDED_TEXT, LABEL, OTHER, INCOMPARABLE ->
          new ValueType.Scalar(otherKind());
    };
  }

  private ValueType.Kind otherKind() {
    String declared = type.name().toLowerCase(Locale.ROOT);
    if (collation.name().endsWith("_ci") || CASELESS.matcher(declared).matches()) {
      return ValueType.Kind.CASELESS_TEXT;
    } else if (TIME.matcher(declared).matches()) {
      return ValueType.Kind.TIME;
    }
    return switch (exportType) {
      case "binary" -> ValueType.Kind.BINARY;
      case "date" -> ValueType.Kind.DATE;
      case "double" -> ValueType.Kind.FLOAT;
      default -> declared.equals("uuid") ? ValueType.Kind.UUID : ValueType.Kind.TEXT;
    };
  }

  private static String exportTypeOf(ColumnType type) {
    return switch (type.kind()) {
      case INTEGER -> "bigint";
      case BOOLEAN -> "boolean";
      case BINARY -> "binary";
      case DATETIME -> "timestamp_ntz";
      case TIMESTAMP -> "timestamp";
      case LABEL -> type.name().equalsIgnoreCase("date") ? "date" : "string";
      default ->
          type.operand().equals(Scalar.DOUBLE) || type.operand().equals(Scalar.FLOAT)
              ? "double"
              : type.name().equalsIgnoreCase("bit") && type.shape().equals(Scalar.STRING)
                  ? "binary"
                  : "string";
    };
  }
}
