package io.byssus.expressions;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.function.BinaryOperator;

/**
 * The operations on column values, which extend {@link JsonNumbers} by {@link QuotedNumber}s and by
 * booleans that are 0 or 1. A string operand that must be a number is read as a decimal, because a
 * schemaless source does not declare which of its strings are numbers.
 */
final class ColumnValues {
  /** The significant digits of a decimal quotient, in addition to those of its integer part. */
  private static final int QUOTIENT_DIGITS = 34;

  private ColumnValues() {}

  /**
   * An arithmetic operator. The result is a double if an operand is, else a decimal if an operand
   * is, else an integer.
   */
  record Operator(BinaryOperator<Number> plain, BinaryOperator<BigDecimal> decimal) {
    /**
     * Applies the operator.
     *
     * @param literal whether a double operand is a literal, which is exact beside a decimal
     */
    Number apply(Object left, Object right, boolean literal) {
      Number a = number(left);
      Number b = number(right);
      boolean exact = literal ? isFinite(a) && isFinite(b) : !isDouble(a) && !isDouble(b);
      return exact && (a instanceof BigDecimal || b instanceof BigDecimal)
          ? QuotedNumber.computed(decimal.apply(JsonNumbers.exact(a), JsonNumbers.exact(b)))
          : plain.apply(a, b);
    }
  }

  private static boolean isDouble(Number number) {
    return number instanceof Double;
  }

  private static boolean isFinite(Number number) {
    return !isDouble(number) || Double.isFinite(number.doubleValue());
  }

  private static Object parse(Object value) {
    return value instanceof String text ? QuotedNumber.parse(text, false) : value;
  }

  private static Number number(Object operand) {
    if (unquote(parse(operand)) instanceof Number number) {
      return number;
    }
    throw new IllegalArgumentException("an operand is a string that is not a number");
  }

  /** Returns the value of a quoted number, and any other value unchanged. */
  static Object unquote(Object value) {
    return value instanceof QuotedNumber quoted ? quoted.value() : value;
  }

  /** Whether {@code +} concatenates a string and a number instead of adding them. */
  static boolean concatenates(String text, Number number) {
    return number instanceof QuotedNumber quoted
        && !(quoted.isComputed() && parse(text) instanceof Number);
  }

  static BigDecimal divide(BigDecimal a, BigDecimal b) {
    JsonNumbers.requireDivisor(b);
    int integerDigits = Math.max(0, (a.precision() - a.scale()) - (b.precision() - b.scale()) + 1);
    BigDecimal quotient = a.divide(b, new MathContext(integerDigits + QUOTIENT_DIGITS));
    return quotient.setScale(Math.max(a.scale(), quotient.scale()));
  }

  static BigDecimal remainder(BigDecimal a, BigDecimal b) {
    JsonNumbers.requireDivisor(b);
    return a.remainder(b).setScale(Math.max(a.scale(), b.scale()));
  }

  static Number negate(Object operand) {
    Number number = number(operand);
    return number instanceof BigDecimal decimal
        ? QuotedNumber.computed(decimal.negate())
        : JsonNumbers.multiply(number, -1L);
  }

  /** Returns the integer part. */
  static Number truncate(QuotedNumber quoted) {
    Number number = quoted.value();
    if (!isFinite(number)) {
      throw new IllegalArgumentException(quoted + " has no integer part");
    }
    return JsonNumbers.narrow(JsonNumbers.exact(number).toBigInteger());
  }

  /** Returns a negative number, zero or a positive number; NaN if an operand is NaN. */
  static double compare(Object left, Object right) {
    Number a = number(left);
    Number b = number(right);
    return (a instanceof BigDecimal || b instanceof BigDecimal) && isFinite(a) && isFinite(b)
        ? JsonNumbers.exact(a).compareTo(JsonNumbers.exact(b))
        : JsonNumbers.compare(a, b);
  }

  /** CEL's equality. A column's quoted number equals a string if its text does. */
  static boolean equal(Object left, Object right) {
    return JsonNumbers.equal(left, right, (a, b) -> numberEquals(a, b) || numberEquals(b, a));
  }

  private static boolean numberEquals(Object number, Object other) {
    if (!(number instanceof Number)) {
      return false;
    }
    if (other instanceof Boolean flag) {
      return compare(number, flag ? 1L : 0L) == 0;
    }
    if (number instanceof QuotedNumber quoted && !quoted.isComputed()) {
      // NaN equals itself in PostgreSQL.
      boolean sameText = quoted.toString().equals(QuotedNumber.asStored(other));
      if (sameText || other instanceof String) {
        return sameText;
      }
    }
    return parse(other) instanceof Number value && compare(number, value) == 0;
  }

  /** Returns whether a number is not 0, and any other value unchanged. */
  static Object asCondition(Object value) {
    return value instanceof Number ? (Object) (compare(value, 0L) != 0) : value;
  }

  /** As {@link ExactSum}, but quoted integers count as integers. */
  static Object sum(List<?> items) {
    List<?> terms =
        items.stream()
            .map(item -> unquote(item) instanceof BigDecimal ? item.toString() : unquote(item))
            .toList();
    return parse(ExactSum.of(terms));
  }
}
