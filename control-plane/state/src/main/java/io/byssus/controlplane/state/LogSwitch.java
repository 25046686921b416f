package io.byssus.controlplane.state;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.MapChange;
import io.byssus.proto.internal.v1.RestoreClusterCommand;
import io.byssus.proto.internal.v1.RestorePlan;
import io.byssus.proto.internal.v1.ShardAssignment;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.internal.v1.SwitchLogCommand;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * How a cluster gets a log that continues from snapshots, its origins: after a recovery, or when it
 * is initialised from a backup. Pure: state and command in, changes out.
 */
public final class LogSwitch {
  private LogSwitch() {}

  /** The incarnation of a cluster's log. */
  public static int incarnation(Cluster cluster) {
    return Math.max(ControlPlaneStateMachine.FIRST_INCARNATION, cluster.getIncarnation());
  }

  static Changes replace(ControlPlaneState state, SwitchLogCommand command, long nowMs) {
    Cluster cluster = StoreOperations.requirePlaced(state);
    if (!isCurrent(state, cluster, command)) {
      throw new ByssusException(
          ErrorCode.LOG_UNAVAILABLE,
          "the cluster changed while the recovery chose the state of its shards");
    }
    List<MapChange> map = new ArrayList<>();
    List<ShardSnapshot> origins = new ArrayList<>();
    // The shards come first: a process restarts as soon as it sees the new log.
    for (ShardAssignment shard : state.image().shards()) {
      origins.add(state.catalog().newest(shard.getShard()).orElseThrow());
      map.add(
          MapChange.newBuilder()
              .setShard(
                  shard.toBuilder()
                      .setIncarnation(command.getIncarnation())
                      .setEpoch(shard.getEpoch() + 1))
              .build());
    }
    map.add(
        MapChange.newBuilder()
            .setCluster(
                cluster.toBuilder()
                    .setIncarnation(command.getIncarnation())
                    .setLog(command.getLog()))
            .build());
    return Changes.of(map)
        .and(DefinitionRecovery.freeze(state))
        .and(endRestores(state, nowMs))
        .with(state.catalog().withOrigins(origins));
  }

  /** A move may have removed a chosen replica, or added one with a longer history. */
  private static boolean isCurrent(
      ControlPlaneState state, Cluster cluster, SwitchLogCommand command) {
    Collection<ShardAssignment> shards = state.image().shards();
    return StoreOperations.recovery(state).map(Operation::getId).orElse(0L)
            == command.getOperation()
        && command.getIncarnation() > incarnation(cluster)
        && command.getEpochsList().equals(shards.stream().map(ShardAssignment::getEpoch).toList())
        && !command.getOriginsList().contains(0L)
        && command
            .getOriginsList()
            .equals(
                shards.stream().map(each -> state.catalog().sequence(each.getShard())).toList());
  }

  /** A restore may have read from the old log, or lost writes with it. */
  private static Changes endRestores(ControlPlaneState state, long nowMs) {
    return Changes.ofOperations(
        OperationKind.RESTORE_NAMESPACE.running(state).stream()
            .map(
                restore ->
                    restore.toBuilder()
                        .setState(OperationState.FAILED)
                        .setEndedMs(nowMs)
                        .setError(
                            ("the log was replaced during the restore; delete the incomplete"
                                    + " namespace '%s', and restore again")
                                .formatted(restore.getArgumentsOrThrow("into")))
                        .build())
            .toList());
  }

  /** The rejection of a restore into an initialised cluster. */
  public static ByssusException alreadyInitialised() {
    return new ByssusException(
        ErrorCode.CLUSTER_EXISTS,
        "the cluster is already initialised; restore a backup into a cluster whose processes all"
            + " have empty data directories, or use 'byssus backup restore-namespace'");
  }

  static Changes planRestore(ControlPlaneState state, RestorePlan plan) {
    if (state.image().cluster().isPresent()) {
      throw alreadyInitialised();
    }
    return Changes.NONE.with(plan);
  }

  static Changes restore(ControlPlaneState state, RestoreClusterCommand command, long nowMs) {
    if (state.image().cluster().isPresent()) {
      throw alreadyInitialised();
    }
    Cluster source = command.getState().getMap().getCluster();
    boolean splits = command.getCluster().getShardCount() > source.getShardCount();
    Cluster cluster =
        LineageRules.restored(command).toBuilder()
            .setIncarnation(command.getIncarnation())
            .setSplitIncarnation(splits ? command.getIncarnation() : source.getSplitIncarnation())
            .build();
    // The new cluster numbers its backups from 1, and none of them may take an origin as recent.
    List<ShardSnapshot> origins =
        command.getBackup().getSnapshotsList().stream()
            .map(origin -> origin.toBuilder().clearBackup().setRecordedMs(nowMs).build())
            .toList();
    return Changes.of(List.of(MapChange.newBuilder().setCluster(cluster).build()))
        .and(RestoredState.of(state, command.getState(), command.getBackup().getStartedMs(), nowMs))
        .with(Catalog.NONE.withOrigins(origins));
  }
}
