package io.byssus.signals.spec;

import io.byssus.expressions.JsonValues;
import io.byssus.keys.RowKey;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What a result is found by: its user, and a text that begins with the time. All times have the
 * same width, so that results stand in the order of time, and {@code --prefix 1995-08-01} finds
 * those of a day.
 *
 * @param user whose it is
 * @param at the time, as {@link #time} writes it, then a slash and an id where there is one
 */
public record SignalKey(String user, String at) {
  /**
   * The user or group of the rows whose own cannot be evaluated. While its result is an error
   * value, every other result may lack a row.
   */
  public static final String UNASSIGNED = "byssus_error";

  private static final long DAY_MS = 86_400_000;
  private static final int TIME_LETTERS = 24;
  private static final long EARLIEST = Instant.parse("0000-01-01T00:00:00Z").toEpochMilli();
  private static final long LATEST = Instant.parse("9999-12-31T23:59:59.999Z").toEpochMilli();

  /** The key of what happened at a time, and is distinguished from others by an id. */
  public static SignalKey of(String user, long timeMs, String id) {
    return new SignalKey(user, at(timeMs, id));
  }

  /** The sort key of what happened at a time. */
  public static String at(long timeMs, String id) {
    return time(timeMs) + "/" + id;
  }

  /**
   * A time as it stands in keys.
   *
   * @throws IllegalArgumentException where it is outside of the years 0 to 9999
   */
  public static String time(long timeMs) {
    if (timeMs < EARLIEST || timeMs > LATEST) {
      throw new IllegalArgumentException(
          "the time " + timeMs + " ms is not within the years 0 to 9999; is it in milliseconds?");
    }
    // Several times faster than a DateTimeFormatter, and called for every result.
    LocalDate date = LocalDate.ofEpochDay(Math.floorDiv(timeMs, DAY_MS));
    int ms = (int) Math.floorMod(timeMs, DAY_MS);
    char[] text = "0000-00-00T00:00:00.000Z".toCharArray();
    putDigits(text, 3, date.getYear());
    putDigits(text, 6, date.getMonthValue());
    putDigits(text, 9, date.getDayOfMonth());
    putDigits(text, 12, ms / 3_600_000);
    putDigits(text, 15, ms / 60_000 % 60);
    putDigits(text, 18, ms / 1_000 % 60);
    putDigits(text, 22, ms % 1_000);
    return new String(text);
  }

  private static void putDigits(char[] text, int last, int number) {
    for (int i = last, rest = number; rest > 0; i--, rest /= 10) {
      text[i] = (char) ('0' + rest % 10);
    }
  }

  /** The time of a sort key, milliseconds since 1970 UTC; 0 where it has none. */
  public static long timeMs(String at) {
    if (at.length() < TIME_LETTERS) {
      return 0;
    }
    try {
      return Instant.parse(at.substring(0, TIME_LETTERS)).toEpochMilli();
    } catch (DateTimeException e) {
      return 0;
    }
  }

  /** What stands behind the time of a sort key; empty where there is nothing. */
  public static String id(String at) {
    return at.length() > TIME_LETTERS ? at.substring(TIME_LETTERS + 1) : "";
  }

  /** The record's key in the store. */
  public RowKey row() {
    return RowKey.of(List.of(user, at));
  }

  /** The key of its record in the topic of results. */
  public byte[] toJson() {
    if (isPlain(user) && isPlain(at)) {
      return ("{\"user\":\"" + user + "\",\"at\":\"" + at + "\"}").getBytes(StandardCharsets.UTF_8);
    }
    Map<String, String> columns = new LinkedHashMap<>();
    columns.put("user", user);
    columns.put("at", at);
    return JsonValues.write(columns);
  }

  /** Whether JSON needs no escapes for a text. */
  private static boolean isPlain(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c < ' ' || c > '~' || c == '"' || c == '\\') {
        return false;
      }
    }
    return true;
  }
}
