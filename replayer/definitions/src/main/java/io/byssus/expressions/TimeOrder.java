package io.byssus.expressions;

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
 * Encodes dates and times as texts whose UTF-8 bytes have the same order. Running generations store
 * these texts, so they must not change.
 */
public final class TimeOrder {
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

  private static final Map<String, String> INFINITE_TIMES =
      Map.of("-infinity", "0", "infinity", "3");
  private static final String WITHOUT_DATE = "1";
  private static final String WITH_DATE = "2";

  private TimeOrder() {}

  /** Encodes a date, a time, both, or milliseconds since 1970; empty for any other text. */
  public static Optional<String> of(String value) {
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
                + TextOrder.ofNumber(time.group("minus") == null ? seconds : seconds.negate()));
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
    return WITH_DATE + TextOrder.ofNumber(seconds.add(BigDecimal.valueOf(whole)));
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
