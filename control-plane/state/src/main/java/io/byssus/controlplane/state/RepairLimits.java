package io.byssus.controlplane.state;

import io.byssus.clustermap.Pools;
import io.byssus.proto.internal.v1.ShardAssignment;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Decides from the recorded operations when automatic rebuilds of a damaged replica stop, because
 * they evidently do not help. An operator's rebuild of a replica resets its count. Pure.
 */
public final class RepairLimits {
  static final int MAX_REBUILDS = 3;
  static final Duration WINDOW = Duration.ofHours(1);

  private RepairLimits() {}

  /**
   * Why a damaged replica must not be rebuilt automatically, and the next step.
   *
   * @param foundMs when the damage was first reported, so that a stop does not expire
   */
  public static Optional<String> stop(
      ControlPlaneState state, ShardAssignment shard, String server, long foundMs) {
    String command = "'byssus admin rebuild-replica %d %s'".formatted(shard.getShard(), server);
    List<Operation> own = recent(state, shard, server, foundMs);
    if (!own.isEmpty() && own.get(0).getState() == OperationState.CANCELLED) {
      return Optional.of("its rebuild was cancelled; run " + command);
    }
    if (own.stream().takeWhile(each -> each.getState() == OperationState.FAILED).count()
        >= MAX_REBUILDS) {
      return Optional.of(
          "its last %d rebuilds failed; remove the cause, then run %s"
              .formatted(MAX_REBUILDS, command));
    }
    return Pools.holders(shard).stream()
            .allMatch(holder -> recent(state, shard, holder, foundMs).size() >= MAX_REBUILDS)
        ? Optional.of(
            "every replica of the shard was rebuilt %d times within an hour; remove the cause, then run %s"
                .formatted(MAX_REBUILDS, command))
        : Optional.empty();
  }

  private static List<Operation> recent(
      ControlPlaneState state, ShardAssignment shard, String server, long foundMs) {
    return ComparisonRules.rebuilds(state, shard.getShard(), server).stream()
        .takeWhile(ComparisonRules::isAutomatic)
        .filter(
            rebuild ->
                rebuild.getEndedMs() >= foundMs - WINDOW.toMillis() || Operations.runs(rebuild))
        .toList();
  }
}
