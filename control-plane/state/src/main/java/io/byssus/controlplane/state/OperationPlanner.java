package io.byssus.controlplane.state;

import com.google.common.collect.Maps;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.AssignOperationCommand;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.EndOperationCommand;
import io.byssus.proto.internal.v1.ForgetOperationsCommand;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.OperationReport;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.ToLongFunction;

/**
 * What becomes of operations. Pure: the state, the time and what replayers last reported in,
 * commands out. Each operation is given to one replayer, or to one server if it restores a
 * namespace, and to another if that one is down.
 */
public final class OperationPlanner {
  static final Duration KEPT = Duration.ofDays(7);

  private OperationPlanner() {}

  /**
   * The commands, without their times.
   *
   * @param reports what each replayer and server that is up last reported
   * @param eligible the replayers that may run a generation
   * @param room the bytes that a server can still store
   */
  public static List<ControlCommand> plan(
      ControlPlaneState state,
      long nowMs,
      Map<String, List<OperationReport>> reports,
      IntFunction<Set<String>> eligible,
      ToLongFunction<String> room) {
    Map<String, Integer> replayers = loads(state, NodeRole.REPLAYER);
    Map<String, Integer> servers = loads(state, NodeRole.SERVER);
    List<ControlCommand> plan = new ArrayList<>();
    boolean old = false;
    for (Operation operation : state.operations().newestFirst()) {
      if (!Operations.runs(operation)) {
        old |= operation.getEndedMs() < nowMs - KEPT.toMillis();
        continue;
      }
      OperationKind.Runner runner = OperationKind.of(operation).runner();
      if (runner != OperationKind.Runner.SERVER && runner != OperationKind.Runner.REPLAYER) {
        continue;
      }
      Map<String, Integer> loads =
          runner == OperationKind.Runner.SERVER
              ? servers
              : permitted(state, operation, replayers, eligible);
      Optional<EndOperationCommand> end = end(state, operation, reports);
      if (end.isPresent()) {
        plan.add(ControlCommand.newBuilder().setEndOperation(end.get()).build());
      } else if (!loads.containsKey(operation.getNodeId()) && !loads.isEmpty()) {
        String least = choose(loads, runner == OperationKind.Runner.SERVER ? room : any -> 0);
        loads.merge(least, 1, Integer::sum);
        plan.add(
            ControlCommand.newBuilder()
                .setAssignOperation(
                    AssignOperationCommand.newBuilder().setId(operation.getId()).setNodeId(least))
                .build());
      } else if (runner == OperationKind.Runner.SERVER) {
        checkpoint(operation, reports).ifPresent(plan::add);
      }
    }
    if (old) {
      plan.add(
          ControlCommand.newBuilder()
              .setForgetOperations(
                  ForgetOperationsCommand.newBuilder().setEndedBeforeMs(nowMs - KEPT.toMillis()))
              .build());
    }
    return plan;
  }

  /** The node with the most room per operation, and of those the one with the fewest operations. */
  private static String choose(Map<String, Integer> loads, ToLongFunction<String> room) {
    return Collections.min(
        loads.keySet(),
        Comparator.comparingLong((String node) -> -room.applyAsLong(node) / (loads.get(node) + 1))
            .thenComparing(loads::get));
  }

  /** A view of the loads of those replayers that may run an operation's definition. */
  private static Map<String, Integer> permitted(
      ControlPlaneState state,
      Operation operation,
      Map<String, Integer> replayers,
      IntFunction<Set<String>> eligible) {
    return state
        .definitions()
        .get(new DefinitionKey(operation.getDefinitionKind(), operation.getDefinitionName()))
        .flatMap(Definitions::wanted)
        .map(generation -> eligible.apply(generation.getNumber()))
        .filter(nodes -> !nodes.isEmpty())
        .map(nodes -> Maps.filterKeys(replayers, nodes::contains))
        .orElse(replayers);
  }

  /** Stores the finished shards of a restore, so that its next run skips them. */
  private static Optional<ControlCommand> checkpoint(
      Operation operation, Map<String, List<OperationReport>> reports) {
    return report(operation, reports)
        .map(OperationReport::getProgress)
        .filter(progress -> progress.getDone() > operation.getProgress().getDone())
        .map(
            progress ->
                ControlCommand.newBuilder()
                    .setAssignOperation(
                        AssignOperationCommand.newBuilder()
                            .setId(operation.getId())
                            .setNodeId(operation.getNodeId())
                            .setProgress(progress.toBuilder().clearStep()))
                    .build());
  }

  /** The number of operations on each node of a role that is up. */
  private static Map<String, Integer> loads(ControlPlaneState state, NodeRole role) {
    Map<String, Integer> loads = new TreeMap<>();
    for (Node node : state.image().nodes()) {
      if (node.getRole() == role && node.getUp()) {
        loads.put(node.getNodeId(), state.operations().runningOn(node.getNodeId()).size());
      }
    }
    return loads;
  }

  private static Optional<EndOperationCommand> end(
      ControlPlaneState state, Operation operation, Map<String, List<OperationReport>> reports) {
    DefinitionKey definition =
        new DefinitionKey(operation.getDefinitionKind(), operation.getDefinitionName());
    if (!ClusterOperations.isOne(operation)
        && state.definitions().get(definition).flatMap(Definitions::wanted).isEmpty()) {
      return Optional.of(
          EndOperationCommand.newBuilder()
              .setId(operation.getId())
              .setState(OperationState.FAILED)
              .setError(definition + " was deleted while the operation was running")
              .build());
    }
    return report(operation, reports)
        .filter(
            report ->
                report.getState() == OperationState.SUCCEEDED
                    || report.getState() == OperationState.FAILED)
        .map(
            report -> {
              EndOperationCommand.Builder end =
                  EndOperationCommand.newBuilder()
                      .setId(operation.getId())
                      .setState(report.getState())
                      .setResult(report.getResult())
                      .setError(report.getError());
              if (report.hasProgress()) {
                end.setProgress(report.getProgress());
              }
              return end.build();
            });
  }

  /** What the node to which an operation is assigned last reported of it. */
  public static Optional<OperationReport> report(
      Operation operation, Map<String, List<OperationReport>> reports) {
    return reports.getOrDefault(operation.getNodeId(), List.of()).stream()
        .filter(report -> report.getId() == operation.getId())
        .findFirst();
  }
}
