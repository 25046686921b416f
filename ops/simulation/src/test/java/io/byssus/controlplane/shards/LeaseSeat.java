package io.byssus.controlplane.shards;

import io.byssus.clustermap.ClusterImage;
import io.byssus.controlplane.leader.LeaseTable;
import io.byssus.controlplane.placement.NodeReports;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.proto.internal.v1.EndOperationCommand;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.PlannedShard;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.proto.operations.v1.Operation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/** The leases of production, and its placement of shards by what they report. */
public final class LeaseSeat {
  private final LeaseTable leases;
  private final ShardPlacement placement;

  /** No leases yet. */
  public LeaseSeat(
      Duration lease, Duration replaceAfter, Duration balanceAfter, LongSupplier nanos) {
    leases = new LeaseTable(lease, nanos.getAsLong());
    placement = new ShardPlacement(leases, replaceAfter, balanceAfter, nanos);
  }

  /** See {@link ShardPlacement#plan}. */
  public List<PlannedShard> plan(ControlPlaneState state, long nowMs) {
    return placement.plan(state, nowMs);
  }

  /** See {@link ShardPlacement#end}. */
  public Optional<EndOperationCommand> end(ClusterImage image, Operation operation) {
    return placement.end(image, operation);
  }

  /** See {@link LeaseTable#begin}. */
  public void begin(long nowNanos) {
    leases.begin(nowNanos);
    placement.begin();
  }

  /** See {@link LeaseTable#grant(String, String, long)}. */
  public void grant(String nodeId, String instanceId, long nowNanos) {
    leases.grant(nodeId, instanceId, nowNanos);
  }

  /** See {@link LeaseTable#grant(String, String, long, long, List)}. */
  public void grant(
      String nodeId,
      String instanceId,
      long nowNanos,
      long mapRevision,
      List<ReplicaReport> replicas) {
    leases.grant(nodeId, instanceId, nowNanos, mapRevision, replicas);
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
