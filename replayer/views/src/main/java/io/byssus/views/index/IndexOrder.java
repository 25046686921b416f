package io.byssus.views.index;

import io.byssus.views.pipeline.OrderedText;
import io.byssus.views.spec.ViewIndex.FieldType;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Encodes the values of an ordered field as texts whose UTF-8 bytes have the same order. The texts
 * are stored in the entries of running views, so they must not change.
 */
final class IndexOrder {
  /** The limit of {@link OrderedText#ofNumber}. */
  private static final int MAX_EXPONENT = 3_999;

  private static final Pattern NUMBER =
      Pattern.compile("[-+]?(\\d++([.]\\d*+)?|[.]\\d++)([eE][-+]?\\d{1,9})?");
  private static final String SECONDS_AND_ZONE =
      ":(?<minute>[0-5]\\d)(:(?<second>[0-5]\\d([.]\\d+)?))?(?<zone>Z|[-+]\\d\\d(:?\\d\\d){0,2})?";
  private static final Pattern DATE =
      Pattern.compile(
          "(?<year>[-+]?\\d{4,7})-(?<month>0\\d|1[0-2])-(?<day>[0-2]\\d|3[01])"
              + "([T ](?<hour>[01]\\d|2[0-3])"
              + SECONDS_AND_ZONE
              + ")?(?<bc> BC)?");
  private static final Pattern TIME =
      Pattern.compile("(?<minus>-)?(?<hour>\\d{2,3})" + SECONDS_AND_ZONE);
  private static final Pattern EPOCH_MILLIS = Pattern.compile("-?\\d{1,18}");

  /** As milliseconds, these are times before March 1973. */
  private static final Pattern YEAR_OR_SECONDS = Pattern.compile("[1-9]\\d{0,10}");

  /** In the order that captured tables use, around the texts of finite numbers. */
  private static final Map<String, String> NOT_FINITE =
      Map.of("-Infinity", "3", "Infinity", "7", "NaN", "8");

  private static final Map<String, String> INFINITE_TIMES =
      Map.of("-infinity", "0", "infinity", "3");
  private static final String WITHOUT_DATE = "1";
  private static final String WITH_DATE = "2";

  private IndexOrder() {}

  /** Encodes a value; empty if it is not of the type. */
  static Optional<String> encode(FieldType type, String value) {
    return switch (type) {
      case NUMBER -> number(value);
      case TEXT -> Optional.of(OrderedText.escaped(value));
      case TIME -> time(value);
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

  private static Optional<String> number(String value) {
    if (!NUMBER.matcher(value).matches()) {
      return Optional.ofNullable(NOT_FINITE.get(value));
    }
    BigDecimal number = new BigDecimal(value);
    return number.signum() == 0 || Math.abs(number.precision() - number.scale()) <= MAX_EXPONENT
        ? Optional.of(OrderedText.ofNumber(number))
        : Optional.empty();
  }

  private static Optional<String> time(String value) {
    try {
      Matcher date = DATE.matcher(value);
      if (date.matches()) {
        return Optional.of(date(date));
      }
      Matcher time = TIME.matcher(value);
      if (time.matches()) {
        long whole = field(time, "hour") * 3_600L + field(time, "minute") * 60L - offset(time);
        BigDecimal seconds = seconds(time).add(BigDecimal.valueOf(whole));
        return Optional.of(
            WITHOUT_DATE
                + OrderedText.ofNumber(time.group("minus") == null ? seconds : seconds.negate()));
      }
      if (EPOCH_MILLIS.matcher(value).matches()) {
        long millis = Long.parseLong(value);
        return Optional.of(
            date(
                LocalDateTime.ofEpochSecond(Math.floorDiv(millis, 1_000L), 0, ZoneOffset.UTC),
                BigDecimal.valueOf(Math.floorMod(millis, 1_000L), 3)));
      }
      return Optional.ofNullable(INFINITE_TIMES.get(value));
    } catch (DateTimeException e) {
      // The offset is out of range, or belongs to a date that does not exist.
      return Optional.empty();
    }
  }

  private static String date(Matcher date) {
    int year = date.group("bc") == null ? field(date, "year") : 1 - field(date, "year");
    int month = field(date, "month");
    int day = field(date, "day");
    int hour = field(date, "hour");
    int minute = field(date, "minute");
    int offset = offset(date);
    return offset == 0
        ? date(year, month, day, hour * 3_600L + minute * 60L, seconds(date))
        : date(
            LocalDateTime.of(year, month, day, hour, minute).minusSeconds(offset), seconds(date));
  }

  private static String date(LocalDateTime start, BigDecimal seconds) {
    LocalDateTime time = start.plusSeconds(seconds.longValue());
    return date(
        time.getYear(),
        time.getMonthValue(),
        time.getDayOfMonth(),
        time.toLocalTime().toSecondOfDay(),
        seconds.remainder(BigDecimal.ONE));
  }

  /** Does not use a calendar, because tables can hold dates such as 2021-02-00 and 2021-02-31. */
  private static String date(long year, int month, int day, long secondOfDay, BigDecimal seconds) {
    long whole = ((year * 13 + month) * 32 + day) * 86_400 + secondOfDay;
    return WITH_DATE + OrderedText.ofNumber(seconds.add(BigDecimal.valueOf(whole)));
  }

  private static int field(Matcher time, String name) {
    return Integer.parseInt(Objects.requireNonNullElse(time.group(name), "0"));
  }

  private static BigDecimal seconds(Matcher time) {
    return new BigDecimal(Objects.requireNonNullElse(time.group("second"), "0"));
  }

  private static int offset(Matcher time) {
    return ZoneOffset.of(Objects.requireNonNullElse(time.group("zone"), "Z")).getTotalSeconds();
  }
}
