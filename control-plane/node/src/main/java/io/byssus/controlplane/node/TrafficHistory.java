package io.byssus.controlplane.node;

import io.byssus.controlplane.leader.LeaderTask;
import io.byssus.proto.admin.v1.GetTrafficResponse;
import io.byssus.proto.admin.v1.Traffic;
import io.byssus.proto.admin.v1.TrafficSample;
import io.byssus.proto.internal.v1.HeartbeatRequest;
import io.byssus.proto.internal.v1.TrafficCounts;
import io.byssus.runtime.LatencyBuckets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The cluster's throughput and latency over the last 15 minutes, in the leader's memory.
 *
 * <p>Heartbeats carry cumulative counts. The increase between two heartbeats of a node is spread
 * evenly over the intervals that lie between them, so rates do not depend on when heartbeats
 * arrive. Thread-safe.
 */
final class TrafficHistory implements LeaderTask {
  private static final int INTERVAL_MS = 5_000;
  private static final long HISTORY_MS = Duration.ofMinutes(15).toMillis();
  private static final double[] BOUNDS_MS =
      Arrays.stream(LatencyBuckets.all()).mapToDouble(bound -> bound.toNanos() / 1e6).toArray();

  private final InstantSource clock;
  private final long leaseMs;
  private final Map<String, Report> lastReports = new HashMap<>();

  /** By the time at which each begins. */
  private final NavigableMap<Long, Interval> intervals = new TreeMap<>();

  private final long completeFromMs;

  private record Report(long ms, TrafficCounts reads, TrafficCounts writes) {}

  private record Interval(Sum reads, Sum writes) {}

  TrafficHistory(InstantSource clock, Duration lease) {
    this.clock = clock;
    this.leaseMs = lease.toMillis();

    // A node's first heartbeat is only a baseline, and nodes send three per lease.
    completeFromMs = clock.millis() + leaseMs / 2;
  }

  @Override
  public void heartbeat(Heartbeat beat) {
    record(beat.request());
  }

  synchronized void record(HeartbeatRequest heartbeat) {
    if (!heartbeat.hasReads() && !heartbeat.hasWrites()) {
      return;
    }
    long now = clock.millis();
    lastReports.values().removeIf(report -> report.ms() < now - HISTORY_MS);
    intervals.headMap(now - HISTORY_MS).clear();
    Report report = new Report(now, heartbeat.getReads(), heartbeat.getWrites());
    Report before = lastReports.put(heartbeat.getNodeId(), report);
    if (before == null || before.ms() >= now) {
      return;
    }
    for (long start = before.ms() - before.ms() % INTERVAL_MS; start < now; start += INTERVAL_MS) {
      double overlap = (double) (Math.min(now, start + INTERVAL_MS) - Math.max(before.ms(), start));
      double share = overlap / (now - before.ms());
      Interval interval =
          intervals.computeIfAbsent(start, key -> new Interval(new Sum(), new Sum()));
      interval.reads().add(before.reads(), report.reads(), share);
      interval.writes().add(before.writes(), report.writes(), share);
    }
  }

  /** The intervals that every node with a lease has reported completely. */
  synchronized GetTrafficResponse samples() {
    long now = clock.millis();
    long completeUntil =
        lastReports.values().stream()
            .mapToLong(Report::ms)
            .filter(ms -> ms > now - leaseMs)
            .reduce(now, Math::min);
    var response = GetTrafficResponse.newBuilder().setIntervalMs(INTERVAL_MS);
    intervals
        .tailMap(Math.max(completeFromMs, now - HISTORY_MS))
        .forEach(
            (start, interval) -> {
              if (start + INTERVAL_MS <= completeUntil) {
                response.addSamples(
                    TrafficSample.newBuilder()
                        .setEndMs(start + INTERVAL_MS)
                        .setReads(interval.reads().toProto())
                        .setWrites(interval.writes().toProto()));
              }
            });
    return response.build();
  }

  /** The requests of one kind in one interval. */
  private static final class Sum {
    private final double[] latencies = new double[BOUNDS_MS.length + 1];
    private double requests;
    private double failed;

    void add(TrafficCounts earlier, TrafficCounts now, double share) {
      boolean restarted = now.getRequests() < earlier.getRequests();
      TrafficCounts before = restarted ? TrafficCounts.getDefaultInstance() : earlier;
      requests += share * (now.getRequests() - before.getRequests());
      failed += share * Math.max(0, now.getFailed() - before.getFailed());
      for (int i = 0; i < latencies.length; i++) {
        latencies[i] += share * Math.max(0, bucket(now, i) - bucket(before, i));
      }
    }

    private static long bucket(TrafficCounts counts, int index) {
      return index < counts.getLatenciesCount() ? counts.getLatencies(index) : 0;
    }

    Traffic toProto() {
      Traffic.Builder traffic =
          Traffic.newBuilder()
              .setPerSecond(requests * 1_000 / INTERVAL_MS)
              .setFailedPerSecond(failed * 1_000 / INTERVAL_MS);
      double timed = Arrays.stream(latencies).sum();
      if (timed > 0) {
        traffic.setP50Ms(latencyAt(timed * 0.5)).setP99Ms(latencyAt(timed * 0.99));
      }
      return traffic.build();
    }

    /** Interpolates linearly within a bucket, as Prometheus' histogram_quantile does. */
    private double latencyAt(double rank) {
      double left = rank;
      for (int i = 0; i < BOUNDS_MS.length; i++) {
        if (left <= latencies[i]) {
          double lower = i == 0 ? 0 : BOUNDS_MS[i - 1];
          return lower + (BOUNDS_MS[i] - lower) * left / latencies[i];
        }
        left -= latencies[i];
      }
      return BOUNDS_MS[BOUNDS_MS.length - 1];
    }
  }
}
