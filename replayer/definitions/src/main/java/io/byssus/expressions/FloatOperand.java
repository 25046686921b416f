package io.byssus.expressions;

import java.math.BigDecimal;
import java.util.Optional;

/**
 * A floating-point operand that a {@code Double} cannot represent: a literal, which is exact if it
 * is combined with a decimal, or a column's value whose JSON has no fraction.
 */
public final class FloatOperand extends Number {
  private static final long serialVersionUID = 1;

  private final Number stored;

  /** Null for a column's value. */
  private final BigDecimal exact;

  private FloatOperand(Number stored, BigDecimal exact) {
    this.stored = stored;
    this.exact = exact;
  }

  /** Returns the value of a floating-point column. PostgreSQL writes 3.0 as 3. */
  public static Number ofColumn(Number stored) {
    return stored instanceof Double ? stored : new FloatOperand(stored, null);
  }

  static Number ofLiteral(Double literal) {
    if (!Double.isFinite(literal)) {
      return literal;
    }
    BigDecimal exact = JsonNumbers.exact(literal).stripTrailingZeros();
    return new FloatOperand(literal, exact.setScale(Math.max(1, exact.scale())));
  }

  /** Returns the result of an operation on literals and integers. */
  static Number computed(Number rounded, BigDecimal exact) {
    return Math.max(exact.precision(), exact.scale()) > QuotedNumber.MAX_DIGITS
        ? rounded
        : new FloatOperand(rounded, exact);
  }

  /** Returns the JSON number of such an operand, and any other value unchanged. */
  static Object unwrap(Object value) {
    return value instanceof FloatOperand operand ? operand.stored : value;
  }

  Optional<BigDecimal> exact() {
    return Optional.ofNullable(exact);
  }

  @Override
  public int intValue() {
    return stored.intValue();
  }

  @Override
  public long longValue() {
    return stored.longValue();
  }

  @Override
  public float floatValue() {
    return stored.floatValue();
  }

  @Override
  public double doubleValue() {
    return stored.doubleValue();
  }

  @Override
  public String toString() {
    return stored.toString();
  }
}
