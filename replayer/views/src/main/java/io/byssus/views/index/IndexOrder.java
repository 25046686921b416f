package io.byssus.views.index;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.BaseEncoding;
import io.byssus.expressions.TimeOrder;
import io.byssus.tables.types.OrderedText;
import io.byssus.tables.types.Values;
import io.byssus.views.spec.ViewIndex.FieldType;
import io.byssus.views.spec.ViewIndex.Nulls;
import io.byssus.views.spec.ViewIndex.Order;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Encodes the values of ordered fields as texts whose UTF-8 bytes have the index's order. The texts
 * are stored in the entries of running views, so they must not change.
 *
 * <p>A {@link Nulls#PLAIN} field is the only one, and its text is just the value's. Any other
 * field's text begins with a mark for null or a value, and is not a prefix of another text, so that
 * the texts of several fields can follow each other.
 */
final class IndexOrder {
  /** As milliseconds, these are times before March 1973. */
  private static final Pattern YEAR_OR_SECONDS = Pattern.compile("[1-9]\\d{0,10}");

  private static final String NULL_FIRST = "0";
  private static final String VALUE = "1";
  private static final String NULL_LAST = "2";

  /**
   * The highest characters, with which a plain field's null begins. A 0 after them keeps a text
   * with the same beginning in its place before null.
   */
  private static final String HIGHEST = Character.toString(Character.MAX_CODE_POINT).repeat(4);

  private static final String NULL_PLAIN = HIGHEST + "1";

  /** Ends a value. It precedes everything by which an escaped text can continue. */
  private static final String VALUE_END = "\1\1";

  /** Its alphabet keeps the order of the bytes. */
  private static final BaseEncoding BASE32 = BaseEncoding.base32Hex().omitPadding();

  private IndexOrder() {}

  /** Encodes a value; empty if it is not of the field's type. */
  static Optional<String> encode(Order field, String value) {
    Optional<String> ascending = encode(field.type(), value);
    return field.nulls() == Nulls.PLAIN
        ? ascending.map(IndexOrder::beforeNull)
        : ascending
            .map(text -> text + VALUE_END)
            .map(text -> VALUE + (field.descending() ? inverted(text) : text));
  }

  private static String beforeNull(String text) {
    return text.startsWith(HIGHEST) ? HIGHEST + "0" + text.substring(HIGHEST.length()) : text;
  }

  private static String inverted(String text) {
    return BASE32.encode(OrderedText.inverted(text.getBytes(UTF_8)));
  }

  static String encodeNull(Order field) {
    return switch (field.nulls()) {
      case FIRST -> NULL_FIRST;
      case LAST -> NULL_LAST;
      case PLAIN -> NULL_PLAIN;
    };
  }

  /** A text that follows all entries whose first field has this encoding, and precedes the next. */
  static String after(Order field, String encoded) {
    return encoded + (field.nulls() == Nulls.PLAIN ? "\1" : "~");
  }

  /** A text that precedes the entries whose first field is not null. */
  static String valuesStart(Order field) {
    return field.nulls() == Nulls.PLAIN ? "" : VALUE;
  }

  /** A text that follows the entries whose first field is not null. */
  static String valuesEnd(Order field) {
    return field.nulls() == Nulls.PLAIN ? NULL_PLAIN : NULL_LAST;
  }

  private static Optional<String> encode(FieldType type, String value) {
    return switch (type) {
      case NUMBER -> Values.numberOrder(value);
      case TEXT -> Optional.of(OrderedText.escaped(value));
      case TIME -> TimeOrder.of(value);
    };
  }

  /**
   * Whether a bound would be read as milliseconds, but is more likely 2026, 20260329 or seconds.
   */
  static boolean isAmbiguous(FieldType type, String bound) {
    return type == FieldType.TIME && YEAR_OR_SECONDS.matcher(bound).matches();
  }

  /** Describes the values of a type, for errors. */
  static String describe(FieldType type) {
    return switch (type) {
      case NUMBER -> "a number, such as 100 or -2.5";
      case TEXT -> "text";
      case TIME -> "a time, such as 2026-03-29 or 2026-03-29T02:30:00Z";
    };
  }
}
