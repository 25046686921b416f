package io.byssus.controlplane.replayers;

import io.byssus.clustermap.ClusterImage;
import io.byssus.controlplane.leader.LeaderTask;
import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.GenerationPlanner;
import io.byssus.controlplane.state.GenerationReports;
import io.byssus.controlplane.state.OperationPlanner;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.proto.internal.v1.HeartbeatRequest;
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
  public void heartbeat(Heartbeat beat) {
    beat.response().addAllOperations(beat.state().operations().runningOn(beat.node().getNodeId()));
    if (beat.node().getRole() == NodeRole.REPLAYER) {
      beat.response().setDefinitionsRevision(beat.state().definitions().revision());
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
    for (Node node : state.image().nodes()) {
      if (node.getRole() == NodeRole.REPLAYER && node.getUp()) {
        Optional<HeartbeatRequest> last = term.leases().heartbeat(node, term.nanos());
        complete &= last.filter(report -> report.getDefinitionsRevision() == revision).isPresent();
        last.ifPresent(report -> byNode.put(node.getNodeId(), report.getGenerationsList()));
      }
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
          .heartbeat(node, term.nanos())
          .filter(report -> node.getUp())
          .ifPresent(report -> byNode.put(node.getNodeId(), report.getOperationsList()));
    }
    return byNode;
  }
}
