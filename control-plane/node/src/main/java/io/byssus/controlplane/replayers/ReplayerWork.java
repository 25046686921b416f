package io.byssus.controlplane.replayers;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Lineage;
import io.byssus.controlplane.leader.LeaderTask;
import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.leader.Leadership;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.GenerationPlanner;
import io.byssus.controlplane.state.GenerationReports;
import io.byssus.controlplane.state.HiddenResults;
import io.byssus.controlplane.state.OperationPlanner;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.definitions.v1.Freshness;
import io.byssus.proto.definitions.v1.GenerationProblem;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.proto.internal.v1.HeartbeatRequest;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.OperationReport;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationProgress;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Advances generations and operations by what replayers and servers report in heartbeats. */
public final class ReplayerWork implements LeaderTask {
  /** The revision that a replayer reports until it has listed the definitions. */
  static final long NOT_LISTED = -1;

  private final LeaderTerm term;
  private final Predicate<ControlPlaneState> mayBeClone;
  private final GenerationPlanner generations;
  private final StopDetector stops = new StopDetector();
  private final ProblemDetector problems = new ProblemDetector();
  private final FreshnessBoard freshness;
  private final AlertMonitor alerts;
  private final ReplayerPlacement placement;

  /**
   * Creates the task.
   *
   * @param keep how long a generation that no longer serves is kept
   * @param mayBeClone whether new replayers must wait, because the cluster may be about to be
   *     fenced
   */
  public ReplayerWork(
      LeaderTerm term,
      Duration keep,
      Predicate<ControlPlaneState> mayBeClone,
      MeterRegistry registry) {
    this.freshness = new FreshnessBoard(registry, term::millis);
    this.alerts = new AlertMonitor(registry, freshness::stalenessMs);
    this.term = term;
    this.placement = new ReplayerPlacement(term);
    this.mayBeClone = mayBeClone;
    this.generations = new GenerationPlanner(keep);
  }

  /** Registers the gauges of the current term's task. */
  public static void register(Leadership leadership, MeterRegistry registry) {
    for (StopReason.Cause cause : StopReason.Cause.values()) {
      leadership.gauge(
          registry,
          "byssus.control.definitions.stopped",
          "Definitions that are not running on any replayer, by cause (replayer, kafka_connect,"
              + " partitions or error); NaN unless this member is the leader",
          (term, state) ->
              term.task(ReplayerWork.class).stopped().values().stream()
                  .filter(reason -> reason.cause() == cause)
                  .count(),
          "cause",
          cause.name().toLowerCase(Locale.ROOT));
    }
  }

  /** The serving generations that no replayer runs, by number, as of the last {@link #plan}. */
  Map<Integer, StopReason> stopped() {
    return stops.stopped();
  }

  /** A generation's lasting problems, as of the last {@link #plan}. */
  List<GenerationProblem> problems(int generation) {
    return Stream.of(
            problems.problems(generation).stream(),
            alerts.problem(generation).stream(),
            freshness.problem(generation).stream())
        .flatMap(Function.identity())
        .toList();
  }

  /** A generation's freshness; empty if no replayer has reported it in this term. */
  Optional<Freshness> freshness(int generation) {
    return freshness.of(generation);
  }

  /** Whether every replayer has reported, and none of them may run a generation. */
  boolean hasNoEligibleReplayer(
      ControlPlaneState state, int generation, GenerationReports reports) {
    return reports.isComplete()
        && reports.all(generation).isEmpty()
        && placement.eligible(generation).isEmpty()
        && state.image().nodes().stream()
            .anyMatch(node -> node.getRole() == NodeRole.REPLAYER && node.getUp());
  }

  @Override
  public void close() {
    alerts.close();
    freshness.close();
  }

  @Override
  public void heartbeat(Heartbeat beat) {
    beat.response().addAllOperations(beat.state().operations().runningOn(beat.node().getNodeId()));
    if (beat.node().getRole() == NodeRole.REPLAYER) {
      // A replayer lists the definitions only if the revision differs from its own.
      boolean waits =
          beat.request().getDefinitionsRevision() == NOT_LISTED && mayBeClone.test(beat.state());
      beat.response()
          .setDefinitionsRevision(waits ? NOT_LISTED : beat.state().definitions().revision());
      placement.heartbeat(beat, () -> generations(term.state()));
      freshness.exchange(beat.request().getGenerationsList(), beat.response());
    } else if (beat.node().getRole() == NodeRole.SERVER) {
      freshness.addNamespaces(beat.response());
    }
  }

  /** What can be moved on: commands without their times. */
  public List<ControlCommand> plan(ControlPlaneState state, long nowMs) {
    GenerationReports reports = generations(state);
    placement.update(state, reports);
    stops.update(
        state.definitions().all(), reports, Lineage.of(state.image()).fenced(), term.nanos());
    problems.update(state.definitions().all(), reports, term.nanos());
    freshness.update(state.definitions().all(), state.image(), reports);
    alerts.update(state.definitions().all(), reports, term.nanos());
    List<ControlCommand> plan = new ArrayList<>(generations.plan(state, nowMs, reports));
    plan.addAll(HiddenResults.plan(state, freshness.namespaces(), nowMs));
    plan.addAll(
        OperationPlanner.plan(
            state,
            nowMs,
            operations(state.image()),
            placement::eligible,
            server -> room(state.image(), server)));
    return plan;
  }

  private long room(ClusterImage image, String server) {
    return term.reports().writableBytes(image.node(server).orElseThrow()).orElse(0);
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
