package io.byssus.changes.source;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;

/**
 * How a column's values are written in JSON. ops/docs/capture.md has a sample of each type.
 *
 * @param number whether as a JSON number; else as a string
 * @param text a value's text, from how Debezium represents it
 */
record ColumnFormat(boolean number, Function<Object, String> text) {
  private static final long MICROS = 1_000_000;

  /** The format of a column of a row. */
  static ColumnFormat of(Schema column) {
    return of(column, bytes -> Base64.getEncoder().encodeToString(bytes));
  }

  /** The format of a column of a key, which differs for binary columns. */
  static ColumnFormat ofKey(Schema column) {
    return of(column, bytes -> HexFormat.of().formatHex(bytes));
  }

  private static ColumnFormat of(Schema column, Function<byte[], String> binary) {
    String meaning = column.name() == null ? "" : column.name();
    return switch (meaning) {
      case "org.apache.kafka.connect.data.Decimal" -> string(v -> ((BigDecimal) v).toPlainString());
      case "io.debezium.time.Date" -> string(v -> LocalDate.ofEpochDay((Integer) v).toString());
      case "io.debezium.time.Timestamp" -> string(v -> dateTime((Long) v * 1000));
      case "io.debezium.time.MicroTimestamp" -> string(v -> dateTime((Long) v));
      case "io.debezium.time.MicroTime" -> string(v -> time((Long) v));
      case "io.debezium.data.Bits" -> string(v -> binary.apply(reversed(bytes(v))));
      case "io.debezium.data.geometry.Geometry", "io.debezium.data.geometry.Point" ->
          string(
              v -> WellKnownText.of(((Struct) v).getBytes("wkb"), ((Struct) v).getInt32("srid")));
      default ->
          switch (column.type()) {
            case INT8, INT16, INT32, FLOAT32, FLOAT64 -> new ColumnFormat(true, Object::toString);
            case INT64 -> new ColumnFormat(isInt(column), Object::toString);
            // BIT(1); TINYINT(1) and BOOLEAN are numbers.
            case BOOLEAN -> string(v -> binary.apply(new byte[] {(byte) ((Boolean) v ? 1 : 0)}));
            case BYTES -> string(v -> binary.apply(bytes(v)));
            default -> string(Object::toString);
          };
    };
  }

  private static ColumnFormat string(Function<Object, String> text) {
    return new ColumnFormat(false, text);
  }

  /** Whether 64 bits hold an INT UNSIGNED, not a BIGINT. */
  private static boolean isInt(Schema column) {
    Map<String, String> parameters = column.parameters();
    String type =
        parameters == null ? "" : parameters.getOrDefault("__debezium.source.column.type", "");
    return type.toUpperCase(Locale.ROOT).matches("(INT|INT4|INTEGER)\\b.*UNSIGNED.*");
  }

  private static byte[] bytes(Object value) {
    if (value instanceof byte[] array) {
      return array;
    }
    ByteBuffer buffer = ((ByteBuffer) value).duplicate();
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(bytes);
    return bytes;
  }

  private static byte[] reversed(byte[] bytes) {
    byte[] reversed = new byte[bytes.length];
    for (int i = 0; i < bytes.length; i++) {
      reversed[i] = bytes[bytes.length - 1 - i];
    }
    return reversed;
  }

  private static String dateTime(long micros) {
    int nanos = (int) Math.floorMod(micros, MICROS) * 1000;
    return LocalDateTime.ofEpochSecond(Math.floorDiv(micros, MICROS), nanos, ZoneOffset.UTC)
        .format(DateTimeFormatter.ISO_LOCAL_DATE_TIME);
  }

  /** A time of MariaDB reaches from −838:59:59 to 838:59:59. */
  private static String time(long micros) {
    Duration time = Duration.ofNanos(Math.abs(micros) * 1000);
    String text =
        String.format(
            "%s%02d:%02d:%02d",
            micros < 0 ? "-" : "", time.toHours(), time.toMinutesPart(), time.toSecondsPart());
    String fraction = String.format("%06d", time.toNanosPart() / 1000).replaceAll("0+$", "");
    return fraction.isEmpty() ? text : text + "." + fraction;
  }
}
