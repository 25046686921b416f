package io.byssus.controlplane.state;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.admin.v1.RecoverLogRequest;
import io.byssus.proto.admin.v1.VerifyBackupRequest;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.operations.v1.Operation;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The operations that use the object store. The leader runs them, except for a namespace's restore,
 * which is assigned to a server. While one runs, it holds the snapshots and the log that it needs.
 */
public final class StoreOperations {
  private StoreOperations() {}

  /** A numeric argument; 0 if the operation lacks it. */
  public static long number(Operation operation, String argument) {
    return Long.parseLong(operation.getArgumentsOrDefault(argument, "0"));
  }

  /** The recovery that is running and has not replaced the log yet. */
  public static Optional<Operation> recovery(ControlPlaneState state) {
    int incarnation = state.image().cluster().map(LogSwitch::incarnation).orElse(0);
    return OperationKind.RECOVER_LOG.running(state).stream()
        .filter(operation -> number(operation, "incarnation") == incarnation)
        .findFirst();
  }

  /** The running operations that need a backup. */
  static Stream<Operation> users(ControlPlaneState state, long backup) {
    return Stream.of(
            OperationKind.BACKUP, OperationKind.VERIFY_BACKUP, OperationKind.RESTORE_NAMESPACE)
        .flatMap(kind -> kind.running(state).stream())
        .filter(each -> number(each, "number") == backup || number(each, "backup") == backup);
  }

  /** A running operation that prevents a snapshot from becoming its shard's floor. */
  static Optional<Operation> holding(ControlPlaneState state, ShardSnapshot floor) {
    return recovery(state)
        .or(
            () ->
                OperationKind.RESTORE_NAMESPACE.running(state).stream()
                    .filter(restore -> RestoreRules.needsEarlier(state.catalog(), restore, floor))
                    .findFirst());
  }

  /** The kind and arguments of the operation that serves a request. */
  public static Operation verification(ControlPlaneState state, VerifyBackupRequest request) {
    long number = BackupRules.stored(state.catalog(), request.getNumber()).getNumber();
    return OperationKind.VERIFY_BACKUP.with(
        Map.of("number", Long.toString(number), "deep", Boolean.toString(request.getDeep())));
  }

  static Changes verify(ControlPlaneState state, VerifyBackupRequest request, long nowMs) {
    return start(
        state, OperationKind.VERIFY_BACKUP, verification(state, request).getArgumentsMap(), nowMs);
  }

  static Changes recover(ControlPlaneState state, RecoverLogRequest request, long nowMs) {
    String prefer =
        switch (request.getPrefer()) {
          case RECOVERY_PREFERENCE_UNSPECIFIED -> "";
          case PREFER_REPLICA -> "replica";
          case PREFER_LOG -> "log";
          case UNRECOGNIZED ->
              throw ByssusException.invalid(
                  "prefer",
                  "must be PREFER_REPLICA or PREFER_LOG, got " + request.getPreferValue());
        };
    Cluster cluster = requirePlaced(state);
    String gone = Boolean.toString(request.getLogIsGone());
    for (Operation other : OperationKind.RECOVER_LOG.running(state)) {
      if (prefer.equals(other.getArgumentsOrThrow("prefer"))
          && gone.equals(other.getArgumentsOrThrow("log_is_gone"))) {
        return Changes.NONE;
      }
      throw ByssusException.invalid(
          "prefer",
          ("and log_is_gone must equal those of the running recovery; wait for it, or run 'byssus"
                  + " operations cancel %d'")
              .formatted(other.getId()));
    }
    String incarnation = Integer.toString(LogSwitch.incarnation(cluster));
    return start(
        state,
        OperationKind.RECOVER_LOG,
        Map.of("prefer", prefer, "log_is_gone", gone, "incarnation", incarnation),
        nowMs);
  }

  static Changes start(
      ControlPlaneState state, OperationKind kind, Map<String, String> arguments, long nowMs) {
    Operation asked = kind.with(arguments);
    return state.operations().running(asked).isPresent()
        ? Changes.NONE
        : Changes.ofOperations(OperationRules.started(state, asked, nowMs));
  }

  static Cluster requirePlaced(ControlPlaneState state) {
    Cluster cluster = RequestChecks.initialised(state.image());
    if (state.image().shards().size() < cluster.getShardCount()) {
      throw new ByssusException(
          ErrorCode.CLUSTER_NOT_READY,
          "the shards are not assigned to servers yet; 'byssus status' shows why");
    }
    return cluster;
  }
}
