package io.byssus.signals.spec;

import java.time.Duration;
import java.util.List;

/** Divides time into windows, which may overlap. No two windows have the same start. */
public sealed interface Windows permits FixedWindows, CalendarWindows {
  /** The most windows that may overlap. */
  int MAX_OVERLAP = 100;

  /** A window; its end is exclusive. */
  record Window(long startMs, long endMs) {}

  /** The windows that include a time, the one that starts last first; never empty. */
  List<Window> containing(long timeMs);

  /** No window is longer than this. */
  Duration maxSize();

  /** Of the windows that include a time, the one that starts and ends first. */
  default Window current(long timeMs) {
    List<Window> all = containing(timeMs);
    return all.get(all.size() - 1);
  }
}
