package io.byssus.controlplane.traffic;

import io.byssus.proto.admin.v1.NamespaceTraffic;
import io.byssus.proto.admin.v1.Quota;
import io.byssus.proto.admin.v1.Traffic;
import io.byssus.proto.internal.v1.NamespaceCounts;
import io.byssus.runtime.Meters;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The history and the metrics of one name. Only the metrics may be read by other threads. */
final class TrackedNamespace implements AutoCloseable {
  private static final int INTERVALS_PER_MINUTE = 60_000 / TrafficSeries.INTERVAL_MS;

  final TrafficSeries series = new TrafficSeries();
  final KeySamples keys = new KeySamples();
  long nextMeasurementMs;
  volatile double sizeBytes = Double.NaN;

  private final String name;
  private final CallerSeries callers = new CallerSeries();
  private long sinceMs;
  private final List<Meters> meters = new ArrayList<>();
  private final TrafficSeries.Interval total = new TrafficSeries.Interval();
  private volatile NamespaceTraffic lastMinute = NamespaceTraffic.getDefaultInstance();
  private volatile Quota quota = Quota.getDefaultInstance();
  private volatile long unitsPerSecond;

  TrackedNamespace(String name, long sinceMs, MeterRegistry registry) {
    this.name = name;
    this.sinceMs = sinceMs;
    meters.add(
        new Meters(registry, "name", name)
            .counter(
                "byssus.namespace.throttled",
                "Requests that the namespace's throughput quota delayed or refused",
                locked(() -> total.throttled))
            .gauge(
                "byssus.namespace.size.bytes",
                "Estimated size of one copy of the namespace",
                () -> sizeBytes)
            .gauge(
                "byssus.namespace.storage.quota.ratio",
                "The namespace's size divided by its storage quota; NaN without a quota",
                () -> ratio(sizeBytes, quota.getStoredBytes()))
            .gauge(
                "byssus.namespace.throughput.quota.ratio",
                "Admitted request units per second divided by the namespace's throughput quota; NaN"
                    + " without a quota",
                () -> ratio((double) unitsPerSecond, quota.getUnitsPerSecond())));
    register(registry, "read", total.reads, () -> lastMinute.getReads());
    register(registry, "write", total.writes, () -> lastMinute.getWrites());
  }

  private void register(
      MeterRegistry registry, String operation, TrafficSum sum, Supplier<Traffic> recent) {
    meters.add(
        new Meters(registry, "name", name, "operation", operation)
            .counter(
                "byssus.namespace.requests",
                "Reads and writes of the namespace in the whole cluster",
                locked(() -> sum.requests))
            .counter(
                "byssus.namespace.errors",
                "Reads and writes of the namespace that failed or were refused",
                locked(() -> sum.failed))
            .counter(
                "byssus.namespace.traffic.bytes",
                "Bytes of the namespace's writes, and of the responses to its reads",
                locked(() -> sum.bytes))
            .seconds(
                "byssus.namespace.latency.p50",
                "Median latency of the namespace's requests in the last minute; NaN without"
                    + " requests",
                () -> recent.get().hasP50Ms() ? recent.get().getP50Ms() / 1e3 : Double.NaN)
            .seconds(
                "byssus.namespace.latency.p99",
                "99th percentile latency of the namespace's requests in the last minute; NaN"
                    + " without requests",
                () -> recent.get().hasP99Ms() ? recent.get().getP99Ms() / 1e3 : Double.NaN));
  }

  private LongSupplier locked(DoubleSupplier count) {
    return () -> {
      synchronized (total) {
        return (long) count.getAsDouble();
      }
    };
  }

  private static double ratio(double use, long limit) {
    return limit == 0 ? Double.NaN : use / limit;
  }

  void add(NamespaceCounts counts, long fromMs, long untilMs) {
    sinceMs = Math.min(sinceMs, fromMs);
    series.add(counts, fromMs, untilMs);
    keys.add(counts, untilMs);
    callers.add(counts.getCallersList(), fromMs, untilMs);
    synchronized (total) {
      total.add(counts, 1);
    }
  }

  /** Those of the intervals in which this name was tracked. */
  List<Long> tracked(List<Long> starts) {
    return starts.stream().filter(start -> start + TrafficSeries.INTERVAL_MS > sinceMs).toList();
  }

  /** Computes the averages of the last minute of these intervals. */
  NamespaceTraffic average(List<Long> starts) {
    List<Long> minute =
        tracked(starts.subList(Math.max(0, starts.size() - INTERVALS_PER_MINUTE), starts.size()));
    long millis = Math.max(1L, minute.size()) * TrafficSeries.INTERVAL_MS;
    TrafficSeries.Interval sum = series.sum(minute);
    lastMinute =
        NamespaceTraffic.newBuilder()
            .setNamespace(name)
            .setReads(sum.reads.per(millis))
            .setWrites(sum.writes.per(millis))
            .setThrottledPerSecond(sum.throttled * 1_000 / millis)
            .addAllCallers(callers.busiest(minute))
            .build();
    return lastMinute;
  }

  void quota(Quota current, long admittedPerSecond) {
    quota = current;
    unitsPerSecond = admittedPerSecond;
  }

  @Override
  public void close() {
    meters.forEach(Meters::close);
  }
}
