package io.byssus.controlplane.state;

import io.byssus.clustermap.Pools;
import io.byssus.controlplane.placement.NodeReports;
import io.byssus.model.Position;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.proto.internal.v1.ShardAssignment;
import io.byssus.proto.internal.v1.ShardCatalog;
import io.byssus.proto.internal.v1.ShardSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Chooses the snapshots that may become a shard's floor, by their age and by what replicas and
 * operations still need. Pure. The caller checks that the snapshot is complete in the store and
 * that the log holds its last record. See {@code ops/decisions/0046-snapshots-and-trimming.md}.
 */
public final class FloorPlanner {
  private final ControlPlaneState state;
  private final NodeReports reports;
  private final Predicate<String> lost;
  private final long oldestKeptMs;
  private final int incarnation;

  /**
   * The plan for one shard.
   *
   * @param candidates the snapshots that may become the floor, newest first
   * @param hold what prevents the floor from rising further, if a snapshot is old enough
   */
  public record Plan(List<ShardSnapshot> candidates, Optional<Hold> hold) {}

  /**
   * Something that holds a floor.
   *
   * @param reason its cause and the next step, without the shard's number
   * @param millis how long ago the floor would have risen without it
   */
  public record Hold(String reason, long millis) {}

  /**
   * A planner for one moment.
   *
   * @param lost whether a server has been down for so long that its replicas hold nothing
   * @param oldestKeptMs the time of the oldest record that the log must keep
   */
  public FloorPlanner(
      ControlPlaneState state, NodeReports reports, Predicate<String> lost, long oldestKeptMs) {
    this.state = state;
    this.reports = reports;
    this.lost = lost;
    this.oldestKeptMs = oldestKeptMs;
    this.incarnation = LogSwitch.incarnation(RequestChecks.initialised(state.image()));
  }

  /** Plans one shard. */
  public Plan plan(ShardAssignment shard) {
    ShardCatalog known = state.catalog().shard(shard.getShard());
    List<ShardSnapshot> candidates = new ArrayList<>();
    Optional<Hold> hold = Optional.empty();
    for (ShardSnapshot snapshot : known.getSnapshotsList()) {
      // A snapshot at the floor's offset trims nothing, but lets earlier snapshots go.
      long minOffset = known.getFloor() + (snapshot == known.getSnapshots(0) ? 1 : 0);
      if (snapshot.getIncarnation() != incarnation
          || state.catalog().predatesRecovery(snapshot.getSequence())
          || snapshot.getNextOffset() < minOffset
          || snapshot.getRecordedMs() > oldestKeptMs) {
        continue;
      }
      Optional<String> reason = holder(shard, snapshot);
      if (reason.isEmpty()) {
        candidates.add(0, snapshot);
        hold = Optional.empty();
      } else if (hold.isEmpty()) {
        hold = Optional.of(new Hold(reason.get(), oldestKeptMs - snapshot.getRecordedMs()));
      }
    }
    return new Plan(candidates, hold);
  }

  private Optional<String> holder(ShardAssignment shard, ShardSnapshot snapshot) {
    if (snapshot.getClockMs() > oldestKeptMs) {
      return Optional.of(
          "the shard clock is ahead of the control plane's clock; check the clocks of the brokers"
              + " and the control plane");
    }
    return StoreOperations.holding(state, snapshot)
        .map(
            operation ->
                "operation %d (%s) is running; wait for it, or run 'byssus operations cancel %1$d'"
                    .formatted(operation.getId(), operation.getKind()))
        .or(
            () ->
                Pools.holders(shard).stream()
                    .filter(lost.negate())
                    .flatMap(server -> replicaHolding(shard, server, snapshot).stream())
                    .findFirst());
  }

  private Optional<String> replicaHolding(
      ShardAssignment shard, String server, ShardSnapshot snapshot) {
    Optional<ReplicaReport> report =
        state
            .image()
            .node(server)
            .flatMap(node -> reports.replica(node, shard.getShard()))
            .filter(replica -> replica.getEpoch() == shard.getEpoch());
    if (report.isEmpty()) {
      return Optional.of(
          "server %s has not reported its replica; start the server if it is down"
              .formatted(server));
    }
    ReplicaReport replica = report.get();
    if (replica.getInstallingSnapshot() != 0) {
      return replica.getInstallingSnapshot() >= snapshot.getSequence()
          ? Optional.empty()
          : Optional.of("server %s is downloading an earlier snapshot".formatted(server));
    }
    if (nextOffset(replica, incarnation) >= snapshot.getNextOffset()) {
      return Optional.empty();
    }
    return Optional.of(
        replica.getState() == ReplicaState.HALTED
            ? "the replica on server %s has halted; 'byssus admin shards' shows why"
                .formatted(server)
            : "the replica on server %s is still catching up".formatted(server));
  }

  /** The offset that a replica applies next in a log; 0 if it has applied nothing of that log. */
  public static long nextOffset(ReplicaReport replica, int incarnation) {
    long position = replica.getAppliedPosition();
    return Position.incarnation(position) == incarnation ? Position.of(position).offset() + 1 : 0;
  }
}
