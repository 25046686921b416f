package io.byssus.controlplane.pools;

import io.byssus.clustermap.ClusterImage;
import io.byssus.controlplane.backups.Leader;
import io.byssus.controlplane.placement.NodeReports;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.OperationKind;
import io.byssus.controlplane.state.PoolReadiness;
import io.byssus.controlplane.state.PoolRules;
import io.byssus.model.ByssusException;
import io.byssus.proto.admin.v1.CompareReplicasRequest;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.HeartbeatRequest;
import io.byssus.proto.internal.v1.HeartbeatResponse;
import io.byssus.proto.internal.v1.PoolCommand;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationState;
import io.byssus.runtime.ServiceLoop;
import io.grpc.BindableService;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs comparisons and rebuilds of replicas on the leader, and serves the API of pools. */
public final class PoolHost implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(PoolHost.class);
  private static final Duration PAUSE = Duration.ofMillis(250);

  private final Leader leader;
  private final boolean hasStore;
  private final ComparisonSchedule schedule;
  private final Map<Long, ReplicaCheck> checks = new ConcurrentHashMap<>();
  private final ServiceLoop loop = ServiceLoop.named("pools").interval(PAUSE).build(this::step);
  private volatile long leadingSinceNanos;

  /**
   * Creates the host without starting it.
   *
   * @param compareEvery the period of scheduled comparisons; zero: none
   */
  public PoolHost(Leader leader, Duration compareEvery, boolean hasStore, MeterRegistry registry) {
    this.leader = leader;
    this.hasStore = hasStore;
    this.schedule = new ComparisonSchedule(compareEvery);
    this.leadingSinceNanos = leader.nanos().getAsLong();
    schedule.register(leader, registry);
  }

  /** Forgets everything; call it when this member becomes the leader. */
  public void begin() {
    checks.clear();
    leadingSinceNanos = leader.nanos().getAsLong();
  }

  /** Starts the thread. */
  public void start() {
    loop.start();
  }

  private void step() {
    try {
      leader.leading().get().ifPresent(this::turn);
    } catch (ByssusException e) {
      log.debug("A step of a comparison was not completed and will be retried: {}", e.getMessage());
    }
  }

  private void turn(ControlPlaneState state) {
    PoolRules.toAdopt(state.image())
        .ifPresent(pool -> submit(PoolCommand.newBuilder().setAdopt(pool)));
    List<Operation> running = new ArrayList<>(OperationKind.COMPARE.running(state));
    running.addAll(OperationKind.REBUILD_REPLICA.running(state));
    checks.keySet().retainAll(running.stream().map(Operation::getId).toList());
    NodeReports reports = leader.reports().get();
    if (!running.isEmpty() && haveReported(state.image(), reports)) {
      PoolReadiness readiness = new PoolReadiness(state, reports);
      for (Operation operation : running) {
        checks
            .computeIfAbsent(operation.getId(), id -> check(state, operation))
            .turn(state, readiness);
      }
    }
    Duration leading = Duration.ofNanos(leader.nanos().getAsLong() - leadingSinceNanos);
    if (schedule.isDue(state, leading, leader.clock().millis())) {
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
        ? new ComparisonCheck(leader, operation, state.image())
        : new RebuildCheck(leader, operation, hasStore);
  }

  private void submit(PoolCommand.Builder command) {
    leader.submit(ControlCommand.newBuilder().setPool(command));
  }

  /** The public API. */
  public BindableService service() {
    return new PoolService(leader);
  }

  /** Takes a server's heartbeat, and adds its work to the response. */
  public void exchange(HeartbeatRequest heartbeat, HeartbeatResponse.Builder response) {
    checks.values().forEach(check -> check.exchange(heartbeat, response));
  }

  /** Returns an operation with its progress, if it runs here. */
  public Operation withProgress(Operation operation) {
    ReplicaCheck check = checks.get(operation.getId());
    return check == null || operation.getState() != OperationState.RUNNING
        ? operation
        : operation.toBuilder().setProgress(check.progress()).build();
  }

  @Override
  public void close() {
    loop.close();
  }
}
