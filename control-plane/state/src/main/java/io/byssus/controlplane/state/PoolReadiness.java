package io.byssus.controlplane.state;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Pools;
import io.byssus.controlplane.placement.NodeReports;
import io.byssus.controlplane.placement.PoolViews;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.proto.internal.v1.ShardAssignment;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Judges by the servers' reports whether a pool can serve. Pure. */
public final class PoolReadiness {
  /** A busy replica is briefly more than a second behind, which must not refuse a cut-over. */
  private static final long MAX_AGE_MILLIS = 5_000;

  private final ClusterImage image;
  private final NodeReports reports;
  private final Map<Integer, String> rebuilding;

  /** The readiness at one moment. */
  public PoolReadiness(ControlPlaneState state, NodeReports reports) {
    this.image = state.image();
    this.reports = reports;
    this.rebuilding = ComparisonRules.rebuilding(state);
  }

  /** Why a replica does not follow the log with all its data, as a predicate of its server. */
  public Optional<String> fault(int shard, String server) {
    if (image.node(server).filter(Node::getUp).isEmpty()) {
      return Optional.of("is down");
    }
    ReplicaReport report = report(shard, server).orElse(null);
    if (report == null || report.getState() == ReplicaState.OPENING) {
      return Optional.of("has not opened its replica yet");
    }
    if (report.getState() == ReplicaState.HALTED) {
      return Optional.of("has a halted replica ('byssus admin shards' shows why)");
    }
    return report.getBuilding() ? Optional.of("is still building its replica") : Optional.empty();
  }

  /** Whether a replica is complete, durable and near the log's end. */
  public boolean isCurrent(int shard, String server) {
    return fault(shard, server).isEmpty()
        && report(shard, server)
            .filter(report -> report.getAgeMs() <= MAX_AGE_MILLIS && !report.getFlushPending())
            .isPresent();
  }

  /** Whether a replica is current, and no rebuild is about to remove its data. */
  public boolean isReady(int shard, String server) {
    return isCurrent(shard, server) && !server.equals(rebuilding.get(shard));
  }

  private Optional<ReplicaReport> report(int shard, String server) {
    return image.node(server).flatMap(node -> reports.replica(node, shard));
  }

  /** The number of shards that have as many ready replicas in a pool as are wanted. */
  public int readyShards(String pool) {
    return (int)
        PoolViews.of(image, pool).shards().stream()
            .filter(shard -> ready(shard, shard.getReplicasList()) >= image.replicasWanted())
            .count();
  }

  private long ready(ShardAssignment shard, List<String> servers) {
    return servers.stream().filter(server -> isReady(shard.getShard(), server)).count();
  }

  /** Whether a server's snapshots may be wrong, and another server can upload a replacement. */
  public boolean withholds(int number, String server) {
    ShardAssignment shard = image.shard(number).orElse(ShardAssignment.getDefaultInstance());
    return !ComparisonRules.isTrusted(shard, server, rebuilding)
        && shard.getReplicasList().stream()
            .filter(other -> ComparisonRules.isTrusted(shard, other, rebuilding))
            .anyMatch(other -> fault(number, other).isEmpty());
  }

  /** The shards whose replicas differ without a majority, so that a standby one may be correct. */
  public List<Integer> disputed() {
    return image.shards().stream()
        .filter(shard -> !shard.getMismatch().getIdentified())
        .filter(
            shard ->
                !Collections.disjoint(shard.getMismatch().getServersList(), shard.getStandbyList()))
        .map(ShardAssignment::getShard)
        .toList();
  }

  /** By shard, why the standby pool must not serve. */
  public Map<Integer, String> againstCutOver(boolean force) {
    Map<Integer, String> obstacles = new TreeMap<>();
    for (ShardAssignment shard : image.shards()) {
      (force ? withoutReplica(shard) : notReady(shard))
          .ifPresent(why -> obstacles.put(shard.getShard(), why));
    }
    return obstacles;
  }

  private Optional<String> withoutReplica(ShardAssignment shard) {
    return shard.getStandbyList().stream()
            .filter(server -> ComparisonRules.isTrusted(shard, server, rebuilding))
            .anyMatch(server -> fault(shard.getShard(), server).isEmpty())
        ? Optional.empty()
        : Optional.of("no usable replica follows the log");
  }

  private Optional<String> notReady(ShardAssignment shard) {
    int number = shard.getShard();
    if (ready(shard, shard.getStandbyList()) < image.replicasWanted()) {
      return shard.getStandbyList().stream()
          .filter(server -> !isReady(number, server))
          .map(server -> server + " " + fault(number, server).orElse(delay(number, server)))
          .findFirst()
          .or(() -> Optional.of("fewer than " + image.replicasWanted() + " replicas are assigned"));
    }
    return shard.getStandbyList().stream()
        .filter(shard.getMismatch().getServersList()::contains)
        .map(server -> "the replica on " + server + " differs from others")
        .findFirst();
  }

  private String delay(int shard, String server) {
    return server.equals(rebuilding.get(shard)) ? "is rebuilding its replica" : "is behind the log";
  }

  /**
   * The shards that have no ready replica in the serving pool, so that they may need the standby.
   */
  public List<Integer> againstRetiring() {
    return image.shards().stream()
        .filter(
            shard ->
                shard.getReplicasList().stream()
                    .noneMatch(id -> isReady(shard.getShard(), id) && !Pools.isOutvoted(shard, id)))
        .map(ShardAssignment::getShard)
        .toList();
  }
}
