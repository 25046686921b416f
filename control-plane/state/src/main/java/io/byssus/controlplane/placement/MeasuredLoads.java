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

/**
 * The leader's memory of how much a replica of each shard has to do: the records that come into the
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

  /** A shard as it was seen: the log's end, and the answers of each replica so far. */
  private record Count(long logEnd, Map<String, Long> answers) {
    /** Answers since an earlier sight; a server that began anew counts from 0. */
    long answersSince(Count before) {
      return answers.entrySet().stream()
          .mapToLong(now -> now.getValue() - earlier(before, now.getKey(), now.getValue()))
          .sum();
    }

    private static long earlier(Count before, String server, long now) {
      long then = before.answers.getOrDefault(server, now);
      return then <= now ? then : 0;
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
    Map<String, Long> answers = new HashMap<>();
    for (String server : shard.getReplicasList()) {
      Optional<ReplicaReport> report =
          image.node(server).flatMap(node -> reports.replica(node, shard.getShard()));
      if (report.isPresent()) {
        long applied = report.get().getAppliedPosition() & Position.MAX_OFFSET;
        logEnd = Math.max(logEnd, applied + report.get().getLagRecords());
        answers.put(server, report.get().getAnswers());
      }
    }
    return new Count(logEnd, answers);
  }

  private void measure(Map<Integer, Count> counts, double seconds) {
    counts.forEach(
        (shard, now) -> {
          Count before = counted.get(shard);
          if (before == null || before.answers.isEmpty() || now.answers.isEmpty()) {
            return;
          }
          double written = Math.max(0, now.logEnd - before.logEnd);
          double read = (double) now.answersSince(before) / now.answers.size();
          loads.merge(
              shard,
              (written + read) / seconds,
              (last, measured) -> last + NEW_PART * (measured - last));
        });
  }

  /** Records and reads a second; 0 where a shard was not measured yet. */
  @Override
  public double applyAsDouble(int shard) {
    return loads.getOrDefault(shard, 0.0);
  }
}
