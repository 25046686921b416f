package io.byssus.model;

import java.util.List;
import java.util.Locale;

/** Formats a number of bytes for display: {@code 512 B}, {@code 1.5 MiB}. */
public final class ByteCount {
  private static final List<String> UNITS = List.of("KiB", "MiB", "GiB", "TiB", "PiB", "EiB");

  private ByteCount() {}

  public static String show(long bytes) {
    if (bytes < 1_024) {
      return bytes + " B";
    }
    int power = (Long.SIZE - 1 - Long.numberOfLeadingZeros(bytes)) / 10;
    double count = (double) bytes / (1L << (10 * power));
    return String.format(Locale.ROOT, "%.1f %s", count, UNITS.get(power - 1));
  }
}
