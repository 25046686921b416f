package io.byssus.signals.spec;

import io.byssus.events.TimeFormat;
import io.byssus.runtime.config.Section;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.TemporalAdjusters;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Windows of a time zone's days, weeks or months. A day lasts from the first instant of its date to
 * the first instant of a later date. Units are numbered from the one that includes 1 January 1970,
 * and a window starts at every multiple of the step.
 *
 * @param unit what {@code size} and {@code step} count
 * @param size how many units each window has
 * @param step the number of units between two starts
 * @param zone whose calendar it is
 * @param weekStart the first day of a week
 */
record CalendarWindows(Unit unit, int size, int step, ZoneId zone, DayOfWeek weekStart)
    implements Windows {
  private static final int MAX_UNITS = 366;
  private static final int MONTHS_PER_YEAR = 12;

  enum Unit {
    DAY(1, MAX_UNITS),
    WEEK(7, 53),
    MONTH(31, MONTHS_PER_YEAR);

    private final int maxDays;
    private final int maxSize;

    Unit(int maxDays, int maxSize) {
      this.maxDays = maxDays;
      this.maxSize = maxSize;
    }
  }

  static CalendarWindows read(Section r) {
    r.about(
        "groups events by calendar days, weeks or months in a time zone; an alternative to 'gap'"
            + " and 'windows'");
    Unit unit = r.oneOf("unit", Unit.class).about("the unit of 'size' and 'step'").required();
    int size = r.integer("size", 1, MAX_UNITS).about("how many units each window has").orElse(1);
    int step =
        r.integer("step", 1, MAX_UNITS)
            .about("the number of units between the starts of two windows; by default the size")
            .optional()
            .orElse(size);
    ZoneId zone = zone(r);
    Optional<DayOfWeek> weekStart =
        r.oneOf("weekStart", DayOfWeek.class)
            .about("the first day of a week; by default monday")
            .optional();
    if (size > unit.maxSize) {
      r.problem("size", "is more than a year; the limit for this unit is " + unit.maxSize);
    }
    if (weekStart.isPresent() && unit != Unit.WEEK) {
      r.problem("weekStart", "is only allowed with 'unit: week'");
    }
    SessionSpec.checkStep(r, size, step);
    return new CalendarWindows(unit, size, step, zone, weekStart.orElse(DayOfWeek.MONDAY));
  }

  private static ZoneId zone(Section r) {
    var setting = r.string("timeZone").about("the time zone, such as Europe/Berlin or UTC");
    setting.required();
    try {
      return TimeFormat.of(null, setting.optional().orElse("UTC")).zone().orElseThrow();
    } catch (IllegalArgumentException e) {
      r.problem("timeZone", e.getMessage());
      return ZoneOffset.UTC;
    }
  }

  @Override
  public List<Window> containing(long timeMs) {
    long number = number(LocalDate.ofInstant(Instant.ofEpochMilli(timeMs), zone));
    // A clock that is set back shortly after midnight shows the previous date again.
    while (startMs(number + 1) <= timeMs) {
      number++;
    }
    List<Window> windows = new ArrayList<>();
    for (long first = Math.floorDiv(number, step) * step; first + size > number; first -= step) {
      long startMs = startMs(first);
      // A date that the zone has skipped starts at the same instant as the next one.
      if (windows.isEmpty() || startMs < windows.get(windows.size() - 1).startMs()) {
        windows.add(new Window(startMs, startMs(first + size)));
      }
    }
    return windows;
  }

  private long number(LocalDate date) {
    return switch (unit) {
      case DAY -> date.toEpochDay();
      case WEEK -> Math.floorDiv(date.toEpochDay() - firstWeek().toEpochDay(), unit.maxDays);
      case MONTH -> (date.getYear() - 1970L) * MONTHS_PER_YEAR + date.getMonthValue() - 1;
    };
  }

  private long startMs(long number) {
    LocalDate date =
        switch (unit) {
          case DAY -> LocalDate.ofEpochDay(number);
          case WEEK -> firstWeek().plusWeeks(number);
          case MONTH -> LocalDate.EPOCH.plusMonths(number);
        };
    return date.atStartOfDay(zone).toInstant().toEpochMilli();
  }

  private LocalDate firstWeek() {
    return LocalDate.EPOCH.with(TemporalAdjusters.previousOrSame(weekStart));
  }

  /** Includes a day for changes of the zone's offset. */
  @Override
  public Duration maxSize() {
    return Duration.ofDays((long) size * unit.maxDays + 1);
  }
}
