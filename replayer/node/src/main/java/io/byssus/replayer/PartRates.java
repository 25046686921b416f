package io.byssus.replayer;

import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.internal.v1.GenerationReport;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;

/** Derives the rate of each part of one generation from its successive reports. Thread-safe. */
final class PartRates {
  private static final long WINDOW_NANOS = Duration.ofSeconds(10).toNanos();

  /** Bounds the number of samples, and avoids a rate from too short a time. */
  private static final long MIN_SPACING_NANOS = Duration.ofMillis(500).toNanos();

  private final Map<String, Deque<Sample>> samples = new HashMap<>();

  private record Sample(long nanos, long records) {}

  /** Sets {@code records_per_second} of every part. */
  synchronized void addTo(GenerationReport.Builder report, long nowNanos) {
    samples
        .keySet()
        .retainAll(
            report.getPartsList().stream().map(PartStatus::getPart).collect(Collectors.toSet()));
    for (PartStatus.Builder part : report.getPartsBuilderList()) {
      Deque<Sample> window = samples.computeIfAbsent(part.getPart(), name -> new ArrayDeque<>());
      part.setRecordsPerSecond(rate(window, new Sample(nowNanos, part.getRecords())));
    }
  }

  private static double rate(Deque<Sample> window, Sample now) {
    // The count falls if the part restarts or gives partitions to another replayer.
    if (!window.isEmpty() && now.records() < window.getLast().records()) {
      window.clear();
    }
    while (window.size() > 1 && now.nanos() - window.getFirst().nanos() > WINDOW_NANOS) {
      window.removeFirst();
    }
    if (window.isEmpty() || now.nanos() - window.getLast().nanos() >= MIN_SPACING_NANOS) {
      window.addLast(now);
    }
    long elapsed = now.nanos() - window.getFirst().nanos();
    return elapsed < MIN_SPACING_NANOS
        ? 0
        : (now.records() - window.getFirst().records()) * 1e9 / elapsed;
  }
}
