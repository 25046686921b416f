package io.byssus.runtime;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.OptionalLong;

/**
 * Predicts when a disk is full. The rate is the median slope between samples that are a third of
 * the window apart, so that a single step, such as a compaction's output or a copied file, is not
 * taken for a trend. Not thread-safe.
 */
public final class DiskTrend {
  private static final long WINDOW_NANOS = Duration.ofMinutes(10).toNanos();
  private static final long SAMPLE_NANOS = Duration.ofSeconds(5).toNanos();
  private static final long MIN_SPAN_NANOS = Duration.ofMinutes(1).toNanos();
  private static final long MAX_SECONDS = Duration.ofDays(30).toSeconds();

  private final Deque<Sample> samples = new ArrayDeque<>();
  private double bytesPerSecond;

  private record Sample(long nanos, long freeBytes) {}

  /** Records a measurement. Empty in the first minute, or if the disk lasts more than 30 days. */
  public OptionalLong fullInSeconds(long nanos, long freeBytes) {
    if (samples.isEmpty() || nanos - samples.getLast().nanos() >= SAMPLE_NANOS) {
      samples.removeIf(sample -> nanos - sample.nanos() > WINDOW_NANOS);
      samples.add(new Sample(nanos, freeBytes));
      bytesPerSecond = nanos - samples.getFirst().nanos() < MIN_SPAN_NANOS ? 0 : medianRate();
    }
    return bytesPerSecond > 0 && freeBytes / bytesPerSecond <= MAX_SECONDS
        ? OptionalLong.of(Math.round(freeBytes / bytesPerSecond))
        : OptionalLong.empty();
  }

  private double medianRate() {
    Sample[] all = samples.toArray(Sample[]::new);
    int distance = Math.max(1, (all.length - 1) / 3);
    double[] rates = new double[all.length - distance];
    for (int i = 0; i < rates.length; i++) {
      Sample later = all[i + distance];
      rates[i] = (all[i].freeBytes() - later.freeBytes()) * 1e9 / (later.nanos() - all[i].nanos());
    }
    Arrays.sort(rates);
    return rates[(rates.length - 1) / 2];
  }
}
