package io.byssus.controlplane.shards;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Pools;
import io.byssus.controlplane.leader.LeaderTask;
import io.byssus.controlplane.leader.LeaseTable;
import io.byssus.controlplane.placement.GivenUpBuilds;
import io.byssus.controlplane.placement.MeasuredLoads;
import io.byssus.controlplane.placement.NodeReports;
import io.byssus.controlplane.placement.PlacementPlanner;
import io.byssus.controlplane.placement.PoolViews;
import io.byssus.controlplane.placement.Rebalancer;
import io.byssus.controlplane.state.ClusterOperations;
import io.byssus.controlplane.state.ClusterProgress;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.OperationKind;
import io.byssus.controlplane.state.PoolRules;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.KeptCopy;
import io.byssus.proto.internal.v1.PlannedShard;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationProgress;
import io.byssus.proto.operations.v1.OperationState;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The leader's planner with all that it remembers: what servers reported, what they have to do, and
 * which builds came to nothing. Thread-safe.
 */
public final class ShardPlacement implements LeaderTask {
  private final LeaseTable leases;
  private final PlacementPlanner planner;
  private final Duration replaceAfter;
  private final Duration balanceAfter;
  private final LongSupplier nanos;
  private final Map<String, GivenUpBuilds> givenUpByPool = new HashMap<>();
  private final MeasuredLoads loads = new MeasuredLoads();

  /**
   * A placement that has seen nothing yet.
   *
   * @param replaceAfter how long a server may be down before its replicas are built elsewhere
   * @param balanceAfter for how long loads are measured before replicas move by themselves
   */
  public ShardPlacement(
      LeaseTable leases, Duration replaceAfter, Duration balanceAfter, LongSupplier nanos) {
    this.leases = leases;
    this.planner = new PlacementPlanner(replaceAfter);
    this.replaceAfter = replaceAfter;
    this.balanceAfter = balanceAfter;
    this.nanos = nanos;
  }

  /** How long a node may be down before it counts as lost. */
  public Duration replaceAfter() {
    return replaceAfter;
  }

  /**
   * Whether a server has been down for so long that nothing waits for it. Only time in this term
   * counts, so a server that is still starting after an outage of the whole cluster is not lost.
   */
  public boolean isLost(ClusterImage image, String server, long nowMs) {
    return image
        .node(server)
        .map(
            node ->
                !node.getUp()
                    && nowMs - node.getSinceMs() >= replaceAfter.toMillis()
                    && leases.watched(nanos.getAsLong()).compareTo(replaceAfter) >= 0)
        .orElse(true);
  }

  /** The shards that must change now. */
  public synchronized List<PlannedShard> plan(ControlPlaneState state, long nowMs) {
    long now = nanos.getAsLong();
    ClusterImage image = state.image();
    NodeReports reports = leases.reports(now);
    loads.look(image, reports, now);
    Duration watched = leases.watched(now);
    givenUpByPool.keySet().retainAll(PoolRules.names(image));
    return PoolViews.plan(
        image,
        (pool, view) -> {
          GivenUpBuilds givenUp = givenUp(pool);
          givenUp.look(view, reports, now);
          return planner.plan(
              view,
              new PlacementPlanner.View(
                  nowMs, watched, reports, givenUp, loads, balancing(state, watched)));
        });
  }

  private GivenUpBuilds givenUp(String pool) {
    return givenUpByPool.computeIfAbsent(pool, name -> new GivenUpBuilds());
  }

  private PlacementPlanner.Balancing balancing(ControlPlaneState state, Duration watched) {
    if (!OperationKind.REBALANCE.running(state).isEmpty()) {
      return PlacementPlanner.Balancing.ASKED;
    }
    return watched.compareTo(balanceAfter) >= 0
        ? PlacementPlanner.Balancing.BY_ITSELF
        : PlacementPlanner.Balancing.OFF;
  }

  /** What a rebalance would move. */
  synchronized List<Rebalancer.Move> rebalancing(ClusterImage image, int atMost) {
    return Rebalancer.plan(
        PoolViews.serving(image),
        loads,
        givenUp(Pools.serving(image)),
        leases.reports(nanos.getAsLong()),
        atMost);
  }

  /** The commands that end the placement operations that are over, without their times. */
  public synchronized List<ControlCommand> endedOperations(ControlPlaneState state) {
    return state.operations().newestFirst().stream()
        .filter(ShardPlacement::runsHere)
        .flatMap(operation -> end(state.image(), operation).stream())
        .toList();
  }

  private static boolean runsHere(Operation operation) {
    return operation.getState() == OperationState.RUNNING
        && OperationKind.of(operation).runner() == OperationKind.Runner.PLACEMENT;
  }

  /** The command that ends a running placement operation, if it is over. */
  synchronized Optional<ControlCommand> end(ClusterImage image, Operation operation) {
    NodeReports reports = leases.reports(nanos.getAsLong());
    return ClusterOperations.end(
            image,
            reports,
            () ->
                PlacementPlanner.isBalanced(
                    PoolViews.serving(image), loads, givenUp(Pools.serving(image)), reports),
            operation)
        .map(end -> end.toBuilder().setId(operation.getId()))
        .map(end -> ControlCommand.newBuilder().setEndOperation(end).build());
  }

  @Override
  public Optional<OperationProgress> progress(ControlPlaneState state, Operation operation) {
    return Optional.of(operation)
        .filter(ShardPlacement::runsHere)
        .map(
            running ->
                ClusterProgress.of(state.image(), leases.reports(nanos.getAsLong()), running));
  }

  /** Lists the kept copies that the server may delete. */
  @Override
  public void heartbeat(Heartbeat beat) {
    String server = beat.node().getNodeId();
    List<KeptCopy> copies = beat.request().getKeptCopiesList();
    NodeReports reports = leases.reports(nanos.getAsLong());
    ClusterImage image = beat.state().image();
    ClusterImage pool = copies.isEmpty() ? image : PoolViews.around(image, server);
    copies.stream()
        .filter(copy -> PlacementPlanner.isSpare(pool, reports, server, copy))
        .forEach(copy -> beat.response().addSpareCopies(copy.getShard()));
  }
}
