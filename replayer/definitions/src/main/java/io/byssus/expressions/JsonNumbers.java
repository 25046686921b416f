package io.byssus.expressions;

import com.google.common.primitives.UnsignedLong;
import com.google.protobuf.NullValue;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.BinaryOperator;
import java.util.function.DoubleBinaryOperator;
import java.util.function.LongBinaryOperator;

/**
 * JSON's one kind of number, held as a {@code Long}, a {@code BigInteger} beyond that range, a
 * {@code BigDecimal} or a {@code Double}. Comparisons are exact. Arithmetic is exact on integers
 * and if an operand is a {@code BigDecimal}, and otherwise floating-point.
 */
public final class JsonNumbers {
  /** Integers up to this magnitude convert to doubles without rounding. */
  private static final long MAX_EXACT_DOUBLE = 1L << 53;

  /** About 1,000 digits, the longest number that {@link JsonValues} reads. */
  private static final int MAX_BITS = 3_318;

  private static final int MAX_PLAIN_SCALE = 400;

  private JsonNumbers() {}

  /**
   * Returns a value in which equal numbers are equal objects: 5.0 becomes 5, also inside lists and
   * maps.
   */
  public static Object canonical(Object value) {
    return switch (value) {
      case Double number when Double.isFinite(number) && number == Math.rint(number) ->
          narrow(exact(number).toBigInteger());
      case BigDecimal number -> {
        BigDecimal shortest = number.stripTrailingZeros();
        yield shortest.scale() <= 0 ? narrow(shortest.toBigInteger()) : shortest;
      }
      case UnsignedLong number -> narrow(number.bigIntegerValue());
      case List<?> items -> {
        List<Object> copy = new ArrayList<>(items.size());
        items.forEach(item -> copy.add(canonical(item)));
        yield copy;
      }
      case Map<?, ?> fields when !fields.isEmpty() -> {
        Map<Object, Object> copy = new LinkedHashMap<>();
        fields.forEach((name, field) -> copy.put(name, canonical(field)));
        yield copy;
      }
      case null, default -> value;
    };
  }

  /**
   * Returns the decimal value; that of a double is its shortest decimal form, so 0.1 is 0.1.
   *
   * @throws NumberFormatException if the number is not finite
   */
  public static BigDecimal exact(Number number) {
    if (number instanceof BigDecimal decimal) {
      return decimal;
    }
    return number instanceof Long whole
        ? BigDecimal.valueOf(whole)
        : new BigDecimal(number.toString());
  }

  /** Returns a {@code Long} if the number fits one. */
  static Number narrow(BigInteger number) {
    if (number.bitLength() > MAX_BITS) {
      throw new IllegalArgumentException("an integer has more than 1000 digits");
    }
    return number.bitLength() < Long.SIZE ? (Number) number.longValue() : number;
  }

  /** Returns a negative number, zero or a positive number; NaN if an operand is NaN. */
  static double compare(Number left, Number right) {
    if (left instanceof Long a && right instanceof Long b) {
      return Long.compare(a, b);
    }
    double a = left.doubleValue();
    double b = right.doubleValue();
    if (a != b) {
      return a - b;
    }
    boolean rounded =
        Math.abs(a) >= MAX_EXACT_DOUBLE
            || left instanceof BigDecimal
            || right instanceof BigDecimal;
    if (!rounded || !isFinite(left) || !isFinite(right)) {
      return 0;
    }
    return exact(left).compareTo(exact(right));
  }

  static boolean isFinite(Number number) {
    return !(number instanceof Double value) || Double.isFinite(value);
  }

  /** Limits the digits of a computed decimal. */
  static BigDecimal bounded(BigDecimal number) {
    if (Math.max(number.precision(), Math.abs(number.scale())) > QuotedNumber.MAX_DIGITS) {
      throw new IllegalArgumentException(
          "a decimal has more than " + QuotedNumber.MAX_DIGITS + " digits");
    }
    return number;
  }

  /** The text of a decimal in JSON. As with a double, a fraction has no trailing zeros but one. */
  static String text(BigDecimal number) {
    if (number.scale() == 0) {
      return number.toString();
    }
    BigDecimal shortest = number.stripTrailingZeros();
    if (Math.abs(shortest.scale()) > MAX_PLAIN_SCALE) {
      return shortest.toString();
    }
    return shortest.setScale(Math.max(1, shortest.scale())).toPlainString();
  }

  /** CEL's equality, with numbers compared by value at any depth. */
  static boolean equal(Object left, Object right) {
    return equal(
        left,
        right,
        (x, y) -> x instanceof Number a && y instanceof Number b && compare(a, b) == 0);
  }

  /** CEL's equality, in which {@code numbers} compares a number with any other value. */
  static boolean equal(Object left, Object right, BiPredicate<Object, Object> numbers) {
    if (left instanceof Number || right instanceof Number) {
      return numbers.test(left, right);
    }
    if (left instanceof String) {
      return left.equals(right);
    }
    if (left instanceof List<?> a && right instanceof List<?> b) {
      var others = b.iterator();
      return a.size() == b.size()
          && a.stream().allMatch(item -> equal(item, others.next(), numbers));
    }
    if (left instanceof Map<?, ?> a && right instanceof Map<?, ?> b) {
      return a.size() == b.size()
          && a.entrySet().stream()
              .allMatch(
                  e ->
                      b.containsKey(e.getKey()) && equal(e.getValue(), b.get(e.getKey()), numbers));
    }
    if (left instanceof Optional<?> a && right instanceof Optional<?> b) {
      return (a.isPresent() && b.isPresent()) ? equal(a.get(), b.get(), numbers) : a.equals(b);
    }
    return isNull(left) ? isNull(right) : Objects.equals(left, right);
  }

  /** CEL has a null of its own beside Protobuf's. */
  static boolean isNull(Object value) {
    return value == null
        || value instanceof NullValue
        || value instanceof dev.cel.common.values.NullValue;
  }

  static Number add(Number a, Number b) {
    return apply(a, b, Math::addExact, BigInteger::add, BigDecimal::add, Double::sum);
  }

  static Number subtract(Number a, Number b) {
    return apply(
        a, b, Math::subtractExact, BigInteger::subtract, BigDecimal::subtract, (x, y) -> x - y);
  }

  static Number multiply(Number a, Number b) {
    return apply(
        a, b, Math::multiplyExact, BigInteger::multiply, BigDecimal::multiply, (x, y) -> x * y);
  }

  static Number remainder(Number a, Number b) {
    requireDivisor(b);
    return apply(
        a, b, (x, y) -> x % y, BigInteger::remainder, BigDecimal::remainder, (x, y) -> x % y);
  }

  /** True division: 7 / 2 is 3.5, and 6 / 2 is 3. */
  static Number divide(Number a, Number b) {
    if (!isInteger(a) || !isInteger(b) || remainder(a, b).doubleValue() == 0) {
      return divideByType(a, b);
    }
    return exact(a).divide(exact(b), MathContext.DECIMAL128).doubleValue();
  }

  /** CEL's division: the quotient of two integers is truncated. */
  static Number divideByType(Number a, Number b) {
    if (isInteger(a) || isInteger(b)) {
      requireDivisor(b);
    }
    if (areDecimals(a, b) && exact(b).signum() != 0) {
      BigDecimal quotient = exact(a).divide(exact(b), MathContext.DECIMAL128);
      return quotient.multiply(exact(b)).compareTo(exact(a)) == 0
          ? bounded(quotient.setScale(Math.max(1, quotient.scale())))
          : (Number) quotient.doubleValue();
    } else if (!isInteger(a) || !isInteger(b)) {
      return a.doubleValue() / b.doubleValue();
    }
    return a instanceof Long x && b instanceof Long y && y != -1
        ? (Number) (x / y)
        : narrow(exact(a).toBigInteger().divide(exact(b).toBigInteger()));
  }

  private static boolean isInteger(Number number) {
    return !(number instanceof Double || number instanceof BigDecimal);
  }

  /** Beside a decimal, a double counts as its shortest decimal form, so that 0.1 is exact. */
  private static boolean areDecimals(Number a, Number b) {
    return (a instanceof BigDecimal || b instanceof BigDecimal) && isFinite(a) && isFinite(b);
  }

  /** The quotient without its fraction, whatever the operands are. */
  static Number divideTruncating(Number a, Number b) {
    requireDivisor(b);
    return !isInteger(a) || !isInteger(b)
        ? narrow(exact(a).divideToIntegralValue(exact(b)).toBigInteger())
        : divideByType(a, b);
  }

  static void requireDivisor(Number divisor) {
    if (divisor instanceof BigDecimal decimal
        ? decimal.signum() == 0
        : divisor.doubleValue() == 0) {
      throw new IllegalArgumentException("division by zero");
    }
  }

  private static Number apply(
      Number a,
      Number b,
      LongBinaryOperator longs,
      BinaryOperator<BigInteger> integers,
      BinaryOperator<BigDecimal> decimals,
      DoubleBinaryOperator doubles) {
    if (areDecimals(a, b)) {
      return bounded(decimals.apply(exact(a), exact(b)));
    }
    if (a instanceof Double || b instanceof Double) {
      return doubles.applyAsDouble(a.doubleValue(), b.doubleValue());
    }
    if (a instanceof Long x && b instanceof Long y) {
      try {
        return longs.applyAsLong(x, y);
      } catch (ArithmeticException overflow) {
        return narrow(integers.apply(BigInteger.valueOf(x), BigInteger.valueOf(y)));
      }
    }
    return narrow(integers.apply(exact(a).toBigInteger(), exact(b).toBigInteger()));
  }
}
