package io.byssus.controlplane.placement;

import io.byssus.clustermap.ClusterImage;
import io.byssus.model.Position;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.proto.internal.v1.ShardAssignment;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntToDoubleFunction;
import java.util.function.ToLongFunction;

/**
 * The leader's memory of how much a replica of each shard has to do: the writes that come into the
 * log, and its part of the reads. Not what it is doing: one that catches up would look hot. A busy
 * hour moves shards, and a busy minute does not. Another leader begins anew. Not thread-safe.
 */
public final class MeasuredLoads implements IntToDoubleFunction {
  private static final Duration PERIOD = Duration.ofMinutes(5);

  /** The part of a new measurement that counts. */
  private static final double NEW_PART = 0.25;

  private final Map<Integer, Double> loads = new HashMap<>();
  private Map<Integer, Count> counted = Map.of();
  private Optional<Long> countedNanos = Optional.empty();

  /** A shard as it was seen: the log's end, and the report of each replica. */
  private record Count(long logEnd, Map<String, ReplicaReport> reports) {
    /** The growth of a counter of all replicas; a server that began anew counts from 0. */
    long since(Count before, ToLongFunction<ReplicaReport> counter) {
      long sum = 0;
      for (Map.Entry<String, ReplicaReport> report : reports.entrySet()) {
        long now = counter.applyAsLong(report.getValue());
        long then =
            counter.applyAsLong(before.reports.getOrDefault(report.getKey(), report.getValue()));
        sum += then <= now ? now - then : now;
      }
      return sum;
    }

    /** The average of what the replicas applied, which blocks raise above 1. */
    double writesPerRecord(Count before) {
      long records = since(before, report -> report.getAppliedPosition() & Position.MAX_OFFSET);
      return 1 + (double) since(before, ReplicaReport::getExtraWrites) / Math.max(1, records);
    }
  }

  /** Measures once the time has come; may be called at each turn. */
  public void look(ClusterImage image, NodeReports reports, long nowNanos) {
    if (countedNanos.filter(last -> nowNanos - last < PERIOD.toNanos()).isPresent()) {
      return;
    }
    Map<Integer, Count> counts = new HashMap<>();
    image.shards().forEach(shard -> counts.put(shard.getShard(), count(image, reports, shard)));
    countedNanos.ifPresent(last -> measure(counts, (nowNanos - last) / 1e9));
    counted = counts;
    countedNanos = Optional.of(nowNanos);
  }

  private static Count count(ClusterImage image, NodeReports reports, ShardAssignment shard) {
    long logEnd = 0;
    Map<String, ReplicaReport> replicas = new HashMap<>();
    for (String server : shard.getReplicasList()) {
      Optional<ReplicaReport> report =
          image.node(server).flatMap(node -> reports.replica(node, shard.getShard()));
      if (report.isPresent()) {
        long applied = report.get().getAppliedPosition() & Position.MAX_OFFSET;
        logEnd = Math.max(logEnd, applied + report.get().getLagRecords());
        replicas.put(server, report.get());
      }
    }
    return new Count(logEnd, replicas);
  }

  private void measure(Map<Integer, Count> counts, double seconds) {
    counts.forEach(
        (shard, now) -> {
          Count before = counted.get(shard);
          if (before == null || before.reports.isEmpty() || now.reports.isEmpty()) {
            return;
          }
          double written = Math.max(0, now.logEnd - before.logEnd) * now.writesPerRecord(before);
          double read = (double) now.since(before, ReplicaReport::getAnswers) / now.reports.size();
          loads.merge(
              shard,
              (written + read) / seconds,
              (last, measured) -> last + NEW_PART * (measured - last));
        });
  }

  /** Writes and reads a second; 0 where a shard was not measured yet. */
  @Override
  public double applyAsDouble(int shard) {
    return loads.getOrDefault(shard, 0.0);
  }
}
