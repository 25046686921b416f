package io.byssus.views.index;

import io.byssus.expressions.TimeOrder;
import io.byssus.tables.types.OrderedText;
import io.byssus.tables.types.Values;
import io.byssus.views.spec.ViewIndex.FieldType;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Encodes the values of an ordered field as texts whose UTF-8 bytes have the same order. The texts
 * are stored in the entries of running views, so they must not change.
 */
final class IndexOrder {
  /** As milliseconds, these are times before March 1973. */
  private static final Pattern YEAR_OR_SECONDS = Pattern.compile("[1-9]\\d{0,10}");

  private IndexOrder() {}

  /** Encodes a value; empty if it is not of the type. */
  static Optional<String> encode(FieldType type, String value) {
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
