package io.byssus.tables.types;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.expressions.JsonNumbers;
import io.byssus.expressions.QuotedNumber;
import io.byssus.expressions.TextOrder;
import io.byssus.expressions.TimeOrder;
import io.byssus.expressions.ValueType;
import io.byssus.expressions.ValueType.Kind;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Base64;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Orders and normalises values by their types, for every definition. A value is JSON as {@link
 * TableType#read} returns it, or its text. Running generations store the results, so they must not
 * change. {@link ReleasedValues} has the rules of generations without types.
 */
public final class Values {
  private static final String NULL = "0";

  /** Around the texts of finite numbers, in the order of PostgreSQL. */
  private static final Map<String, String> NOT_FINITE =
      Map.of("-Infinity", "3", "Infinity", "7", "NaN", "8");

  /** Begins the order of everything that is not a number. */
  private static final String TEXT = "9";

  /** The limit of {@link TextOrder#ofNumber}. */
  private static final int MAX_EXPONENT = 3_999;

  /** The limits of {@link #shortOrder}. */
  private static final int MAX_CHARACTERS = 60;

  private static final MathContext MAX_DIGITS = new MathContext(100, RoundingMode.DOWN);

  private static final Pattern NUMBER =
      Pattern.compile("[-+]?(\\d++([.]\\d*+)?|[.]\\d++)([eE][-+]?\\d{1,9})?");
  private static final Pattern DECIMAL = Pattern.compile("-?(0|[1-9]\\d{0,199})([.]\\d{1,200})?");

  private Values() {}

  /**
   * Returns a text whose UTF-8 bytes have the order of the values: null, numbers, and then texts
   * and times. Equal values have equal texts. It contains no {@link OrderedText#END}.
   */
  public static String order(Object value, ValueType type) {
    return order(value, type, false);
  }

  /** As {@link #order}, but only by the first 60 characters or 100 digits, so that a key fits. */
  public static String shortOrder(Object value, ValueType type) {
    return order(value, type, true);
  }

  private static String order(Object value, ValueType type, boolean shortened) {
    if (value instanceof Boolean flag) {
      return order(flag ? 1L : 0L, type, shortened);
    } else if (!(value instanceof Number || value instanceof String)) {
      return NULL;
    }
    Object stored = QuotedNumber.asStored(value);
    String text = stored.toString();
    if (stored instanceof Number || type.kind().isNumber() || isUntypedDecimal(text, type)) {
      Optional<String> number = numberOrder(text, shortened ? MAX_DIGITS : MathContext.UNLIMITED);
      if (number.isPresent()) {
        return number.get();
      }
    }
    String comparable = comparable(text, type);
    return TEXT + OrderedText.escaped(shortened ? beginning(comparable) : comparable);
  }

  /**
   * Returns a finite number whose JSON is a string as a JSON number, and any other value unchanged.
   * A string without a type is such a number if it has the form of a decimal.
   */
  public static Object asNumber(Object value, ValueType type) {
    boolean quoted =
        value instanceof String text
            ? isUntypedDecimal(text, type)
            : value instanceof QuotedNumber && !QuotedNumber.isSpecial(value);
    return quoted ? new BigDecimal(value.toString()) : value;
  }

  private static boolean isUntypedDecimal(String text, ValueType type) {
    return type.equals(ValueType.UNKNOWN) && isDecimal(text);
  }

  /** Whether a text has the form that capture gives a decimal. */
  public static boolean isDecimal(String text) {
    return DECIMAL.matcher(text).matches();
  }

  private static String comparable(String text, ValueType type) {
    if (type.kind().isTime()) {
      return TimeOrder.of(text).orElse(text);
    } else if (type.kind() == Kind.BINARY) {
      try {
        return HexFormat.of().formatHex(Base64.getDecoder().decode(text));
      } catch (IllegalArgumentException e) {
        // A migration has changed the column's type.
        return text;
      }
    }
    return type.equals(ValueType.UNKNOWN) ? TextOrder.comparable(text) : text;
  }

  /** The first characters. It has no unpaired surrogate, which the store would change. */
  static String beginning(String text) {
    int end = Math.min(text.length(), MAX_CHARACTERS);
    boolean splitsPair = end < text.length() && Character.isHighSurrogate(text.charAt(end - 1));
    return new String(text.substring(0, splitsPair ? end - 1 : end).getBytes(UTF_8), UTF_8);
  }

  /** The {@link #order} of a number in any notation; empty if the text is none, or is too large. */
  public static Optional<String> numberOrder(String text) {
    return numberOrder(text, MathContext.UNLIMITED);
  }

  private static Optional<String> numberOrder(String text, MathContext digits) {
    return number(text)
        .map(number -> TextOrder.ofNumber(number.round(digits)))
        .or(() -> Optional.ofNullable(NOT_FINITE.get(text)));
  }

  private static Optional<BigDecimal> number(String text) {
    return Optional.of(text)
        .filter(NUMBER.asMatchPredicate())
        .map(BigDecimal::new)
        .filter(n -> n.signum() == 0 || Math.abs((long) n.precision() - n.scale()) <= MAX_EXPONENT);
  }

  /**
   * Returns the text of a user, an id or a key. Equal numbers have equal texts: a decimal has the
   * places of its type, and otherwise no trailing zeros.
   *
   * @return empty for a fraction without a type, for a list and for a row
   */
  public static Optional<String> key(Object value, ValueType type) {
    Object stored = QuotedNumber.asStored(value);
    if (stored instanceof String text) {
      return Optional.of(key(text, type));
    } else if (stored instanceof Long || stored instanceof Boolean) {
      return Optional.of(type.scale() > 0 ? key(stored.toString(), type) : stored.toString());
    }
    // Without a type, a larger double may be a rounded integer, which would merge different keys.
    double limit = type.kind().isNumber() ? Double.POSITIVE_INFINITY : 0x1p53;
    if (!(stored instanceof Number)
        || (stored instanceof Double rounded && !(Math.abs(rounded) < limit))) {
      return Optional.empty();
    }
    String text = key(stored.toString(), type.kind().isNumber() ? type : ValueType.DECIMAL);
    return Optional.of(text).filter(any -> type.kind().isNumber() || !text.contains("."));
  }

  /** As {@link #key(Object, ValueType)}, for a key that a user has written. */
  public static String key(String text, ValueType type) {
    if (!type.kind().isNumber() || (type.kind() == Kind.INTEGER && isPlainInteger(text))) {
      return text;
    }
    return number(text)
        .map(BigDecimal::stripTrailingZeros)
        .map(number -> number.setScale(Math.max(type.scale(), number.scale())).toPlainString())
        .orElse(text);
  }

  private static boolean isPlainInteger(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) < (i == 0 ? '1' : '0') || text.charAt(i) > '9') {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns a value whose JSON is the same for all equal values. A string stays a string, and a
   * number a number.
   */
  public static Object canonical(Object value, ValueType type) {
    if (value instanceof List<?> items) {
      return items.stream().map(item -> canonical(item, type.item())).toList();
    } else if (value instanceof Map<?, ?> fields) {
      Map<Object, Object> copy = new LinkedHashMap<>();
      fields.forEach(
          (name, field) -> copy.put(name, canonical(field, type.field(name.toString()))));
      return copy;
    }
    Object stored = QuotedNumber.asStored(value);
    if (stored instanceof String text) {
      return key(text, type);
    }
    return JsonNumbers.canonical(
        stored instanceof Double number && Double.isFinite(number)
            ? JsonNumbers.exact(number)
            : stored);
  }

  /** Warns if a key copies a column whose equality and order differ from those of {@link #key}. */
  public static Optional<String> collationWarning(String what, ValueType type) {
    return Optional.of(
            what
                + " copies a column that its database compares without regard to letter case, but"
                + " Byssus compares the exact text, so 'Oslo' and 'oslo' differ. To ignore the case"
                + " of ASCII letters, apply lowerAscii() to the column")
        .filter(any -> type.kind() == Kind.CASELESS_TEXT);
  }

  /** Whether a column keeps its results if a migration changes its type from one to the other. */
  public static boolean readAlike(ValueType built, ValueType current) {
    Set<Kind> texts = EnumSet.of(Kind.TEXT, Kind.CASELESS_TEXT, Kind.UUID);
    // A column that was added later has no type, which is enough for text.
    return built.kind() == current.kind()
        || texts.containsAll(List.of(built.kind(), current.kind()))
        || (built.kind() == Kind.JSON && !current.kind().isNumber());
  }
}
