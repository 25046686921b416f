package io.byssus.runtime;

import io.byssus.proto.internal.v1.ShardServiceGrpc;
import io.byssus.proto.internal.v1.TrafficCounts;
import io.grpc.MethodDescriptor;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.distribution.CountAtBucket;
import io.micrometer.core.instrument.distribution.HistogramSnapshot;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Adds up a node's meters for its heartbeat. It reads the meters that exist for Prometheus, so
 * requests do no additional work.
 */
public final class TrafficMeters {
  private static final Set<String> READ_METHODS =
      Stream.of(
              ShardServiceGrpc.getGetMethod(),
              ShardServiceGrpc.getMultiGetMethod(),
              ShardServiceGrpc.getMultiScanMethod(),
              ShardServiceGrpc.getScanMethod(),
              ShardServiceGrpc.getScanNamespaceMethod(),
              ShardServiceGrpc.getListVersionsMethod())
          .map(MethodDescriptor::getFullMethodName)
          .collect(Collectors.toUnmodifiableSet());

  /** A caller cancels the slower copy of a hedged read, and a scan of which it has read enough. */
  private static final Set<String> NOT_FAILED = Set.of("OK", "CANCELLED");

  private final long[] latencies = new long[LatencyBuckets.all().length + 1];
  private long requests;
  private long failed;

  private TrafficMeters() {}

  /** The reads that a server has answered. */
  public static TrafficCounts reads(MeterRegistry registry) {
    TrafficMeters sum = new TrafficMeters();
    for (Meter meter : registry.getMeters()) {
      Meter.Id id = meter.getId();
      boolean read = READ_METHODS.contains(String.valueOf(id.getTag("method")));
      if (meter instanceof Timer timer
          && (read || id.getName().equals("byssus.server.gets.latency"))) {
        sum.requests += sum.add(timer);
      } else if (meter instanceof Counter counter
          && (read
              ? !NOT_FAILED.contains(id.getTag("status"))
              : id.getName().equals("byssus.server.gets.failed"))) {
        sum.failed += (long) counter.count();
      }
    }
    return sum.toProto();
  }

  /** The writes that a dispatcher has taken. */
  public static TrafficCounts writes(MeterRegistry registry) {
    TrafficMeters sum = new TrafficMeters();
    for (Meter meter : registry.getMeters()) {
      switch (meter.getId().getName()) {
        case "byssus.dispatcher.writes.latency" -> sum.add((Timer) meter);
        case "byssus.dispatcher.writes.handed.over" ->
            sum.requests += (long) ((Counter) meter).count();
        case "byssus.dispatcher.writes.failed" -> sum.failed += (long) ((Counter) meter).count();
        default -> {}
      }
    }
    return sum.toProto();
  }

  /** Adds a timer with the {@link LatencyBuckets}, and returns its count. */
  private long add(Timer timer) {
    HistogramSnapshot snapshot = timer.takeSnapshot();
    CountAtBucket[] cumulative = snapshot.histogramCounts();
    int last = latencies.length - 1;
    long below = 0;
    for (int i = 0; i < last; i++) {
      long count = (long) cumulative[i].count();
      latencies[i] += count - below;
      below = count;
    }
    // The count and the buckets are not read atomically.
    latencies[last] += Math.max(0, snapshot.count() - below);
    return snapshot.count();
  }

  private TrafficCounts toProto() {
    TrafficCounts.Builder counts =
        TrafficCounts.newBuilder().setRequests(requests).setFailed(failed);
    Arrays.stream(latencies).forEach(counts::addLatencies);
    return counts.build();
  }
}
