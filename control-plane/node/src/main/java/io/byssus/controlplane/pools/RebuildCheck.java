package io.byssus.controlplane.pools;

import io.byssus.clustermap.Pools;
import io.byssus.clustermap.health.HaltAdvice;
import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.placement.PoolViews;
import io.byssus.controlplane.placement.ServerSpace;
import io.byssus.controlplane.state.ComparisonRules;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.OperationKind;
import io.byssus.controlplane.state.PoolReadiness;
import io.byssus.controlplane.state.StoreOperations;
import io.byssus.proto.internal.v1.HeartbeatRequest;
import io.byssus.proto.internal.v1.HeartbeatResponse;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.proto.internal.v1.ShardAssignment;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationProgress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Runs a {@code rebuild-replica} operation: waits for a snapshot of another replica, has the server
 * set its data aside, waits for the new replica, and compares the shard. A damaged replica serves
 * nothing, so its rebuild needs no other replica.
 */
final class RebuildCheck implements ReplicaCheck {
  private static final String NO_SNAPSHOT =
      "waiting for a snapshot of another replica ('byssus status' shows errors)";

  private final LeaderTerm term;
  private final Operation operation;
  private final boolean hasStore;
  private final int number;
  private final String server;
  private final Comparison comparison;
  private boolean comparing;
  private volatile boolean permitted;
  private volatile boolean setAside;
  private volatile boolean withheld;
  private volatile Optional<String> damagedAgain = Optional.empty();
  private volatile Optional<String> shortage = Optional.empty();
  private volatile String step = "starting";

  RebuildCheck(LeaderTerm term, Operation operation, boolean hasStore) {
    this.term = term;
    this.operation = operation;
    this.hasStore = hasStore;
    this.number = (int) StoreOperations.number(operation, "shard");
    this.server = operation.getArgumentsOrThrow("node");
    this.comparison = new Comparison(List.of(number));
  }

  @Override
  public void turn(ControlPlaneState state, PoolReadiness readiness) {
    ShardAssignment shard = state.image().shard(number).orElseThrow();
    if (!Pools.holders(shard).contains(server)) {
      term.endOperation(
          operation,
          false,
          "server %s no longer holds shard %d; run 'byssus admin compare --shard %2$d'"
              .formatted(server, number),
          OperationProgress.getDefaultInstance());
    } else if (damagedAgain.isPresent()) {
      term.endOperation(
          operation,
          false,
          "the new replica of shard %d on %s has halted: %s"
              .formatted(number, server, damagedAgain.get()),
          OperationProgress.getDefaultInstance());
    } else if (needsNoRepair(readiness)) {
      term.endOperation(
          operation,
          false,
          "the replica of shard %d on %s no longer reports damage, and a second copy does not fit; run 'byssus admin compare --shard %1$d'"
              .formatted(number, server),
          OperationProgress.getDefaultInstance());
    } else if (!setAside) {
      Optional<String> obstacle = obstacle(state, shard, readiness);
      permitted = obstacle.isEmpty();
      step = obstacle.orElse("waiting for server " + server + " to set its replica aside");
    } else if (!comparing) {
      // The flag was set before these reports were read, so they describe the new replica.
      PoolReadiness now = new PoolReadiness(state, term.reports());
      comparing = now.isCurrent(number, server);
      step = server + " " + now.fault(number, server).orElse("has built its new replica");
    } else if (comparison.turn(term, state, readiness)) {
      term.endOperation(
          operation,
          true,
          "rebuilt shard %d on %s\n%s".formatted(number, server, comparison.report()),
          comparison.progress());
    } else {
      step = "comparing the replicas";
    }
  }

  /** The operator has moved the damaged files away, and the server has built a new replica. */
  private boolean needsNoRepair(PoolReadiness readiness) {
    return ComparisonRules.isRepair(operation)
        && withheld
        && !setAside
        && !permitted
        && readiness.isCurrent(number, server);
  }

  private Optional<String> obstacle(
      ControlPlaneState state, ShardAssignment shard, PoolReadiness readiness) {
    // The old files are kept. Once the server may have set them aside, its reports include both.
    shortage = permitted ? Optional.empty() : shortage(state);
    Optional<String> noRoom = shortage.map(why -> "waiting for disk space: " + why);
    if (StoreOperations.recovery(state).isPresent()) {
      return Optional.of("waiting for the recovery of the log");
    }
    if (ComparisonRules.isRepair(operation)) {
      if (noRoom.isPresent()) {
        return noRoom;
      }
      return state
          .catalog()
          .newest(number)
          .filter(newest -> hasStore && readiness.withholds(number, newest.getServer()))
          .map(untrusted -> NO_SNAPSHOT);
    }
    if (shard.getReplicasList().stream()
        .noneMatch(other -> readiness.isReady(number, other) && !Pools.isOutvoted(shard, other))) {
      return Optional.of("waiting for another replica of the serving pool to be ready");
    }
    if (noRoom.isPresent()) {
      return noRoom;
    }
    return hasStore && ComparisonRules.needsSnapshot(state.catalog(), shard, Map.of(number, server))
        ? Optional.of(NO_SNAPSHOT)
        : Optional.empty();
  }

  private Optional<String> shortage(ControlPlaneState state) {
    ServerSpace space = new ServerSpace(PoolViews.around(state.image(), server), term.reports());
    if (!ComparisonRules.isRepair(operation)) {
      return space.shortage(number, server);
    }
    Set<Integer> ahead =
        OperationKind.REBUILD_REPLICA.running(state).stream()
            .filter(other -> other.getId() < operation.getId())
            .filter(other -> other.getArgumentsOrThrow("node").equals(server))
            .map(other -> (int) StoreOperations.number(other, "shard"))
            .collect(Collectors.toSet());
    return space.repairShortage(number, server, ahead);
  }

  @Override
  public void exchange(HeartbeatRequest heartbeat, HeartbeatResponse.Builder response) {
    comparison.exchange(heartbeat, response);
    if (heartbeat.getNodeId().equals(server)) {
      if (heartbeat.getStartedRebuildsOrDefault(number, 0) == operation.getId()) {
        damagedAgain =
            heartbeat.getReplicasList().stream()
                .filter(report -> report.getShard() == number)
                .map(ReplicaReport::getHaltReason)
                .filter(HaltAdvice::isDamage)
                .findAny();
        setAside = true;
      } else if (permitted && !setAside) {
        response.putRebuilds(number, operation.getId());
        if (ComparisonRules.isAutomatic(operation)) {
          response.addAutomaticRebuilds(number);
        }
      } else if (!setAside) {
        withheld = shortage.isPresent();
        // The server adds it to the halt reason of a damaged replica, which 'byssus status' shows.
        shortage.ifPresent(why -> response.putWithheldRebuilds(number, HaltAdvice.NO_ROOM + why));
      }
    }
  }

  @Override
  public OperationProgress progress() {
    return OperationProgress.newBuilder().setStep(step).build();
  }
}
