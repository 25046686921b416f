package io.byssus.controlplane.shards;

import io.byssus.clustermap.ClusterImage;
import io.byssus.controlplane.leader.LeaseTable;
import io.byssus.controlplane.placement.NodeReports;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.HeartbeatRequest;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.PlannedShard;
import io.byssus.proto.internal.v1.ReplicaReport;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** The leases of production, and its placement of shards by what they report. */
public final class LeaseSeat {
  private final Duration lease;
  private final Function<LeaseTable, ShardPlacement> placements;
  private LeaseTable leases;
  private ShardPlacement placement;

  /** No leases yet. */
  public LeaseSeat(
      Duration lease, Duration replaceAfter, Duration balanceAfter, LongSupplier nanos) {
    this.lease = lease;
    placements = table -> new ShardPlacement(table, replaceAfter, balanceAfter, nanos);
    newTerm(nanos.getAsLong());
  }

  /** See {@link ShardPlacement#plan}. */
  public List<PlannedShard> plan(ControlPlaneState state, long nowMs) {
    return placement.plan(state, nowMs);
  }

  /** See {@link ShardPlacement#endedOperations}. */
  public List<ControlCommand> endedOperations(ControlPlaneState state) {
    return placement.endedOperations(state);
  }

  /** Starts with the empty state of a newly elected leader. */
  public void newTerm(long nowNanos) {
    leases = new LeaseTable(lease, nowNanos);
    placement = placements.apply(leases);
  }

  /** See {@link LeaseTable#grant(String, String, long)}. */
  public void grant(String nodeId, String instanceId, long nowNanos) {
    leases.grant(nodeId, instanceId, nowNanos);
  }

  /** See {@link LeaseTable#grant(HeartbeatRequest, long)}. */
  public void grant(
      String nodeId,
      String instanceId,
      long nowNanos,
      long mapRevision,
      List<ReplicaReport> replicas) {
    leases.grant(
        HeartbeatRequest.newBuilder()
            .setNodeId(nodeId)
            .setInstanceId(instanceId)
            .setMapRevision(mapRevision)
            .addAllReplicas(replicas)
            .build(),
        nowNanos);
  }

  /** See {@link LeaseTable#reports}. */
  public NodeReports reports(long nowNanos) {
    return leases.reports(nowNanos);
  }

  /** See {@link LeaseTable#expired}. */
  public List<Node> expired(ClusterImage image, long nowNanos) {
    return leases.expired(image, nowNanos);
  }
}
