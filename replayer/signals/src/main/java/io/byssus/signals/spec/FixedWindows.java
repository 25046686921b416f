package io.byssus.signals.spec;

import io.byssus.runtime.config.Section;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Windows of a fixed duration, which start at the multiples of a step since 1970 UTC.
 *
 * @param size how long each is
 * @param step the interval between two starts
 */
record FixedWindows(Duration size, Duration step) implements Windows {
  static FixedWindows read(Section r) {
    r.about("groups events into fixed-size time windows aligned to UTC; an alternative to 'gap'");
    Duration size =
        r.duration("size", SessionSpec.SHORTEST, SessionSpec.LONGEST)
            .about("how long each window is")
            .required();
    Duration step =
        r.duration("step", SessionSpec.SHORTEST, SessionSpec.LONGEST)
            .about("the interval between the starts of two windows; by default the size")
            .orElse(size);
    SessionSpec.checkStep(r, size.toMillis(), step.toMillis());
    return new FixedWindows(size, step);
  }

  @Override
  public List<Window> containing(long timeMs) {
    long sizeMs = size.toMillis();
    long stepMs = step.toMillis();
    List<Window> windows = new ArrayList<>();
    long lastStartMs = Math.floorDiv(timeMs, stepMs) * stepMs;
    for (long startMs = lastStartMs; startMs + sizeMs > timeMs; startMs -= stepMs) {
      windows.add(new Window(startMs, startMs + sizeMs));
    }
    return windows;
  }

  @Override
  public Duration maxSize() {
    return size;
  }
}
