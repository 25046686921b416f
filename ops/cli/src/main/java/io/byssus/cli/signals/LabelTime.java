package io.byssus.cli.signals;

import io.byssus.cli.imports.WholeRow.Cell;
import io.byssus.cli.imports.WholeRow.Form;
import io.byssus.events.TimeFormat;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.regex.Pattern;

/** Reads the time of a label, which a data frame or a spreadsheet may have made a fraction. */
final class LabelTime {
  private static final Pattern FLOATING = Pattern.compile("\\d+[.]\\d+|[\\d.]+[eE][+]?\\d+");

  /** Spreadsheets keep six digits. Spark omits only zeros, and writes no plus sign. */
  private static final Pattern ROUNDED = Pattern.compile("\\d([.,]\\d{1,5})?[eE][+]\\d+");

  /** The days since 1900 that spreadsheets store, from 1982 to 2064. */
  private static final Pattern SERIAL_DATE = Pattern.compile("[345]\\d{4}([.,]\\d+)?");

  private LabelTime() {}

  /** Returns the time, or throws an {@link IllegalArgumentException} that names the fix. */
  static Instant read(Cell cell, TimeFormat format) {
    String text = cell.text().strip();
    if (cell.form() == Form.FLOAT32
        || (cell.form() == Form.TEXT && ROUNDED.matcher(text).matches())) {
      throw new IllegalArgumentException(
          ("its time %s may have been rounded by a spreadsheet or a floating-point column. Export"
                  + " the labels again from their source, with times such as 2026-11-22T10:00:00Z")
              .formatted(text));
    } else if (format.unit().isEmpty() && SERIAL_DATE.matcher(text).matches()) {
      throw new IllegalArgumentException(
          "its time %s looks like a spreadsheet's number of days; format the column as yyyy-mm-dd hh:mm:ss"
              .formatted(text));
    }
    try {
      Instant time = format.toInstant(text);
      // The nearest double can be just before the millisecond that it stands for.
      return FLOATING.matcher(text).matches()
          ? time.plusNanos(500).truncatedTo(ChronoUnit.MICROS)
          : time;
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          e.getMessage().replace("timeZone", "--time-zone").replace("timeUnit", "--time-unit"), e);
    }
  }
}
