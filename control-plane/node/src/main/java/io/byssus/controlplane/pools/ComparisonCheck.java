package io.byssus.controlplane.pools;

import io.byssus.clustermap.ClusterImage;
import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.PoolReadiness;
import io.byssus.controlplane.state.StoreOperations;
import io.byssus.proto.internal.v1.HeartbeatRequest;
import io.byssus.proto.internal.v1.HeartbeatResponse;
import io.byssus.proto.internal.v1.ShardAssignment;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationProgress;
import java.util.List;

/** Runs a {@code compare} operation. */
final class ComparisonCheck implements ReplicaCheck {
  private final LeaderTerm term;
  private final Operation operation;
  private final Comparison comparison;

  ComparisonCheck(LeaderTerm term, Operation operation, ClusterImage image) {
    this.term = term;
    this.operation = operation;
    this.comparison =
        new Comparison(
            operation.containsArguments("shard")
                ? List.of((int) StoreOperations.number(operation, "shard"))
                : image.shards().stream().map(ShardAssignment::getShard).toList());
  }

  /** A difference is a result; a comparison that proves neither that nor equality has failed. */
  @Override
  public void turn(ControlPlaneState state, PoolReadiness readiness) {
    if (comparison.turn(term, state, readiness)) {
      OperationProgress progress = comparison.progress();
      boolean conclusive = progress.getProblems() > 0 || progress.getDone() == progress.getTotal();
      term.endOperation(operation, conclusive, comparison.report(), progress);
    }
  }

  @Override
  public void exchange(HeartbeatRequest heartbeat, HeartbeatResponse.Builder response) {
    comparison.exchange(heartbeat, response);
  }

  @Override
  public OperationProgress progress() {
    return comparison.progress();
  }
}
