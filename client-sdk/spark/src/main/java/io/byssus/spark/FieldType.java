package io.byssus.spark;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.io.NumberOutput;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.regex.Pattern;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;

/**
 * Summarizes the JSON values of a field, to find a Spark type that holds them without rounding.
 *
 * @param digits the maximum number of digits before a number's point
 * @param places the maximum number of digits after it
 * @param rounds whether a double would change the digits of a number
 */
record FieldType(Kind kind, int digits, int places, boolean rounds) {
  /** The schema of {@link #toRow}. */
  static final String COLUMNS = "kind: string, digits: int, places: int, rounds: boolean";

  static final FieldType NULL = new FieldType(Kind.NULL);

  private static final FieldType STRING = new FieldType(Kind.STRING);
  private static final int MAX_DECIMAL_DIGITS = 38;

  /** A double keeps every number of this many digits that is in a decimal's range. */
  private static final int DOUBLE_DIGITS = 15;

  private static final Pattern JAVA_NOTATION = Pattern.compile("-?[1-9]\\.\\d{1,17}E-?\\d{1,3}");

  enum Kind {
    NULL,
    BOOLEAN,
    INTEGER,
    FRACTION,
    STRING
  }

  private FieldType(Kind kind) {
    this(kind, 0, 0, false);
  }

  static FieldType fromRow(Row row) {
    return new FieldType(
        Kind.valueOf(row.getString(0)), row.getInt(1), row.getInt(2), row.getBoolean(3));
  }

  Row toRow() {
    return RowFactory.create(kind.name(), digits, places, rounds);
  }

  /** The type of the parser's current value. */
  static FieldType of(JsonParser parser) throws IOException {
    return switch (parser.currentToken()) {
      case VALUE_NULL -> NULL;
      case VALUE_TRUE, VALUE_FALSE -> new FieldType(Kind.BOOLEAN);
      case VALUE_NUMBER_INT ->
          parser.getNumberType() == JsonParser.NumberType.BIG_INTEGER
              ? STRING
              : number(Kind.INTEGER, parser.getText());
      case VALUE_NUMBER_FLOAT -> number(Kind.FRACTION, parser.getText());
      default -> STRING;
    };
  }

  private static FieldType number(Kind kind, String text) {
    BigDecimal number;
    try {
      number = new BigDecimal(text);
    } catch (NumberFormatException exponentOutOfRange) {
      return STRING;
    }
    int digits = limited((long) number.precision() - number.scale());
    int places = limited(number.scale());
    boolean isShort = number.precision() <= DOUBLE_DIGITS && digits + places <= MAX_DECIMAL_DIGITS;
    return new FieldType(kind, digits, places, !isShort && !isDouble(number, text));
  }

  private static int limited(long digits) {
    return (int) Math.max(0, Math.min(digits, MAX_DECIMAL_DIGITS + 1));
  }

  private static boolean isDouble(BigDecimal number, String text) {
    double rounded = Double.parseDouble(text);
    if (!Double.isFinite(rounded)) {
      return false;
    }
    // Most writers print a double's shortest text. Java 17 may print more digits of the exact
    // value.
    return number.compareTo(new BigDecimal(NumberOutput.toString(rounded, true))) == 0
        || (JAVA_NOTATION.matcher(text).matches()
            && number.subtract(new BigDecimal(rounded)).abs().compareTo(number.ulp()) < 0);
  }

  /** Reads a result of {@link #sql}, which lacks the digits of the values. */
  static FieldType parse(String sql) {
    if (sql.startsWith("decimal")) {
      int places = Integer.parseInt(sql.substring(sql.indexOf(',') + 1, sql.length() - 1));
      return new FieldType(Kind.FRACTION, 0, places, true);
    }
    return switch (sql) {
      case "void" -> NULL;
      case "boolean" -> new FieldType(Kind.BOOLEAN);
      case "bigint" -> new FieldType(Kind.INTEGER);
      case "double" -> new FieldType(Kind.FRACTION);
      default -> STRING;
    };
  }

  /** The name of the narrowest type; {@code void} if all values are null. */
  String sql() {
    return switch (kind) {
      case NULL -> "void";
      case BOOLEAN -> "boolean";
      case INTEGER -> "bigint";
      case FRACTION -> rounds ? exactSql() : "double";
      case STRING -> "string";
    };
  }

  private String exactSql() {
    return digits + places <= MAX_DECIMAL_DIGITS
        ? "decimal(" + MAX_DECIMAL_DIGITS + "," + places + ")"
        : "string";
  }

  /** Summarizes the values of both. */
  FieldType wider(FieldType other) {
    if (kind == Kind.NULL || other.kind == Kind.NULL) {
      return kind == Kind.NULL ? other : this;
    }
    if (kind != other.kind && !(isNumber() && other.isNumber())) {
      return STRING;
    }
    return new FieldType(
        kind == other.kind ? kind : Kind.FRACTION,
        Math.max(digits, other.digits),
        Math.max(places, other.places),
        rounds || other.rounds);
  }

  boolean isNumber() {
    return kind == Kind.INTEGER || kind == Kind.FRACTION;
  }
}
