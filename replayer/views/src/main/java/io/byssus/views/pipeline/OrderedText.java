package io.byssus.views.pipeline;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.tables.RowKey;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/**
 * Keys and values as texts whose order is that of what they stand for: numbers by their value, then
 * texts by their bytes. Stored in the references of running views: other texts need new
 * generations.
 */
public final class OrderedText {
  /** Between two parts; less than all that follows in either. */
  static final char END = '\0';

  private static final char ESCAPE = '\1';

  /** Before the point: as many as an unsigned BIGINT has. */
  private static final int MOST_DIGITS = 20;

  private static final char OTHER = '~';

  private static final String NULL = "0";
  private static final char NEGATIVE = '4';
  private static final String ZERO = "5";
  private static final char POSITIVE = '6';
  private static final char TEXT = '7';

  /** More than any exponent of a database's numbers, and four digits with any of them. */
  private static final int MIDDLE_EXPONENT = 5_000;

  /** A key has limits: longer texts are ordered by their beginning. */
  private static final int MOST_LETTERS = 60;

  /** Longer JSON integers are ordered by their first digits. */
  private static final MathContext PRECISION = new MathContext(100, RoundingMode.DOWN);

  private static final Pattern DECIMAL = Pattern.compile("-?\\d{1,65}([.]\\d{1,38})?");
  private static final Pattern TIME = Pattern.compile("-?\\d{2,3}:\\d\\d:\\d\\d([.]\\d{1,6})?");
  private static final Pattern TIMESTAMP = Pattern.compile("[-\\d]{10}T[:.\\d]{8,15}Z");

  private OrderedText() {}

  /** A row's key; {@link #toKey} reads it. */
  static String ofKey(RowKey key) {
    String first = part(key.partitionKey());
    if (key.sortKey().isEmpty()) {
      return first;
    }
    var text = new StringBuilder(first);
    for (String column : key.sortKey().split("/", -1)) {
      text.append(END).append(part(column));
    }
    return text.toString();
  }

  static RowKey toKey(String text) {
    int end = text.indexOf(END);
    if (end < 0) {
      return new RowKey(whole(text), "");
    }
    var sortKey = new StringJoiner("/");
    for (String part : text.substring(end + 1).split("" + END, -1)) {
      sortKey.add(whole(part));
    }
    return new RowKey(whole(text.substring(0, end)), sortKey.toString());
  }

  /**
   * A number's length stands before its digits, so that 9 comes before 10; below zero both count
   * backwards. The decimals of one column have the same number of places.
   */
  private static String part(String text) {
    boolean negative = text.startsWith("-");
    String amount = negative ? text.substring(1) : text;
    int point = amount.indexOf('.');
    int digits = point < 0 ? amount.length() : point;
    if (!isNumber(amount, digits)) {
      return OTHER + escaped(text);
    }
    return negative ? (char) ('Z' - digits) + complement(amount) : (char) ('a' + digits) + amount;
  }

  private static boolean isNumber(String text, int digits) {
    if (digits == 0 || digits > MOST_DIGITS || (digits > 1 && text.charAt(0) == '0')) {
      return false;
    }
    for (int i = 0; i < text.length(); i++) {
      if (i != digits && (text.charAt(i) < '0' || text.charAt(i) > '9')) {
        return false;
      }
    }
    return true;
  }

  private static String complement(String number) {
    var text = new StringBuilder();
    number.chars().forEach(digit -> text.append(digit == '.' ? '.' : (char) ('0' + '9' - digit)));
    return text.toString();
  }

  private static String whole(String part) {
    String text = part.substring(1);
    if (part.charAt(0) < 'Z') {
      return "-" + complement(text);
    }
    return part.charAt(0) == OTHER && text.indexOf(ESCAPE) >= 0
        ? text.replace(ESCAPE + "0", "" + END).replace(ESCAPE + "1", "" + ESCAPE)
        : text;
  }

  /** A text without {@link #END}, in the same order. */
  public static String escaped(String text) {
    return text.indexOf(END) < 0 && text.indexOf(ESCAPE) < 0
        ? text
        : text.replace("" + ESCAPE, ESCAPE + "1").replace("" + END, ESCAPE + "0");
  }

  /**
   * A column's value. Decimals and large numbers arrive as texts: what looks like a number is
   * ordered as one.
   *
   * @param value as JSON has it
   */
  static String ofValue(Object value) {
    if (value instanceof Double number && number.isInfinite()) {
      return ofValue(Math.copySign(Double.MAX_VALUE, number));
    }
    if (value instanceof Number) {
      return ofNumber(new BigDecimal(value.toString(), PRECISION));
    }
    if (value instanceof Boolean flag) {
      return ofValue(flag ? 1L : 0L);
    }
    if (!(value instanceof String text)) {
      return NULL;
    }
    if (DECIMAL.matcher(text).matches()) {
      return ofNumber(new BigDecimal(text));
    }

    if (TIME.matcher(text).matches()) {
      return ofNumber(new BigDecimal(text.replace(":", "")));
    }
    if (TIMESTAMP.matcher(text).matches()) {
      // Fractions have no zeros at their end, and Z is greater than a point or a digit.
      return TEXT + text.substring(0, text.length() - 1);
    }
    // A JSON string can have an unpaired surrogate, which the store would return as another text.
    return TEXT + escaped(new String(beginning(text).getBytes(UTF_8), UTF_8));
  }

  /** Never half of a letter that takes two characters: no such text comes back from the store. */
  private static String beginning(String text) {
    if (text.length() <= MOST_LETTERS) {
      return text;
    }
    boolean cuts = Character.isHighSurrogate(text.charAt(MOST_LETTERS - 1));
    return text.substring(0, cuts ? MOST_LETTERS - 1 : MOST_LETTERS);
  }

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
    return "" + NEGATIVE + (2 * MIDDLE_EXPONENT - exponent) + complement(digits) + OTHER;
  }
}
