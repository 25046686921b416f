package io.byssus.server;

import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * The freshness of the namespaces that hold results of definitions, as the control plane has
 * reported it. A report applies to a replica only once that has all writes which were acknowledged
 * when the report arrived, so the last few reports are kept. Thread-safe; reads take no lock.
 */
final class ResultTimes {
  /** Returned for a namespace whose age is unknown. */
  static final long UNKNOWN = -1;

  private static final int MAX_REPORTS = 8;

  private final LongSupplier millis;

  /** The newest first. */
  private volatile List<Report> reports = List.of();

  private record Report(Map<Integer, Long> asOfMs, long arrivedNanos) {}

  ResultTimes(LongSupplier millis) {
    this.millis = millis;
  }

  /** Takes the times by namespace id, which have arrived at a moment of the replicas' clock. */
  synchronized void accept(Map<Integer, Long> asOfMs, long nowNanos) {
    var newest = new Report(Map.copyOf(asOfMs), nowNanos);
    reports = Stream.concat(Stream.of(newest), reports.stream()).limit(MAX_REPORTS).toList();
  }

  /**
   * The age of a namespace's results in milliseconds, or {@link #UNKNOWN}.
   *
   * @param freshNanos the replica has every write that was acknowledged before this moment
   */
  long ageMs(int namespaceId, long freshNanos) {
    for (Report report : reports) {
      if (freshNanos - report.arrivedNanos >= 0) {
        Long asOfMs = report.asOfMs.isEmpty() ? null : report.asOfMs.get(namespaceId);
        return asOfMs == null ? UNKNOWN : Math.max(0, millis.getAsLong() - asOfMs);
      }
    }
    return UNKNOWN;
  }
}
