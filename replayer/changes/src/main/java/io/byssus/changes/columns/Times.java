package io.byssus.changes.columns;

import com.github.shyiko.mysql.binlog.io.ByteArrayInputStream;
import com.google.common.base.Strings;
import io.byssus.tables.mysql.MySqlType;
import java.io.IOException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;

/**
 * Dates and times as text: ISO 8601 without trailing zeros in the fraction, and TIMESTAMP in UTC.
 * No calendar is involved for DATE and DATETIME, since the server also stores days such as
 * 0000-00-00 and 2021-02-30.
 */
final class Times {
  private Times() {}

  /** The text of a value, given the server's text or the result of a method of this class. */
  static String text(MySqlType type, Object value) {
    String text = value instanceof Instant time ? text(time) : (String) value;
    int end = text.length();
    if (text.indexOf('.') >= 0) {
      while (text.charAt(end - 1) == '0') {
        end--;
      }
      end -= text.charAt(end - 1) == '.' ? 1 : 0;
    }
    text = text.substring(0, end).replace(' ', 'T');
    return type == MySqlType.TIMESTAMP ? text + "Z" : text;
  }

  private static String text(Instant time) {
    if (time.equals(Instant.EPOCH)) {
      return "0000-00-00 00:00:00";
    }
    var utc = LocalDateTime.ofInstant(time, ZoneOffset.UTC);
    return date(utc.getYear(), utc.getMonthValue(), utc.getDayOfMonth())
        + " "
        + time(utc.getHour(), utc.getMinute(), utc.getSecond(), utc.getNano() / 1000);
  }

  /** Years since 1900, except that 0 is the year 0000. */
  static int readYear(ByteArrayInputStream in) throws IOException {
    int value = in.read();
    return value == 0 ? 0 : 1900 + value;
  }

  /** 15 bits of year, 4 of month and 5 of day. */
  static String readDate(ByteArrayInputStream in) throws IOException {
    int value = in.readInteger(3);
    return date(value >> 9, (value >> 5) & 15, value & 31);
  }

  /** The format before MySQL 5.6: the decimal number YYYYMMDDhhmmss. */
  static String readOldDateTime(ByteArrayInputStream in) throws IOException {
    long value = in.readLong(8);
    long day = value / 1_000_000;
    return date(day / 10_000, day / 100 % 100, day % 100) + " " + oldTime(value % 1_000_000);
  }

  /** The format before MySQL 5.6: the signed decimal number hhmmss. */
  static String readOldTime(ByteArrayInputStream in) throws IOException {
    int value = (in.readInteger(3) << 8) >> 8;
    return (value < 0 ? "-" : "") + oldTime(Math.abs(value));
  }

  private static String oldTime(long value) {
    return time(value / 10_000, value / 100 % 100, value % 100, 0);
  }

  /** A sign, 17 bits for year * 13 + month, 5 for the day, 17 for the time; then the fraction. */
  static String readDateTime(int digits, ByteArrayInputStream in) throws IOException {
    long value = bigEndian(in, 5);
    long months = (value >> 22) & 0x1FFFF;
    return date(months / 13, months % 13, (value >> 17) & 31)
        + " "
        + packedTime(value & 0x1FFFF, readMicros(digits, in));
  }

  /** Hours, minutes, seconds and fraction as one number, offset by half of its range. */
  static String readTime(int digits, ByteArrayInputStream in) throws IOException {
    int bytes = fractionBytes(digits);
    int bits = 8 * bytes;
    long value = bigEndian(in, 3 + bytes) - (1L << (23 + bits));
    long length = Math.abs(value);
    return (value < 0 ? "-" : "")
        + packedTime(length >> bits, micros(length & ((1L << bits) - 1), bytes));
  }

  /** Seconds since 1970, then the fraction. */
  static Instant readTimestamp(int digits, ByteArrayInputStream in) throws IOException {
    return Instant.ofEpochSecond(bigEndian(in, 4), readMicros(digits, in) * 1000);
  }

  private static int fractionBytes(int digits) {
    return (digits + 1) / 2;
  }

  private static long readMicros(int digits, ByteArrayInputStream in) throws IOException {
    return micros(bigEndian(in, fractionBytes(digits)), fractionBytes(digits));
  }

  /** Each byte of a fraction holds two decimal digits. */
  private static long micros(long fraction, int bytes) {
    return fraction * (bytes == 1 ? 10_000 : bytes == 2 ? 100 : 1);
  }

  private static long bigEndian(ByteArrayInputStream in, int bytes) throws IOException {
    long value = 0;
    for (int i = 0; i < bytes; i++) {
      value = value << 8 | in.read();
    }
    return value;
  }

  private static String packedTime(long value, long micros) {
    return time(value >> 12, (value >> 6) & 63, value & 63, micros);
  }

  private static String date(long year, long month, long day) {
    return digits(year, 4) + "-" + digits(month, 2) + "-" + digits(day, 2);
  }

  private static String time(long hours, long minutes, long seconds, long micros) {
    String time = digits(hours, 2) + ":" + digits(minutes, 2) + ":" + digits(seconds, 2);
    return micros == 0 ? time : time + "." + digits(micros, 6);
  }

  private static String digits(long value, int width) {
    return Strings.padStart(Long.toString(value), width, '0');
  }
}
