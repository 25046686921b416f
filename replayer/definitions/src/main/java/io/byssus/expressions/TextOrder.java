package io.byssus.expressions;

import java.math.BigDecimal;
import java.util.regex.Pattern;

/**
 * Texts that have the order of their values. Running generations store them, so they must not
 * change.
 */
public final class TextOrder {
  private static final Pattern TIMESTAMP = Pattern.compile("[-\\d]{10}T[:.\\d]{8,18}Z");

  private static final char NEGATIVE = '4';
  private static final String ZERO = "5";
  private static final char POSITIVE = '6';

  /** More than any exponent of a database's numbers, and four digits with any of them. */
  private static final int MIDDLE_EXPONENT = 5_000;

  private TextOrder() {}

  /**
   * A number, as a text that begins with 4, 5 or 6.
   *
   * @param number its decimal exponent must be between -4,000 and 4,000, both excluded
   */
  public static String ofNumber(BigDecimal number) {
    if (number.signum() == 0) {
      return ZERO;
    }
    BigDecimal shortest = number.stripTrailingZeros();
    String digits = shortest.unscaledValue().abs().toString();
    int exponent = digits.length() - shortest.scale() + MIDDLE_EXPONENT;
    if (number.signum() > 0) {
      return "" + POSITIVE + exponent + digits;
    }
    return "" + NEGATIVE + (2 * MIDDLE_EXPONENT - exponent) + complement(digits) + '~';
  }

  /** Reverses the order of digits. */
  public static String complement(String number) {
    var text = new StringBuilder();
    number.chars().forEach(digit -> text.append(digit == '.' ? '.' : (char) ('0' + '9' - digit)));
    return text.toString();
  }

  /**
   * Returns the text to compare. A timestamp in UTC loses its Z, which follows the decimal point
   * although 10:00:00Z is earlier than 10:00:00.5Z.
   */
  public static String comparable(String text) {
    return text.endsWith("Z") && TIMESTAMP.matcher(text).matches()
        ? text.substring(0, text.length() - 1)
        : text;
  }
}
