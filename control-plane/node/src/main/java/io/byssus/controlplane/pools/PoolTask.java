package io.byssus.controlplane.pools;

import io.byssus.clustermap.ClusterImage;
import io.byssus.controlplane.leader.LeaderTask;
import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.placement.NodeReports;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.OperationKind;
import io.byssus.controlplane.state.PoolReadiness;
import io.byssus.controlplane.state.PoolRules;
import io.byssus.proto.admin.v1.CompareReplicasRequest;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.PoolCommand;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationProgress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Schedules comparisons, and runs comparisons and rebuilds of replicas. */
public final class PoolTask implements LeaderTask {
  private static final Duration PAUSE = Duration.ofMillis(250);

  private final LeaderTerm term;
  private final ComparisonSchedule schedule;
  private final boolean hasStore;
  private final long leadingSinceNanos;
  private final Map<Long, ReplicaCheck> checks = new ConcurrentHashMap<>();

  public PoolTask(LeaderTerm term, ComparisonSchedule schedule, boolean hasStore) {
    this.term = term;
    this.schedule = schedule;
    this.hasStore = hasStore;
    this.leadingSinceNanos = term.nanos();
  }

  @Override
  public List<Loop> loops() {
    return List.of(new Loop("pools", Duration.ZERO, PAUSE, this::step));
  }

  private void step(ControlPlaneState state) {
    PoolRules.toAdopt(state.image())
        .ifPresent(pool -> submit(PoolCommand.newBuilder().setAdopt(pool)));
    List<Operation> running = new ArrayList<>(OperationKind.COMPARE.running(state));
    running.addAll(OperationKind.REBUILD_REPLICA.running(state));
    checks.keySet().retainAll(running.stream().map(Operation::getId).toList());
    NodeReports reports = term.reports();
    if (!running.isEmpty() && haveReported(state.image(), reports)) {
      PoolReadiness readiness = new PoolReadiness(state, reports);
      for (Operation operation : running) {
        checks
            .computeIfAbsent(operation.getId(), id -> check(state, operation))
            .turn(state, readiness);
      }
    }
    Duration leading = Duration.ofNanos(term.nanos() - leadingSinceNanos);
    if (schedule.isDue(state, leading, term.millis())) {
      submit(PoolCommand.newBuilder().setCompare(CompareReplicasRequest.getDefaultInstance()));
    }
  }

  /** A new leader would otherwise skip every replica, because it has no report of any. */
  static boolean haveReported(ClusterImage image, NodeReports reports) {
    return image.nodes().stream()
        .filter(node -> node.getRole() == NodeRole.SERVER && node.getUp())
        .allMatch(node -> reports.mapRevision(node).isPresent());
  }

  private ReplicaCheck check(ControlPlaneState state, Operation operation) {
    return OperationKind.of(operation) == OperationKind.COMPARE
        ? new ComparisonCheck(term, operation, state.image())
        : new RebuildCheck(term, operation, hasStore);
  }

  private void submit(PoolCommand.Builder command) {
    term.submit(ControlCommand.newBuilder().setPool(command));
  }

  @Override
  public void heartbeat(Heartbeat beat) {
    if (beat.node().getRole() == NodeRole.SERVER) {
      checks.values().forEach(check -> check.exchange(beat.request(), beat.response()));
    }
  }

  @Override
  public Optional<OperationProgress> progress(ControlPlaneState state, Operation operation) {
    return Optional.ofNullable(checks.get(operation.getId())).map(ReplicaCheck::progress);
  }
}
