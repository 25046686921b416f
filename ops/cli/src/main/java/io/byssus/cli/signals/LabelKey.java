package io.byssus.cli.signals;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.cli.imports.WholeRow.Cell;
import io.byssus.cli.imports.WholeRow.Form;
import io.byssus.events.TimeFormat;
import io.byssus.expressions.ValueType;
import io.byssus.expressions.ValueType.Kind;
import io.byssus.tables.types.Values;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the key that a label's cell means. Data frames and spreadsheets change how a key is
 * written, as from 7 to 7.0. If the keys' type does not determine the meaning, the stored keys do,
 * and the text as it is written has precedence.
 */
final class LabelKey {
  private static final Pattern DIGITS = Pattern.compile("-?\\d+");

  /** It has no leading zeros, and is no hexadecimal id such as 12e45. */
  private static final Pattern FLOATING =
      Pattern.compile("-?(0|[1-9]\\d{0,99})([.,]\\d{1,99}([eE][-+]?\\d\\d?)?|[eE][-+]\\d\\d?)");

  private static final Pattern ONE_SEPARATOR = Pattern.compile("-?[1-9]\\d{0,2}[.,]\\d{3}");
  private static final Pattern GROUPED =
      Pattern.compile("-?[1-9]\\d{0,2}([.,' \u00A0\u202F])\\d{3}(\\1\\d{3}){0,20}");
  private static final Pattern UUID_TEXT =
      Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
  private static final Pattern TRUE = Pattern.compile("(?i)true|t|1([.]0)?");
  private static final Pattern FALSE = Pattern.compile("(?i)false|f|0([.]0)?");
  private static final TimeFormat UTC = TimeFormat.of(null, "UTC");

  /** From this many digits, spreadsheets show and save a number with an exponent. */
  private static final int SPREADSHEET_DIGITS = 12;

  private LabelKey() {}

  /**
   * Returns the key, which need not exist; an empty text if the cell has none.
   *
   * @param exists is called only if the cell can mean several keys
   * @throws IllegalArgumentException if the cell may be rounded, or is ambiguous
   */
  static String resolve(Cell cell, ValueType type, Predicate<String> exists) {
    String written = cell.form() == Form.BINARY ? decode(cell.text(), type) : cell.text();
    String text = written.strip();
    Kind kind = type.kind();
    if (written.isEmpty()) {
      return "";
    } else if (kind == Kind.BOOLEAN) {
      return TRUE.matcher(text).matches() ? "true" : FALSE.matcher(text).matches() ? "false" : text;
    } else if (kind == Kind.UUID) {
      return text.toLowerCase(Locale.ROOT);
    } else if (kind.isTime()) {
      return first(exists, times(text, kind));
    } else if (UUID_TEXT.matcher(text).matches()) {
      return first(
          exists, Stream.of(written, text.toLowerCase(Locale.ROOT), text.toUpperCase(Locale.ROOT)));
    } else if (kind.isString() && cell.form() != Form.LITERAL && cell.form() != Form.FLOAT32) {
      return first(exists, Stream.of(written, text));
    } else if (text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false")) {
      // MariaDB and MySQL store booleans as integers.
      return kind.isNumber()
          ? Values.key(text.equalsIgnoreCase("true") ? "1" : "0", type)
          : first(exists, Stream.of(written, text.toLowerCase(Locale.ROOT)));
    } else if (FLOATING.matcher(text).matches() || GROUPED.matcher(text).matches()) {
      boolean mayBeText = !kind.isNumber() && cell.form() == Form.TEXT;
      if (mayBeText && exists.test(written)) {
        return written;
      }
      String key = number(text, cell.form(), type, exists);
      if (kind.isNumber()) {
        return key;
      }
      // Without a type, 1.10 and 1.1 can be different texts, such as versions.
      return !mayBeText
          ? first(exists, Stream.of(key, text))
          : DIGITS.matcher(key).matches() ? key : text;
    }
    return kind.isNumber() ? Values.key(text, type) : first(exists, Stream.of(written, text));
  }

  /** The first key that exists, or else the last one. */
  private static String first(Predicate<String> exists, Stream<String> keys) {
    List<String> all = keys.distinct().toList();
    return all.stream()
        .limit(all.size() - 1)
        .filter(exists)
        .findFirst()
        .orElse(all.get(all.size() - 1));
  }

  private static String decode(String base64, ValueType type) {
    if (type.kind() == Kind.BINARY) {
      return base64;
    }
    byte[] bytes = Base64.getDecoder().decode(base64);
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    return type.kind() == Kind.UUID && bytes.length == 2 * Long.BYTES
        ? new UUID(buffer.getLong(), buffer.getLong()).toString()
        : new String(bytes, UTF_8);
  }

  private static Stream<String> times(String text, Kind kind) {
    String time;
    try {
      time = text.indexOf('-') > 0 ? UTC.toInstant(text).toString() : text;
    } catch (IllegalArgumentException e) {
      // Databases have dates, such as 0000-00-00, that can only match as they are written.
      return Stream.of(text);
    }
    if (kind != Kind.TIMESTAMP) {
      time = time.replace(kind == Kind.DATE ? "T00:00:00Z" : "Z", "");
    }
    return Stream.of(text, time, time.replaceFirst("([.]\\d*[1-9])0+(Z?)$", "$1$2"));
  }

  private static String number(String text, Form form, ValueType type, Predicate<String> exists) {
    ValueType numbers = type.kind().isNumber() ? type : ValueType.DECIMAL;
    boolean hasFractions = type.kind() == Kind.DECIMAL || type.kind() == Kind.FLOAT;
    String pointed = text.replace(',', '.');
    if (form == Form.TEXT && GROUPED.matcher(text).matches()) {
      String whole = Values.key(text.replaceAll("[^-\\d]", ""), numbers);
      if (!ONE_SEPARATOR.matcher(text).matches()) {
        return whole;
      }
      String fraction = Values.key(pointed, numbers);
      if (!(hasFractions && text.equals(pointed))
          && (exists.test(whole) || exists.test(fraction))) {
        throw new IllegalArgumentException(
            "its key '%s' can mean %s or %s; write the keys without separators"
                .formatted(text, whole, fraction));
      }
    } else if (type.kind() != Kind.FLOAT && mayBeRounded(pointed, form, hasFractions)) {
      throw new IllegalArgumentException(
          ("its key %s may have been rounded by a spreadsheet or a floating-point column. Export"
                  + " the labels again from their source, with the keys as text or integers")
              .formatted(text));
    }
    return Values.key(pointed, numbers);
  }

  private static boolean mayBeRounded(String text, Form form, boolean hasFractions) {
    var number = new BigDecimal(text);
    boolean exponent = text.contains("E") || text.contains("e");
    if (Math.abs(number.doubleValue()) >= (form == Form.FLOAT32 ? 0x1p24 : 0x1p53)) {
      return exponent || !hasFractions || form == Form.FLOAT32;
    }
    // Spark's 1.2E7 and R's 1e+05 omit only zeros. A spreadsheet's 1.23457E+11 omits any digits.
    return form == Form.TEXT
        && number.scale() < 0
        && (text.contains("E+")
            || (text.contains("e+") && number.precision() - number.scale() >= SPREADSHEET_DIGITS));
  }
}
