package io.byssus.controlplane.pools;

import io.byssus.clustermap.Pools;
import io.byssus.clustermap.health.HaltAdvice;
import io.byssus.controlplane.backups.RebuildSources;
import io.byssus.controlplane.leader.LeaderTask;
import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.state.ComparisonRules;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.OperationKind;
import io.byssus.controlplane.state.RepairLimits;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.PoolCommand;
import io.byssus.proto.internal.v1.RepairCommand;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.proto.internal.v1.ShardAssignment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a {@code rebuild-replica} operation for each replica with a damaged file, or informs its
 * server why not. See {@code ops/decisions/0110-damaged-files.md}.
 */
public final class RepairTask implements LeaderTask {
  private static final Logger log = LoggerFactory.getLogger(RepairTask.class);
  private static final Duration PAUSE = Duration.ofMillis(500);
  private static final Duration RECHECK = Duration.ofSeconds(5);

  /** Leaves room for other operations if a disk with many replicas fails. */
  private static final int MAX_RUNNING = 32;

  private final LeaderTerm term;
  private final RebuildSources sources;

  /** By server and shard. Each heartbeat replaces its server's map. */
  private final Map<String, Map<Integer, Damage>> damaged = new ConcurrentHashMap<>();

  private static final class Damage {
    final String server;
    final long foundMs;
    volatile ReplicaReport report;
    volatile Optional<String> withheld = Optional.empty();
    long checkNanos;

    Damage(String server, long foundMs, long checkNanos) {
      this.server = server;
      this.foundMs = foundMs;
      this.checkNanos = checkNanos;
    }
  }

  public RepairTask(LeaderTerm term, RebuildSources sources) {
    this.term = term;
    this.sources = sources;
  }

  @Override
  public List<Loop> loops() {
    return List.of(new Loop("repairs", Duration.ZERO, PAUSE, this::step));
  }

  @Override
  public void heartbeat(Heartbeat beat) {
    String server = beat.node().getNodeId();
    Map<Integer, Damage> known = damaged.getOrDefault(server, Map.of());
    Map<Integer, Damage> now = new HashMap<>();
    for (ReplicaReport report : beat.request().getReplicasList()) {
      if (HaltAdvice.isDamage(report.getHaltReason())) {
        Damage damage =
            known.getOrDefault(report.getShard(), new Damage(server, term.millis(), term.nanos()));
        damage.report = report;
        damage.withheld.ifPresent(
            why -> beat.response().putWithheldRebuilds(report.getShard(), why));
        now.put(report.getShard(), damage);
      }
    }
    damaged.compute(server, (id, before) -> now.isEmpty() ? null : now);
  }

  boolean isDamaged(int shard, String server) {
    return damaged.getOrDefault(server, Map.of()).containsKey(shard);
  }

  static PoolCommand.Builder command(int shard, String server, boolean automatic) {
    return PoolCommand.newBuilder()
        .setRepair(
            RepairCommand.newBuilder().setShard(shard).setNodeId(server).setAutomatic(automatic));
  }

  private void step(ControlPlaneState state) {
    damaged.keySet().removeIf(server -> state.image().node(server).filter(Node::getUp).isEmpty());
    if (damaged.isEmpty()) {
      return;
    }
    int room = MAX_RUNNING - OperationKind.REBUILD_REPLICA.running(state).size();
    List<Map.Entry<Damage, ReplicaReport>> due = new ArrayList<>();
    for (Map<Integer, Damage> ofServer : damaged.values()) {
      for (Damage damage : ofServer.values()) {
        if (due.size() < room && isDue(state, damage)) {
          due.add(Map.entry(damage, damage.report));
        }
      }
    }
    if (due.isEmpty()) {
      return;
    }
    Map<ReplicaReport, String> gaps =
        sources.gaps(state, due.stream().map(Map.Entry::getValue).toList());
    for (Map.Entry<Damage, ReplicaReport> each : due) {
      Damage damage = each.getKey();
      int shard = each.getValue().getShard();
      withhold(damage, Optional.ofNullable(gaps.get(each.getValue())));
      // An operator's rebuild may have replaced the replica during the check.
      if (damage.withheld.isEmpty() && isDamaged(shard, damage.server)) {
        log.warn(
            "Rebuilding a damaged replica: shard={} server={} reason={}",
            shard,
            damage.server,
            each.getValue().getHaltReason());
        term.submit(ControlCommand.newBuilder().setPool(command(shard, damage.server, true)));
      }
    }
  }

  /** Whether only the check of the snapshots and the log remains. */
  private boolean isDue(ControlPlaneState state, Damage damage) {
    int number = damage.report.getShard();
    Optional<ShardAssignment> shard =
        state.image().shard(number).filter(each -> Pools.holders(each).contains(damage.server));
    if (shard.isEmpty()
        || ComparisonRules.runningRebuild(state, number, damage.server).isPresent()) {
      damage.withheld = Optional.empty();
      return false;
    }
    if (term.nanos() - damage.checkNanos < 0) {
      return false;
    }
    Optional<String> stop = RepairLimits.stop(state, shard.get(), damage.server, damage.foundMs);
    if (stop.isPresent()) {
      withhold(damage, stop);
    }
    return stop.isEmpty();
  }

  private void withhold(Damage damage, Optional<String> why) {
    if (why.isPresent()) {
      damage.checkNanos = term.nanos() + RECHECK.toNanos();
      if (!why.equals(damage.withheld)) {
        log.error(
            "A damaged replica is not rebuilt: shard={} server={} reason={}",
            damage.report.getShard(),
            damage.server,
            why.get());
      }
    }
    damage.withheld = why;
  }
}
