package io.byssus.cli.core;

import java.io.PrintStream;
import java.time.Duration;
import java.util.Locale;
import java.util.function.LongSupplier;

/** Reports on standard error how far an export or import has come, now and then. */
public final class TransferProgress {
  private static final long PAUSE = Duration.ofSeconds(2).toNanos();

  private final PrintStream err;
  private final LongSupplier nanos;
  private final long begin;
  private long reported;
  private long records;

  public TransferProgress(PrintStream err, LongSupplier nanos) {
    this.err = err;
    this.nanos = nanos;
    this.begin = nanos.getAsLong();
    this.reported = begin;
  }

  /**
   * Prints a line, unless the last is younger than two seconds.
   *
   * @param count the records so far
   * @param part of the whole, for people
   * @return whether it did
   */
  public boolean report(long count, String part) {
    records = count;
    long now = nanos.getAsLong();
    if (now - reported < PAUSE) {
      return false;
    }
    reported = now;
    err.println(records(count) + ", " + part + ", " + rate(count, now - begin));
    return true;
  }

  /** How many records had come at the last report. */
  public String soFar() {
    return records(records);
  }

  /** The last line of a transfer that is complete. */
  public void done(long count, String where) {
    long took = nanos.getAsLong() - begin;
    err.println(
        records(count)
            + " "
            + where
            + String.format(Locale.ROOT, " in %.1f s, ", took / 1e9)
            + rate(count, took));
  }

  /** A number of records, in words. */
  public static String records(long count) {
    return number(count) + (count == 1 ? " record" : " records");
  }

  public static String number(long count) {
    return String.format(Locale.ROOT, "%,d", count);
  }

  private static String rate(long count, long nanos) {
    return String.format(Locale.ROOT, "%,.0f/s", count * 1e9 / Math.max(1, nanos));
  }
}
