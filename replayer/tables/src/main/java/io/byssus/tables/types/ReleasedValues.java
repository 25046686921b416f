package io.byssus.tables.types;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Longs;
import io.byssus.definitions.DefinitionName;
import io.byssus.expressions.JsonNumbers;
import io.byssus.expressions.JsonValues;
import io.byssus.expressions.QuotedNumber;
import io.byssus.expressions.TextOrder;
import io.byssus.expressions.ValueType;
import io.byssus.tables.TableInput;
import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The rules of generations that were created before cluster format 5. They guess a value's type
 * from its text. Such generations have stored the results, so nothing here may change.
 */
public final class ReleasedValues {
  private static final String NULL = "0";
  private static final char TEXT = '7';
  private static final MathContext PRECISION = new MathContext(100, RoundingMode.DOWN);
  private static final Pattern DECIMAL = Pattern.compile("-?\\d{1,65}([.]\\d{1,38})?");
  private static final Pattern TIME = Pattern.compile("-?\\d{2,3}:\\d\\d:\\d\\d([.]\\d{1,6})?");
  private static final Pattern TIMESTAMP = Pattern.compile("[-\\d]{10}T[:.\\d]{8,15}Z");
  private static final Pattern INPUT_TIMESTAMP = Pattern.compile("[-\\d]{10}T[:.\\d]{8,18}Z");
  private static final byte NEGATIVE_INPUT = 1;
  private static final byte ZERO_INPUT = 2;
  private static final byte POSITIVE_INPUT = 3;
  private static final byte TEXT_INPUT = 4;

  private ReleasedValues() {}

  /**
   * The order of a view's {@code orderBy}. Decimals and large numbers arrive as texts: what looks
   * like a number is ordered as one.
   *
   * @param value as JSON has it
   */
  public static String order(Object value) {
    if (value instanceof Double number && number.isInfinite()) {
      return order(Math.copySign(Double.MAX_VALUE, number));
    }
    if (value instanceof Number) {
      return TextOrder.ofNumber(new BigDecimal(value.toString(), PRECISION));
    }
    if (value instanceof Boolean flag) {
      return order(flag ? 1L : 0L);
    }
    if (!(value instanceof String text)) {
      return NULL;
    }
    if (DECIMAL.matcher(text).matches()) {
      return TextOrder.ofNumber(new BigDecimal(text));
    }

    if (TIME.matcher(text).matches()) {
      return TextOrder.ofNumber(new BigDecimal(text.replace(":", "")));
    }
    if (TIMESTAMP.matcher(text).matches()) {
      // Fractions have no zeros at their end, and Z is greater than a point or a digit.
      return TEXT + text.substring(0, text.length() - 1);
    }
    return TEXT + OrderedText.escaped(Values.beginning(text));
  }

  /** The order of an input of {@code min} or {@code max}, which is a JSON number or string. */
  public static byte[] inputOrder(String json) {
    return json.startsWith("\"") ? textOrder(json) : numberOrder(new BigDecimal(json));
  }

  private static byte[] textOrder(String json) {
    String text = (String) JsonValues.read(json.getBytes(UTF_8));
    // 10:00:00Z is earlier than 10:00:00.5Z, although Z follows the point.
    String compared = INPUT_TIMESTAMP.matcher(text).matches() ? text.replace("Z", "") : text;
    var order = new ByteArrayOutputStream();
    order.write(TEXT_INPUT);
    for (byte one : compared.getBytes(UTF_8)) {
      // Adding 1 frees 0 to end the text.
      order.write(one + 1);
    }
    order.write(0);
    return order.toByteArray();
  }

  private static byte[] numberOrder(BigDecimal number) {
    if (number.signum() == 0) {
      return new byte[] {ZERO_INPUT};
    }
    BigDecimal amount = number.abs().stripTrailingZeros();
    byte[] digits = (amount.unscaledValue() + "\0").getBytes(UTF_8);
    byte[] order =
        Bytes.concat(
            Longs.toByteArray(((long) amount.precision() - amount.scale()) ^ Long.MIN_VALUE),
            digits);
    return number.signum() > 0
        ? Bytes.concat(new byte[] {POSITIVE_INPUT}, order)
        : Bytes.concat(new byte[] {NEGATIVE_INPUT}, OrderedText.inverted(order));
  }

  /**
   * The input of a session's or an Aggregate's value.
   *
   * @param readsDecimals whether a string in the form of a decimal is a number
   */
  public static Object input(Object result, boolean readsDecimals) {
    Object input = result instanceof QuotedNumber ? result.toString() : result;
    return readsDecimals && input instanceof String text && Values.isDecimal(text)
        ? new BigDecimal(text)
        : input;
  }

  /** The text of a user, an id or a key; empty if the value is neither a string nor an integer. */
  public static Optional<String> key(Object value) {
    // A larger double may have been rounded, which would merge different users.
    boolean exact =
        value instanceof Number && !(value instanceof Double number && Math.abs(number) >= 0x1p53);
    Object whole = exact ? JsonNumbers.canonical(value) : value;
    return whole instanceof String
            || whole instanceof Long
            || whole instanceof BigInteger
            || whole instanceof Boolean
        ? Optional.of(whole.toString())
        : Optional.empty();
  }

  /** Whether these rules can order the values of a type differently from {@link Values}. */
  public static boolean mayMisorder(ValueType type) {
    return switch (type.kind()) {
      case TEXT, CASELESS_TEXT, BINARY, FLOAT, TIME -> true;
      case DECIMAL -> type.scale() < 0;
      default -> false;
    };
  }

  /** Whether a definition's results have totals, which these rules read as floating-point. */
  public static boolean hasTotals(DefinitionName input) {
    return Set.of(TableInput.AGGREGATE, TableInput.SESSION).contains(input.kind());
  }

  /** Recommends a rebuild. The caller appends how to start one. */
  public static String warning(String what) {
    return ("%s can be wrong, because this generation guesses types from text and rounds"
            + " fractions. A rebuild is recommended. ")
        .formatted(what);
  }
}
