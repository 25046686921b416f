package io.byssus.views.pipeline;

import io.byssus.expressions.QuotedNumber;
import io.byssus.expressions.ValueType;
import io.byssus.tables.types.Values;
import java.math.BigDecimal;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Defines when the values of two joined columns are equal.
 *
 * @param source the change source whose database computes the weights; empty unless collated
 * @param collation the collation of the weights; empty unless collated
 */
public record Comparison(Kind kind, String source, String collation) {
  /** Values are equal if their JSON texts are. */
  public static final Comparison EXACT = new Comparison(Kind.EXACT, "", "");

  /** Binary values, which are Base64 in rows and hexadecimal in keys. */
  public static final Comparison BYTES = new Comparison(Kind.BYTES, "", "");

  /** Texts with a binary collation that ignores trailing spaces. */
  public static final Comparison PADDED = new Comparison(Kind.PADDED, "", "");

  /** Numbers, as JSON numbers or as decimal texts: 7, 7.0 and "7.00" are equal. */
  public static final Comparison NUMBER = new Comparison(Kind.NUMBER, "", "");

  private static final Pattern DECIMAL = Pattern.compile("-?(0|[1-9]\\d*+)([.]\\d++)?");
  private static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");

  /** From this magnitude on, different integers are read as the same double. */
  private static final double MIN_INEXACT_DOUBLE = 0x1p53;

  /** The names are stored in each {@link ViewLayout}. */
  public enum Kind {
    EXACT,
    BYTES,
    PADDED,
    COLLATED,
    NUMBER
  }

  /** Texts are equal if the database gives them equal weights. */
  public static Comparison collated(String source, String collation) {
    return new Comparison(Kind.COLLATED, source, collation);
  }

  /** Whether {@link #normalize} returns the text that the value has in a row's key. */
  public boolean yieldsKeyText() {
    return kind == Kind.EXACT || kind == Kind.BYTES;
  }

  /** Returns a text that exactly the equal values share; empty if the column is NULL or absent. */
  Optional<String> normalize(Map<String, Object> row, String column) {
    Object value =
        QuotedNumber.asStored(row.get(kind == Kind.COLLATED ? weightField(column) : column));
    Optional<String> text = text(value);
    return switch (kind) {
      case EXACT, COLLATED -> text;
      case BYTES -> text.filter(any -> value instanceof String).flatMap(Comparison::hexadecimal);
      case PADDED -> text.map(Comparison::withoutPadding);
      case NUMBER -> text.flatMap(Comparison::number);
    };
  }

  /** Empty for null, a list or an object, and for a number that was rounded to an integer. */
  private static Optional<String> text(Object value) {
    if (value instanceof BigDecimal number) {
      return Optional.of(Values.key(number.toString(), ValueType.DECIMAL));
    }
    if (value instanceof Double number) {
      return Math.abs(number) < MIN_INEXACT_DOUBLE
          ? Optional.of(BigDecimal.valueOf(number).stripTrailingZeros().toPlainString())
          : Optional.empty();
    }
    return value instanceof String || value instanceof Number || value instanceof Boolean
        ? Optional.of(value.toString())
        : Optional.empty();
  }

  /** Whether a value may be another integer than the one that was written. */
  static boolean isRounded(Object value) {
    return QuotedNumber.asStored(value) instanceof Double number
        && Math.abs(number) >= MIN_INEXACT_DOUBLE;
  }

  /** The shortest decimal form; empty if the text is not a number. */
  private static Optional<String> number(String text) {
    if (!DECIMAL.matcher(text).matches()) {
      return Optional.of(text).filter(NOT_FINITE::contains);
    }
    int point = text.indexOf('.');
    int end = text.length();
    while (point >= 0 && end > point && (end == point + 1 || text.charAt(end - 1) == '0')) {
      end--;
    }
    String shortest = text.substring(0, end);
    return Optional.of(shortest.equals("-0") ? "0" : shortest);
  }

  /** The field of a mirrored row for a column's weight. No column name ends with a space. */
  String weightField(String column) {
    return "weight(" + column + ", " + source + ", " + collation + ") ";
  }

  static boolean isWeightField(String field) {
    return field.endsWith(" ");
  }

  private static Optional<String> hexadecimal(String base64) {
    try {
      return Optional.of(HexFormat.of().formatHex(Base64.getDecoder().decode(base64)));
    } catch (IllegalArgumentException e) {
      // The column is no longer binary, which the periodic check of the joins reports.
      return Optional.empty();
    }
  }

  private static String withoutPadding(String text) {
    int end = text.length();
    while (end > 0 && text.charAt(end - 1) == ' ') {
      end--;
    }
    return text.substring(0, end);
  }

  @Override
  public String toString() {
    return switch (kind) {
      case EXACT -> "exact value";
      case BYTES -> "bytes";
      case PADDED -> "text without trailing spaces";
      case COLLATED -> collation;
      case NUMBER -> "numeric value";
    };
  }
}
