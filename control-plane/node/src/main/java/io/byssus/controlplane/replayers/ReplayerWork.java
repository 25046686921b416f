package io.byssus.controlplane.replayers;

import io.byssus.clustermap.ClusterImage;
import io.byssus.controlplane.leader.LeaderTask;
import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.leader.ReplayerReport;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.GenerationPlanner;
import io.byssus.controlplane.state.GenerationReports;
import io.byssus.controlplane.state.OperationPlanner;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.proto.internal.v1.HeartbeatRequest;
import io.byssus.proto.internal.v1.HeartbeatResponse;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.OperationReport;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationProgress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Advances generations and operations by what replayers and servers report in heartbeats. */
public final class ReplayerWork implements LeaderTask {
  private final LeaderTerm term;
  private final GenerationPlanner generations;

  /** Creates the task, which keeps a generation that no longer serves for {@code keep}. */
  public ReplayerWork(LeaderTerm term, Duration keep) {
    this.term = term;
    this.generations = new GenerationPlanner(keep);
  }

  @Override
  public void heartbeat(
      ControlPlaneState state,
      Node node,
      HeartbeatRequest request,
      HeartbeatResponse.Builder response) {
    response.addAllOperations(state.operations().runningOn(node.getNodeId()));
    if (node.getRole() == NodeRole.REPLAYER) {
      response.setDefinitionsRevision(state.definitions().revision());
    }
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

  @Override
  public Optional<OperationProgress> progress(ControlPlaneState state, Operation operation) {
    return OperationPlanner.report(operation, operations(state.image()))
        .map(OperationReport::getProgress);
  }

  /** What the replayers and servers that are up last reported of operations. */
  private Map<String, List<OperationReport>> operations(ClusterImage image) {
    Map<String, List<OperationReport>> byNode = new HashMap<>();
    for (Node node : image.nodes()) {
      term.leases()
          .work(node, term.nanos())
          .filter(report -> node.getUp())
          .ifPresent(report -> byNode.put(node.getNodeId(), report.operations()));
    }
    return byNode;
  }

  private Map<String, Optional<ReplayerReport>> replayers(ClusterImage image) {
    Map<String, Optional<ReplayerReport>> replayers = new HashMap<>();
    for (Node node : image.nodes()) {
      if (node.getRole() == NodeRole.REPLAYER && node.getUp()) {
        replayers.put(node.getNodeId(), term.leases().work(node, term.nanos()));
      }
    }
    return replayers;
  }
}
