package io.byssus.changes.binlog;

import io.debezium.relational.Column;
import java.sql.Types;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.regex.Pattern;

/**
 * Dates and times as texts: ISO 8601, with the fraction's last zeros left out, and with the dates
 * that MariaDB has beside the calendar's. TIMESTAMP is in UTC.
 */
final class Times {
  private static final Pattern LAST_ZEROS = Pattern.compile("\\.?0+$");

  private Times() {}

  static boolean isTime(Column column) {
    return column.jdbcType() == Types.DATE
        || column.jdbcType() == Types.TIME
        || hasDateAndTime(column);
  }

  /** Whether it is a DATETIME or a TIMESTAMP. */
  static boolean hasDateAndTime(Column column) {
    return column.jdbcType() == Types.TIMESTAMP
        || column.jdbcType() == Types.TIMESTAMP_WITH_TIMEZONE;
  }

  /** Whether a text that begins with a date has neither month nor day 0. */
  static boolean isInCalendar(String text) {
    return !text.startsWith("00", 5) && !text.startsWith("00", 8);
  }

  /**
   * The text of a value.
   *
   * @param value a server's text, or what Debezium has made of the binlog or of a default
   */
  static String text(Column column, Object value) {
    String text;
    if (value instanceof Duration time) {
      text = text(time);
    } else if (value instanceof LocalDateTime time) {
      text = time.format(DateTimeFormatter.ISO_LOCAL_DATE_TIME);
    } else if (value instanceof ZonedDateTime time) {
      // How a zero date is stored.
      text = time.toInstant().equals(Instant.EPOCH) ? "0000-00-00 00:00:00" : text(time);
    } else {
      text = value.toString();
    }
    text = text.replace(' ', 'T');
    if (text.indexOf('.') >= 0) {
      text = LAST_ZEROS.matcher(text).replaceFirst("");
    }
    return column.jdbcType() == Types.TIMESTAMP_WITH_TIMEZONE ? text + "Z" : text;
  }

  private static String text(ZonedDateTime time) {
    return time.withZoneSameInstant(ZoneOffset.UTC)
        .toLocalDateTime()
        .format(DateTimeFormatter.ISO_LOCAL_DATE_TIME);
  }

  private static String text(Duration time) {
    Duration length = time.abs();
    return String.format(
        "%s%02d:%02d:%02d.%06d",
        time.isNegative() ? "-" : "",
        length.toHours(),
        length.toMinutesPart(),
        length.toSecondsPart(),
        length.toNanosPart() / 1000);
  }
}
