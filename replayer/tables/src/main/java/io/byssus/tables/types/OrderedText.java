package io.byssus.tables.types;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.expressions.TextOrder;
import io.byssus.expressions.ValueType;
import io.byssus.keys.RowKey;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/**
 * Encodes keys and numbers as texts whose UTF-8 bytes have the same order. Running generations
 * store these texts, so they must not change.
 */
public final class OrderedText {
  /** Between two parts; less than all that follows in either. */
  public static final char END = '\0';

  private static final char ESCAPE = '\1';

  /** Before the point: as many as an unsigned BIGINT has. */
  private static final int MAX_DIGITS = 20;

  private static final char OTHER = '~';

  /**
   * Begins a part that is a {@link Values#order}. The texts of such columns follow all parts and an
   * empty one, so that the next column orders the keys that begin with 2.5 and 2.50.
   */
  private static final char TYPED = '}';

  /** As {@link #TYPED}, for a negative integer that precedes all of {@link #MAX_DIGITS}. */
  private static final char TYPED_NEGATIVE = '#';

  /** Begins a key of a typed table that has no typed encoding, as after a change of its columns. */
  private static final String UNTYPED_KEY = "!";

  /** A typed encoding is no longer than the longest key that a view accepts. */
  private static final int MAX_TYPED_BYTES = 1_900;

  private OrderedText() {}

  /** A key without types, in which what has the form of a number is one; see {@link #toKey}. */
  public static String ofKey(RowKey key) {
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

  public static RowKey toKey(String text) {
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

  /** A key whose columns have these types, in their order. */
  public static String ofKey(RowKey key, List<ValueType> types) {
    if (needsNoTypes(types)
        && (types.isEmpty() || !isLongInteger(key.partitionKey(), types.get(0)))) {
      return ofKey(key);
    }
    // The value of an indexed field is encoded as a key too, and can be empty.
    List<String> columns = key.partitionKey().isEmpty() ? List.of() : key.columns(types.size());
    if (columns.size() != types.size() || !RowKey.of(columns).equals(key)) {
      return UNTYPED_KEY + ofKey(key);
    }
    var parts = new StringJoiner("" + END);
    var texts = new StringBuilder();
    for (int i = 0; i < columns.size(); i++) {
      ValueType type = types.get(i);
      boolean splits = i == columns.size() - 1 && type.equals(ValueType.UNKNOWN);
      for (String text : splits ? columns.get(i).split("/", -1) : new String[] {columns.get(i)}) {
        String part = part(text, type);
        parts.add(part);
        if (isTyped(part)) {
          texts.append(END).append(OTHER).append(escaped(text));
        }
      }
    }
    String text = texts.isEmpty() ? parts.toString() : parts.add(texts).toString();
    return text.length() < MAX_TYPED_BYTES / 4 || text.getBytes(UTF_8).length <= MAX_TYPED_BYTES + 1
        ? text
        : UNTYPED_KEY + ofKey(key);
  }

  /** Reads {@link #ofKey(RowKey, List)}. */
  public static RowKey toKey(String text, List<ValueType> types) {
    if (text.startsWith(UNTYPED_KEY)) {
      return toKey(text.substring(1));
    } else if (needsNoTypes(types) && !isTyped(text)) {
      return toKey(text);
    }
    List<String> all = List.of(text.split("" + END, -1));
    int end = all.contains("") ? all.indexOf("") : all.size();
    int nextText = end + 1;
    List<String> parts = new ArrayList<>();
    for (String part : all.subList(0, end)) {
      parts.add(whole(isTyped(part) ? all.get(nextText++) : part));
    }
    int last = types.size() - 1;
    List<String> columns = new ArrayList<>(parts.subList(0, last));
    columns.add(String.join("/", parts.subList(last, parts.size())));
    return RowKey.of(columns);
  }

  private static boolean needsNoTypes(List<ValueType> types) {
    for (ValueType type : types) {
      if (!type.equals(ValueType.INTEGER) && !type.equals(ValueType.UNKNOWN)) {
        return false;
      }
    }
    return true;
  }

  private static boolean isTyped(String part) {
    return part.charAt(0) == TYPED || part.charAt(0) == TYPED_NEGATIVE;
  }

  /** No column has such integers, but the key of a result can be computed. */
  private static boolean isLongInteger(String text, ValueType type) {
    return text.length() > MAX_DIGITS + (text.startsWith("-") ? 1 : 0)
        && type.equals(ValueType.INTEGER)
        && Values.isDecimal(text);
  }

  private static String part(String text, ValueType type) {
    if (isLongInteger(text, type)) {
      return (text.startsWith("-") ? TYPED_NEGATIVE : TYPED) + Values.order(text, type);
    } else if (type.equals(ValueType.INTEGER) || type.equals(ValueType.UNKNOWN)) {
      return part(text);
    }
    return type.kind().isNumber() || type.kind().isTime() || type.kind() == ValueType.Kind.BINARY
        ? TYPED + Values.order(text, type)
        : OTHER + escaped(text);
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
    return negative
        ? (char) ('Z' - digits) + TextOrder.complement(amount)
        : (char) ('a' + digits) + amount;
  }

  private static boolean isNumber(String text, int digits) {
    if (digits == 0 || digits > MAX_DIGITS || (digits > 1 && text.charAt(0) == '0')) {
      return false;
    }
    for (int i = 0; i < text.length(); i++) {
      if (i != digits && (text.charAt(i) < '0' || text.charAt(i) > '9')) {
        return false;
      }
    }
    return true;
  }

  private static String whole(String part) {

    String text = part.substring(1);
    if (part.charAt(0) < 'Z') {
      return "-" + TextOrder.complement(text);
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

  /** Reverses the order of byte strings of which none is a prefix of another. */
  public static byte[] inverted(byte[] bytes) {
    byte[] inverted = new byte[bytes.length];
    for (int i = 0; i < bytes.length; i++) {
      inverted[i] = (byte) ~bytes[i];
    }
    return inverted;
  }
}
