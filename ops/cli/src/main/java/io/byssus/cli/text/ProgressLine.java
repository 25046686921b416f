package io.byssus.cli.text;

import java.io.PrintStream;
import java.time.Duration;
import java.util.function.LongSupplier;

/** Shows progress: on a terminal as one line that is updated, and otherwise as occasional lines. */
public final class ProgressLine {
  private static final String ERASE = "\r\033[K";

  /** A line that wraps cannot be erased. */
  private static final String WRAP_OFF = "\033[?7l";

  private static final String WRAP_ON = "\033[?7h";

  private final PrintStream err;
  private final boolean terminal;
  private final long intervalNanos;
  private final LongSupplier nanos;
  private String printed = "";
  private long printedAt;

  /** Without a terminal, at most one line is printed per {@code interval}. */
  public ProgressLine(PrintStream err, boolean terminal, Duration interval, LongSupplier nanos) {
    this.err = err;
    this.terminal = terminal;
    this.intervalNanos = interval.toNanos();
    this.nanos = nanos;
    this.printedAt = nanos.getAsLong() - intervalNanos;
  }

  public void show(String line) {
    if (line.equals(printed)) {
      return;
    }
    if (terminal) {
      err.print(ERASE + WRAP_OFF + line.replace('\n', ' ') + WRAP_ON);
      err.flush();
      printed = line;
    } else if (nanos.getAsLong() - printedAt >= intervalNanos) {
      err.println(line);
      printed = line;
      printedAt = nanos.getAsLong();
    }
  }

  /** Prints a line that stays, in place of a terminal's progress. */
  public void println(String line) {
    erase();
    err.println(line);
  }

  /** Removes the progress from a terminal. */
  public void erase() {
    finish(ERASE);
  }

  /** Keeps the last progress on a terminal, and ends its line. */
  public void end() {
    finish(System.lineSeparator());
  }

  private void finish(String ending) {
    if (terminal && !printed.isEmpty()) {
      err.print(ending);
      err.flush();
      printed = "";
    }
  }
}
