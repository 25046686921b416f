package io.byssus.controlplane.replayers;

import io.byssus.clustermap.ClusterImage;
import io.byssus.controlplane.leader.LeaseTable;
import io.byssus.controlplane.leader.ReplayerReport;
import io.byssus.controlplane.shards.ShardPlacement;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.GenerationPlanner;
import io.byssus.controlplane.state.GenerationReports;
import io.byssus.controlplane.state.OperationPlanner;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.OperationReport;
import io.byssus.proto.operations.v1.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/** What replayers report to the leader, and what follows from it. */
public final class ReplayerWork {
  private final LeaseTable leases;
  private final Duration keep;
  private final GenerationPlanner generations;
  private final ShardPlacement placement;
  private final LongSupplier nanos;

  /**
   * The work that is reported with the leases.
   *
   * @param keep for how long a generation that no longer serves is kept
   * @param placement does the operations that are about the cluster and no replayer's
   */
  public ReplayerWork(
      LeaseTable leases, Duration keep, ShardPlacement placement, LongSupplier nanos) {
    this.leases = leases;
    this.keep = keep;
    this.generations = new GenerationPlanner(keep);
    this.placement = placement;
    this.nanos = nanos;
  }

  /** For how long a generation that no longer serves is kept. */
  Duration keep() {
    return keep;
  }

  /** What can be moved on: commands without their times. */
  public List<ControlCommand> plan(ControlPlaneState state, long nowMs) {
    List<ControlCommand> plan = new ArrayList<>(generations.plan(state, nowMs, generations(state)));
    plan.addAll(OperationPlanner.plan(state, nowMs, operations(state.image())));
    return plan;
  }

  /** What the replayers that are up last reported of generations. */
  GenerationReports generations(ControlPlaneState state) {
    long revision = state.definitions().revision();
    Map<String, List<GenerationReport>> byNode = new HashMap<>();
    boolean complete = true;
    for (Map.Entry<String, Optional<ReplayerReport>> replayer :
        replayers(state.image()).entrySet()) {
      complete &= replayer.getValue().filter(r -> r.definitionsRevision() == revision).isPresent();
      replayer.getValue().ifPresent(report -> byNode.put(replayer.getKey(), report.generations()));
    }
    return new GenerationReports(byNode, complete);
  }

  /** An operation with how far it is. */
  Operation withProgress(ClusterImage image, Operation operation) {
    return placement.withProgress(image, OperationPlanner.withReport(operation, operations(image)));
  }

  /** What the replayers and servers that are up last reported of operations. */
  private Map<String, List<OperationReport>> operations(ClusterImage image) {
    Map<String, List<OperationReport>> byNode = new HashMap<>();
    for (Node node : image.nodes()) {
      leases
          .work(node, nanos.getAsLong())
          .filter(report -> node.getUp())
          .ifPresent(report -> byNode.put(node.getNodeId(), report.operations()));
    }
    return byNode;
  }

  private Map<String, Optional<ReplayerReport>> replayers(ClusterImage image) {
    Map<String, Optional<ReplayerReport>> replayers = new HashMap<>();
    for (Node node : image.nodes()) {
      if (node.getRole() == NodeRole.REPLAYER && node.getUp()) {
        replayers.put(node.getNodeId(), leases.work(node, nanos.getAsLong()));
      }
    }
    return replayers;
  }
}
