package io.byssus.controlplane.backups;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Pools;
import io.byssus.controlplane.placement.NodeReports;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.FloorPlanner;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.EndOperationCommand;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.proto.internal.v1.ShardAssignment;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationProgress;
import io.byssus.proto.operations.v1.OperationState;
import io.byssus.snapshots.Progress;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * This member in its role as the leader.
 *
 * @param leading the replicated state; empty unless this member leads
 * @param required the replicated state; throws NOT_LEADER unless this member leads
 * @param commit has a command committed, and returns the state after it or throws its rejection
 * @param reports what the nodes last reported
 * @param commonFormat the highest cluster format that every process supports
 * @param lost whether this leader has seen a server down for so long that nothing waits for it
 */
public record Leader(
    Supplier<Optional<ControlPlaneState>> leading,
    Supplier<ControlPlaneState> required,
    Function<ControlCommand, ControlPlaneState> commit,
    Supplier<NodeReports> reports,
    IntSupplier commonFormat,
    Predicate<Node> lost,
    Clock clock,
    LongSupplier nanos) {

  /** Has a command committed, and returns the state after it. */
  public ControlPlaneState submit(ControlCommand.Builder command) {
    return commit.apply(command.setNowMs(clock.millis()).build());
  }

  /** Ends an operation with a result, or with an error if it did not succeed. */
  public void end(Operation operation, boolean succeeded, String text, OperationProgress progress) {
    EndOperationCommand.Builder end =
        EndOperationCommand.newBuilder().setId(operation.getId()).setProgress(progress);
    submit(
        ControlCommand.newBuilder()
            .setEndOperation(
                succeeded
                    ? end.setState(OperationState.SUCCEEDED).setResult(text)
                    : end.setState(OperationState.FAILED).setError(text)));
  }

  /** Registers a gauge that is NaN unless this member is the leader. */
  public void gauge(
      MeterRegistry registry,
      String name,
      String description,
      ToDoubleFunction<ControlPlaneState> value) {
    Gauge.builder(name, () -> leading.get().map(value::applyAsDouble).orElse(Double.NaN))
        .description(description)
        .register(registry);
  }

  /** Aborts a transfer when its operation has ended, or this member no longer leads. */
  Progress whileRunning(Operation operation) {
    return bytes -> {
      Optional<Operation> now = leading.get().flatMap(s -> s.operations().get(operation.getId()));
      if (Thread.currentThread().isInterrupted()
          || now.filter(each -> each.getState() == OperationState.RUNNING).isEmpty()) {
        throw new ByssusException(
            ErrorCode.NOT_LEADER, "operation " + operation.getId() + " no longer runs here");
      }
    };
  }

  /** Whether a server has been down for so long that nothing waits for it. */
  boolean isLost(ClusterImage image, String server) {
    return image.node(server).map(lost::test).orElse(true);
  }

  /** The reports of a shard's replicas under its current assignment, by server in listed order. */
  Map<String, ReplicaReport> replicas(ClusterImage image, ShardAssignment shard) {
    Map<String, ReplicaReport> current = lastReports(image, shard);
    current.values().removeIf(report -> report.getEpoch() != shard.getEpoch());
    return current;
  }

  /**
   * As {@link #replicas}, including reports from before the assignment last changed. Standby
   * replicas follow the serving ones, and outvoted replicas come last.
   */
  Map<String, ReplicaReport> lastReports(ClusterImage image, ShardAssignment shard) {
    NodeReports all = reports.get();
    Map<String, ReplicaReport> found = new LinkedHashMap<>();
    List<String> servers = new ArrayList<>(Pools.holders(shard));
    servers.sort(Comparator.comparing(server -> Pools.isOutvoted(shard, server)));
    for (String server : servers) {
      image
          .node(server)
          .flatMap(node -> all.replica(node, shard.getShard()))
          .ifPresent(report -> found.put(server, report));
    }
    return found;
  }

  /** Counts the shards with a replica that has reached the end of the current log. */
  OperationProgress replicasReady(ClusterImage image) {
    OperationProgress.Builder progress =
        OperationProgress.newBuilder()
            .setUnit("shards")
            .setTotal(image.cluster().orElseThrow().getShardCount())
            .setStep("waiting for replicas to follow the new log");
    for (ShardAssignment shard : image.shards()) {
      Map<String, ReplicaReport> serving = replicas(image, shard);
      serving.keySet().retainAll(shard.getReplicasList());
      Collection<ReplicaReport> replicas = serving.values();
      if (replicas.stream()
          .filter(report -> FloorPlanner.nextOffset(report, shard.getIncarnation()) > 0)
          .anyMatch(report -> report.getState() == ReplicaState.CAUGHT_UP)) {
        progress.setDone(progress.getDone() + 1);
      } else {
        replicas.stream()
            .filter(report -> report.getState() == ReplicaState.HALTED)
            .forEach(
                report ->
                    progress.setStep(
                        "waiting for shard %d, whose replica has halted: %s"
                            .formatted(shard.getShard(), report.getHaltReason())));
      }
    }
    return progress.build();
  }
}
