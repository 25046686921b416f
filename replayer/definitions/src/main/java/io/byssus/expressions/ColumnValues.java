package io.byssus.expressions;

import static io.byssus.expressions.JsonNumbers.isFinite;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.Optional;
import java.util.function.BinaryOperator;

/**
 * The operations on column values, which extend {@link JsonNumbers} by {@link QuotedNumber}s and by
 * booleans that are 0 or 1. A string operand that must be a number is read as a decimal, because a
 * schemaless source does not declare which of its strings are numbers.
 */
final class ColumnValues {
  /** The significant digits of a decimal quotient, in addition to those of its integer part. */
  private static final int QUOTIENT_DIGITS = 34;

  static final Operator ADD = new Operator(JsonNumbers::add, BigDecimal::add);
  static final Operator MULTIPLY = new Operator(JsonNumbers::multiply, BigDecimal::multiply);

  private ColumnValues() {}

  /**
   * An arithmetic operator. The result is a double if an operand is, else a decimal if an operand
   * is, else an integer. Beside a decimal, a double that derives only from literals and integers
   * counts as a decimal. A decimal result is a string if a decimal operand is one.
   */
  record Operator(
      BinaryOperator<Number> plain, BinaryOperator<BigDecimal> decimal, boolean divides) {
    Operator(BinaryOperator<Number> plain, BinaryOperator<BigDecimal> decimal) {
      this(plain, decimal, false);
    }

    Number apply(Object left, Object right) {
      Number a = number(left);
      Number b = number(right);
      if (divides && (a instanceof BigDecimal || b instanceof BigDecimal)) {
        JsonNumbers.requireDivisor(b);
      }
      if (QuotedNumber.isSpecial(left) || QuotedNumber.isSpecial(right)) {
        return QuotedNumber.computed(plain.apply(approximate(a), approximate(b)).doubleValue());
      }
      Optional<BigDecimal> x = exact(left, a);
      Optional<BigDecimal> y = exact(right, b);
      if (x.isEmpty() || y.isEmpty()) {
        return plain.apply(approximate(a), approximate(b));
      }
      if (a instanceof BigDecimal || b instanceof BigDecimal) {
        BigDecimal exact = decimal.apply(x.get(), y.get());
        return isQuoted(left, a) || isQuoted(right, b)
            ? QuotedNumber.computed(exact)
            : JsonNumbers.bounded(exact);
      }
      Number result = plain.apply(a, b);
      return isDouble(result) && isFinite(result)
          ? FloatOperand.computed(result, decimal.apply(x.get(), y.get()))
          : result;
    }
  }

  private static boolean isQuoted(Object operand, Number value) {
    return value instanceof BigDecimal && !(operand instanceof BigDecimal);
  }

  private static Number approximate(Number number) {
    return number instanceof BigDecimal ? (Number) number.doubleValue() : number;
  }

  /** Returns an operand as a decimal; empty if it is only approximate. */
  private static Optional<BigDecimal> exact(Object operand, Number value) {
    if (operand instanceof FloatOperand floating) {
      return floating.exact();
    }
    return isDouble(value) ? Optional.empty() : Optional.of(JsonNumbers.exact(value));
  }

  private static boolean isDouble(Number number) {
    return number instanceof Double;
  }

  private static Object parse(Object value) {
    return value instanceof String text ? QuotedNumber.parse(text, false) : value;
  }

  private static Number number(Object operand) {
    if (operand instanceof FloatOperand floating) {
      return floating.doubleValue();
    }
    if (unquote(parse(operand)) instanceof Number number) {
      return number;
    }
    throw new IllegalArgumentException("an operand is a string that is not a number");
  }

  /**
   * Returns the value of a quoted number or a {@link FloatOperand}, and any other value unchanged.
   */
  static Object unquote(Object value) {
    return value instanceof QuotedNumber quoted ? quoted.value() : FloatOperand.unwrap(value);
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
    return MULTIPLY.apply(operand, -1L);
  }

  /** Returns the integer part. */
  static Number truncate(QuotedNumber quoted) {
    Number number = quoted.value();
    if (!isFinite(number)) {
      throw new IllegalArgumentException(quoted + " has no integer part");
    }
    return JsonNumbers.narrow(JsonNumbers.exact(number).toBigInteger());
  }

  /**
   * Returns a negative number, zero or a positive number; NaN if an operand is an unquoted NaN. As
   * in PostgreSQL, a column's NaN equals itself and is greater than all numbers.
   */
  static double compare(Object left, Object right) {
    Number a = number(left);
    Number b = number(right);
    if (QuotedNumber.isSpecial(left) || QuotedNumber.isSpecial(right)) {
      // A finite decimal can exceed the range of a double.
      return Double.compare(isFinite(a) ? 0 : a.doubleValue(), isFinite(b) ? 0 : b.doubleValue());
    }
    return (a instanceof BigDecimal || b instanceof BigDecimal) && isFinite(a) && isFinite(b)
        ? exact(left, a)
            .orElseGet(() -> JsonNumbers.exact(a))
            .compareTo(exact(right, b).orElseGet(() -> JsonNumbers.exact(b)))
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
    if (number instanceof QuotedNumber quoted && !quoted.isComputed() && other instanceof String) {
      return quoted.toString().equals(other);
    }
    return parse(other) instanceof Number value && compare(number, value) == 0;
  }

  /** Returns whether a number is not 0, and any other value unchanged. */
  static Object asCondition(Object value) {
    return value instanceof Number ? (Object) (compare(value, 0L) != 0) : value;
  }

  /** As {@link ExactSum}, but the result has the type that {@link #ADD} would give it. */
  static Object sum(List<?> items) {
    if (items.stream().anyMatch(QuotedNumber::isSpecial)) {
      return items.stream()
          .filter(QuotedNumber::isSpecial)
          .map(Number.class::cast)
          .reduce(0L, ADD::apply);
    }
    boolean decimal =
        items.stream()
            .anyMatch(item -> item instanceof String || unquote(item) instanceof BigDecimal);
    List<?> terms = items.stream().map(item -> term(item, decimal)).toList();
    return parse(ExactSum.of(terms));
  }

  /** Converts an item for {@link ExactSum}, whose decimals are strings. */
  static Object term(Object item, boolean decimal) {
    if (item instanceof FloatOperand floating) {
      return decimal && floating.exact().isPresent() ? floating.exact().get() : number(item);
    }
    return item instanceof QuotedNumber quoted && quoted.value() instanceof BigDecimal
        ? item.toString()
        : unquote(item);
  }
}
