package io.byssus.events;

import java.math.BigDecimal;
import java.math.BigInteger;

/** The decimals of Avro and Protobuf schemas as JSON numbers. */
final class Decimals {
  /** Below 1,000 digits, which is as many as a JSON parser reads. */
  private static final int MAX_BYTES = 400;

  private static final int MAX_SCALE = 1_000;

  private Decimals() {}

  /**
   * Converts the two's complement of an unscaled value.
   *
   * @param exact whether a fraction becomes a {@code BigDecimal} instead of a {@code Double}
   */
  static Number of(byte[] unscaled, int scale, boolean exact) {
    if (unscaled.length > MAX_BYTES || scale > MAX_SCALE || scale < -MAX_SCALE) {
      throw new IllegalArgumentException("a decimal has more than 1000 digits");
    }
    var decimal =
        new BigDecimal(unscaled.length == 0 ? BigInteger.ZERO : new BigInteger(unscaled), scale);
    if (scale > 0) {
      return exact ? decimal : (Number) decimal.doubleValue();
    }
    BigInteger whole = decimal.toBigInteger();
    return whole.bitLength() < Long.SIZE ? (Number) whole.longValue() : whole;
  }
}
