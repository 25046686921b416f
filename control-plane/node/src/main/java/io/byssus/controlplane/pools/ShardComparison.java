package io.byssus.controlplane.pools;

import io.byssus.clustermap.Pools;
import io.byssus.controlplane.state.ShardVerdict;
import io.byssus.proto.internal.v1.DigestReport;
import io.byssus.proto.internal.v1.DigestTask;
import io.byssus.proto.internal.v1.ShardAssignment;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Collects the digests of one shard's replicas. Every replica first confirms that it waits for a
 * Digest record with a random id; only then is one of them asked to append that record. Not
 * thread-safe.
 */
final class ShardComparison {
  /** The longest lease, which spans three heartbeats. */
  static final Duration PREPARE_TIMEOUT = Duration.ofMinutes(5);

  private final long id;
  private final ShardAssignment shard;
  private final long beganNanos;
  private final Set<String> open = new LinkedHashSet<>();
  private final Map<String, DigestReport> reports = new HashMap<>();
  private boolean started;

  ShardComparison(long id, ShardAssignment shard, long nowNanos) {
    this.id = id;
    this.shard = shard;
    this.beganNanos = nowNanos;
    open.addAll(Pools.holders(shard));
    if (open.size() == 1) {
      skip(shard.getReplicas(0), "holds the only replica");
    }
  }

  private void skip(String server, String why) {
    open.remove(server);
    reports.put(server, DigestReport.newBuilder().setError(why).build());
  }

  int shard() {
    return shard.getShard();
  }

  /** The servers that have no result yet. */
  Set<String> open() {
    return Collections.unmodifiableSet(open);
  }

  /**
   * Gives up the replicas that cannot take part.
   *
   * @param fault why a server cannot
   */
  void check(Function<String, Optional<String>> fault, long nowNanos) {
    for (String server : List.copyOf(open)) {
      Optional<String> why = fault.apply(server);
      if (why.isPresent()) {
        skip(server, why.get());
      } else if (!reports.containsKey(server)
          && nowNanos - beganNanos > PREPARE_TIMEOUT.toNanos()) {
        skip(server, "did not respond");
      }
    }
    started |= reports.keySet().containsAll(open);
  }

  /** Takes a server's reports, and returns its task if it has no result yet. */
  Optional<DigestTask> exchange(String server, List<DigestReport> reported) {
    for (DigestReport report : reported) {
      if (report.getId() == id && open.contains(server)) {
        reports.put(server, report);
        if (report.getResultCase() != DigestReport.ResultCase.RESULT_NOT_SET) {
          open.remove(server);
        }
      }
    }
    if (!open.contains(server)) {
      return Optional.empty();
    }
    started |= reports.keySet().containsAll(open);
    boolean appended = reports.values().stream().anyMatch(report -> report.getPosition() != 0);
    return Optional.of(
        DigestTask.newBuilder()
            .setId(id)
            .setShard(shard.getShard())
            .setStarted(started)
            // If this server fails, the next one appends. Replicas use the first such record.
            .setAppend(started && !appended && server.equals(open.iterator().next()))
            .build());
  }

  /** The result, once every replica has one. */
  Optional<ShardVerdict> verdict() {
    return open.isEmpty() ? Optional.of(ShardVerdict.of(shard, reports)) : Optional.empty();
  }
}
