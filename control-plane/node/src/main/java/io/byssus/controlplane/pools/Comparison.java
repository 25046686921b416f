package io.byssus.controlplane.pools;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Pools;
import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.leader.ShardProblems;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.PoolReadiness;
import io.byssus.controlplane.state.ShardVerdict;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.HeartbeatRequest;
import io.byssus.proto.internal.v1.HeartbeatResponse;
import io.byssus.proto.internal.v1.PoolCommand;
import io.byssus.proto.internal.v1.ShardAssignment;
import io.byssus.proto.internal.v1.ShardMismatches;
import io.byssus.proto.operations.v1.OperationProgress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compares the replicas of some shards, a few shards per server at a time. Thread-safe. */
final class Comparison {
  private static final Logger log = LoggerFactory.getLogger(Comparison.class);

  /** Each of these shards keeps a RocksDB snapshot open until its digest is computed. */
  private static final int MAX_SHARDS_PER_SERVER = 32;

  private static final int MAX_LINES = 20;

  private final Set<Integer> waiting;
  private final int total;
  private final List<ShardComparison> running = new ArrayList<>();
  private final Map<Integer, ShardVerdict> verdicts = new TreeMap<>();
  private final Map<Integer, ShardVerdict> unrecorded = new TreeMap<>();

  Comparison(Collection<Integer> shards) {
    this.waiting = new TreeSet<>(shards);
    this.total = waiting.size();
  }

  /**
   * Finishes and begins shards, and records their results.
   *
   * @return whether all shards have a result
   */
  boolean turn(LeaderTerm term, ControlPlaneState state, PoolReadiness readiness) {
    ShardMismatches updates = advance(state.image(), readiness, term.nanos());
    // Without the lock, for which heartbeats would wait.
    if (updates.getShardsCount() > 0) {
      term.submit(
          ControlCommand.newBuilder().setPool(PoolCommand.newBuilder().setMismatches(updates)));
    }
    synchronized (this) {
      unrecorded.clear();
      return verdicts.size() == total;
    }
  }

  private synchronized ShardMismatches advance(
      ClusterImage image, PoolReadiness readiness, long nowNanos) {
    begin(image, nowNanos);
    for (ShardComparison shard : List.copyOf(running)) {
      shard.check(server -> readiness.fault(shard.shard(), server), nowNanos);
      shard.verdict().ifPresent(verdict -> finish(shard, verdict));
    }
    ShardMismatches.Builder updates = ShardMismatches.newBuilder();
    unrecorded.forEach(
        (shard, verdict) ->
            image
                .shard(shard)
                .flatMap(verdict::update)
                .ifPresent(next -> updates.putShards(shard, next)));
    return updates.build();
  }

  private void begin(ClusterImage image, long nowNanos) {
    Multiset<String> busy = HashMultiset.create();
    running.forEach(shard -> busy.addAll(shard.open()));
    for (int number : List.copyOf(waiting)) {
      ShardAssignment shard = image.shard(number).orElseThrow();
      if (Pools.holders(shard).stream().allMatch(id -> busy.count(id) < MAX_SHARDS_PER_SERVER)) {
        waiting.remove(number);
        running.add(new ShardComparison(ThreadLocalRandom.current().nextLong(), shard, nowNanos));
        busy.addAll(Pools.holders(shard));
      }
    }
  }

  private void finish(ShardComparison shard, ShardVerdict verdict) {
    if (verdict.mismatch().isPresent()) {
      log.error("Replicas differ: shard={} {}", shard.shard(), verdict.difference());
    }
    running.remove(shard);
    verdicts.put(shard.shard(), verdict);
    unrecorded.put(shard.shard(), verdict);
  }

  /** Takes a server's reports, and adds its tasks to the response. */
  synchronized void exchange(HeartbeatRequest heartbeat, HeartbeatResponse.Builder response) {
    for (ShardComparison shard : running) {
      shard
          .exchange(heartbeat.getNodeId(), heartbeat.getDigestReportsList())
          .ifPresent(response::addDigestTasks);
    }
  }

  /** {@code done} counts the shards of which every replica was compared. */
  synchronized OperationProgress progress() {
    return OperationProgress.newBuilder()
        .setUnit("shards")
        .setTotal(total)
        .setDone(verdicts.values().stream().filter(ShardVerdict::isComplete).count())
        .setProblems(verdicts.values().stream().filter(each -> each.mismatch().isPresent()).count())
        .setStep(verdicts.size() == total ? "" : "comparing replicas")
        .build();
  }

  /** The result for the operator: a summary, the differences, and what was not compared. */
  synchronized String report() {
    OperationProgress progress = progress();
    List<String> differences = new ArrayList<>();
    Map<String, List<Integer>> skipped = new TreeMap<>();
    verdicts.forEach(
        (shard, verdict) -> {
          verdict
              .mismatch()
              .ifPresent(found -> differences.add("shard " + shard + ": " + verdict.difference()));
          verdict
              .skipped()
              .forEach(why -> skipped.computeIfAbsent(why, key -> new ArrayList<>()).add(shard));
        });
    long equal =
        verdicts.values().stream().filter(v -> v.isComplete() && v.mismatch().isEmpty()).count();
    List<String> lines = new ArrayList<>();
    lines.add(
        "shards: %d equal, %d different, %d not fully compared"
            .formatted(equal, progress.getProblems(), total - equal - progress.getProblems()));
    addLimited(lines, differences);
    addLimited(
        lines,
        skipped.entrySet().stream()
            .map(e -> "not compared in " + ShardProblems.names(e.getValue()) + ": " + e.getKey())
            .toList());
    if (!differences.isEmpty()) {
      lines.add("to replace a wrong replica, run 'byssus admin rebuild-replica SHARD SERVER'");
    }
    return String.join("\n", lines);
  }

  private static void addLimited(List<String> lines, List<String> more) {
    more.stream().limit(MAX_LINES).forEach(lines::add);
    if (more.size() > MAX_LINES) {
      lines.add("and " + (more.size() - MAX_LINES) + " more");
    }
  }
}
