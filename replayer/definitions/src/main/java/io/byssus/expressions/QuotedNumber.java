package io.byssus.expressions;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A number whose JSON form is a string: the value of a {@code BIGINT} or {@code DECIMAL} column, or
 * a computed decimal. Operators use its value. Text functions and JSON use its text.
 */
public final class QuotedNumber extends Number {
  private static final long serialVersionUID = 1;
  static final int MAX_DIGITS = 1_000;
  private static final Pattern DECIMAL = Pattern.compile("-?(0|[1-9]\\d*+)([.]\\d++)?");

  /** The special values of PostgreSQL's {@code numeric} and floating-point types. */
  private static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");

  private enum Origin {
    COLUMN,
    OPERATOR,
    /** A field without a type, whose string may also be meant as text. */
    UNTYPED_FIELD
  }

  private final String text;
  private final boolean integer;
  private final Origin origin;

  private QuotedNumber(String text, boolean integer, Origin origin) {
    this.text = text;
    this.integer = integer;
    this.origin = origin;
  }

  /**
   * Returns the text of a numeric column as a number, or unchanged if it is not a number.
   *
   * @param integer whether a text without a decimal point is an integer rather than a decimal
   */
  public static Object parse(String text, boolean integer) {
    return isNumber(text)
        ? new QuotedNumber(text, integer && text.indexOf('.') < 0, Origin.COLUMN)
        : text;
  }

  /**
   * Returns the string of a field without a type as a decimal, or unchanged if it has another form.
   * Unlike a column's number, the result is text beside a string, as a key and as a timestamp.
   */
  public static Object infer(String text) {
    return isNumber(text) ? new QuotedNumber(text, false, Origin.UNTYPED_FIELD) : text;
  }

  private static boolean isNumber(String text) {
    return DECIMAL.matcher(text).matches() || NOT_FINITE.contains(text);
  }

  /** Whether a value is a number that {@link #infer} has returned. */
  static boolean isInferred(Object value) {
    return value instanceof QuotedNumber number && number.origin == Origin.UNTYPED_FIELD;
  }

  /**
   * Returns the JSON form of a quoted number or a {@link FloatOperand}, and any other value
   * unchanged.
   */
  public static Object asStored(Object value) {
    return value instanceof QuotedNumber number ? number.text : FloatOperand.unwrap(value);
  }

  static QuotedNumber computed(BigDecimal value) {
    return new QuotedNumber(value.toPlainString(), false, Origin.OPERATOR);
  }

  /** Quotes NaN and the infinities, which JSON numbers cannot represent. */
  static Number computed(double value) {
    return Double.isFinite(value)
        ? (Number) value
        : new QuotedNumber(Double.toString(value), false, Origin.OPERATOR);
  }

  /** Whether a value is a quoted NaN or infinity. */
  public static boolean isSpecial(Object value) {
    return value instanceof QuotedNumber number && NOT_FINITE.contains(number.text);
  }

  /** Whether it is the result of an operator. */
  boolean isComputed() {
    return origin == Origin.OPERATOR;
  }

  /**
   * Returns an integer as in {@link JsonNumbers}, a {@code BigDecimal}, or a {@code Double} that is
   * not finite.
   */
  Number value() {
    if (NOT_FINITE.contains(text)) {
      return Double.valueOf(text);
    }
    // The sign and the point are not digits.
    if (text.length() > MAX_DIGITS + 2) {
      throw new IllegalArgumentException("a decimal has more than " + MAX_DIGITS + " digits");
    }
    return integer ? JsonNumbers.narrow(new BigInteger(text)) : new BigDecimal(text);
  }

  @Override
  public int intValue() {
    return value().intValue();
  }

  @Override
  public long longValue() {
    return value().longValue();
  }

  @Override
  public float floatValue() {
    return Float.parseFloat(text);
  }

  @Override
  public double doubleValue() {
    return Double.parseDouble(text);
  }

  @Override
  public String toString() {
    return text;
  }
}
