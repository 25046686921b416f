package io.byssus.controlplane.replayers;

import io.byssus.controlplane.leader.LeaderTask.Heartbeat;
import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.placement.ReplayerPlanner;
import io.byssus.controlplane.placement.ReplayerPlanner.Activity;
import io.byssus.controlplane.placement.ReplayerPlanner.Replayer;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.GenerationReports;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.StoredDefinition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Connects the {@link ReplayerPlanner} of one leader term to the heartbeats. Thread-safe. */
final class ReplayerPlacement {
  private final LeaderTerm term;
  private final ReplayerPlanner planner = new ReplayerPlanner();

  ReplayerPlacement(LeaderTerm term) {
    this.term = term;
  }

  /** Answers a replayer. A new generation is placed at once, because a user may be waiting. */
  synchronized void heartbeat(Heartbeat beat, Supplier<GenerationReports> reports) {
    if (beat.request().getDefinitionsRevision() == ReplayerWork.NOT_LISTED) {
      return;
    }
    List<Integer> eligible = beat.request().getEligibleGenerationsList();
    String nodeId = beat.node().getNodeId();
    if (planner.isPending(eligible)
        || !planner.hasOffer(nodeId, beat.node().getInstanceId(), eligible)) {
      update(term.state(), reports.get());
    }
    planner.placement(nodeId, beat.node().getInstanceId()).ifPresent(beat.response()::setPlacement);
    beat.response().setPlacementPending(planner.isPending(eligible));
  }

  synchronized void update(ControlPlaneState state, GenerationReports reports) {
    Map<Integer, Activity> generations = new HashMap<>();
    for (StoredDefinition definition : state.definitions().all()) {
      for (Generation generation : definition.getGenerationsList()) {
        generations.put(
            generation.getNumber(),
            activity(definition, generation, reports.all(generation.getNumber())));
      }
    }
    List<Replayer> replayers = new ArrayList<>();
    int up = 0;
    for (Node node : state.image().nodes()) {
      if (node.getRole() == NodeRole.REPLAYER && node.getUp()) {
        up++;
        term.leases()
            .heartbeat(node, term.nanos())
            .filter(beat -> beat.getDefinitionsRevision() != ReplayerWork.NOT_LISTED)
            .map(
                beat ->
                    new Replayer(
                        node.getNodeId(),
                        node.getInstanceId(),
                        Set.copyOf(beat.getEligibleGenerationsList()),
                        beat.getPlacement()))
            .ifPresent(replayers::add);
      }
    }
    planner.update(generations, replayers, up, reports.isComplete(), term.nanos());
  }

  private static Activity activity(
      StoredDefinition definition, Generation generation, List<GenerationReport> reports) {
    if (generation.getState() == GenerationState.REMOVING) {
      return Activity.REMOVING;
    }
    if (generation.getFrozen()
        || definition.hasPause()
        || (!reports.isEmpty() && reports.stream().allMatch(GenerationReport::getAsleep))) {
      return Activity.INACTIVE;
    }
    List<PartStatus> parts = reports.stream().flatMap(one -> one.getPartsList().stream()).toList();
    if (reports.isEmpty() || !parts.stream().allMatch(PartStatus::getRunning)) {
      return Activity.STARTING_OR_FAILING;
    }
    if (ProblemDetector.lag(parts).isPresent()) {
      return reports.stream().allMatch(ReplayerPlacement::hasWork)
          ? Activity.SATURATED
          : Activity.LAGGING;
    }
    return generation.getState() == GenerationState.BUILDING
        ? Activity.STARTING_OR_FAILING
        : Activity.KEEPING_UP;
  }

  private static boolean hasWork(GenerationReport report) {
    return report.getPartsList().stream().anyMatch(part -> part.getRecordsPerSecond() > 0);
  }

  /** The replayers that may host a generation. None if its kind is not placed by the leader. */
  synchronized Set<String> eligible(int generation) {
    return planner.eligible(generation).collect(Collectors.toSet());
  }
}
