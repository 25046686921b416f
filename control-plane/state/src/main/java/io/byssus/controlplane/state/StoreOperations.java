package io.byssus.controlplane.state;

import com.google.common.collect.Lists;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.admin.v1.RecoverLogRequest;
import io.byssus.proto.admin.v1.VerifyBackupRequest;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.operations.v1.Operation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The operations that use the object store. The leader runs them, except for a namespace's restore,
 * which is assigned to a server. While one runs, it holds the snapshots and the log that it needs.
 */
public final class StoreOperations {
  /** Waits for a backup: argument number. */
  public static final String BACKUP = "backup";

  /** Checks a backup's objects: arguments number and deep. */
  public static final String VERIFY_BACKUP = "verify-backup";

  /** Replaces the log: arguments prefer, log_is_gone, and the old log's incarnation. */
  public static final String RECOVER_LOG = "recover-log";

  /** See {@link RestoreRules}. */
  public static final String RESTORE_NAMESPACE = "restore-namespace";

  private StoreOperations() {}

  static boolean is(Operation operation, String kind) {
    return operation.getDefinitionKind().isEmpty() && operation.getKind().equals(kind);
  }

  static boolean runsOnLeader(Operation operation) {
    return Stream.of(
            BACKUP,
            VERIFY_BACKUP,
            RECOVER_LOG,
            ComparisonRules.COMPARE,
            ComparisonRules.REBUILD_REPLICA)
        .anyMatch(kind -> is(operation, kind));
  }

  /** The running operations of a kind, oldest first. */
  public static List<Operation> running(ControlPlaneState state, String kind) {
    return Lists.reverse(
        state.operations().newestFirst().stream()
            .filter(operation -> Operations.runs(operation) && is(operation, kind))
            .toList());
  }

  /** A numeric argument; 0 if the operation lacks it. */
  public static long number(Operation operation, String argument) {
    return Long.parseLong(operation.getArgumentsOrDefault(argument, "0"));
  }

  /** The recovery that is running and has not replaced the log yet. */
  public static Optional<Operation> recovery(ControlPlaneState state) {
    int incarnation = state.image().cluster().map(LogSwitch::incarnation).orElse(0);
    return running(state, RECOVER_LOG).stream()
        .filter(operation -> number(operation, "incarnation") == incarnation)
        .findFirst();
  }

  /** A running operation that needs a backup. */
  static Optional<Operation> using(ControlPlaneState state, long backup) {
    return Stream.of(BACKUP, VERIFY_BACKUP, RESTORE_NAMESPACE)
        .flatMap(kind -> running(state, kind).stream())
        .filter(each -> number(each, "number") == backup || number(each, "backup") == backup)
        .findFirst();
  }

  /** A running operation that prevents a snapshot from becoming its shard's floor. */
  static Optional<Operation> holding(ControlPlaneState state, ShardSnapshot floor) {
    return recovery(state)
        .or(
            () ->
                running(state, RESTORE_NAMESPACE).stream()
                    .filter(restore -> RestoreRules.needsEarlier(state.catalog(), restore, floor))
                    .findFirst());
  }

  /** The kind and arguments of the operation that serves a request. */
  public static Operation verification(ControlPlaneState state, VerifyBackupRequest request) {
    long number = BackupRules.stored(state.catalog(), request.getNumber()).getNumber();
    return Operation.newBuilder()
        .setKind(VERIFY_BACKUP)
        .putArguments("number", Long.toString(number))
        .putArguments("deep", Boolean.toString(request.getDeep()))
        .build();
  }

  static Changes verify(ControlPlaneState state, VerifyBackupRequest request, long nowMs) {
    return start(state, VERIFY_BACKUP, verification(state, request).getArgumentsMap(), nowMs);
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
    for (Operation other : running(state, RECOVER_LOG)) {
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
        RECOVER_LOG,
        Map.of("prefer", prefer, "log_is_gone", gone, "incarnation", incarnation),
        nowMs);
  }

  static Changes start(
      ControlPlaneState state, String kind, Map<String, String> arguments, long nowMs) {
    Operation asked = Operation.newBuilder().setKind(kind).putAllArguments(arguments).build();
    return state.operations().running(asked).isPresent()
        ? Changes.NONE
        : Changes.ofOperations(OperationRules.started(state, asked, nowMs));
  }

  static Cluster requirePlaced(ControlPlaneState state) {
    Cluster cluster = RequestChecks.initialised(state.image());
    if (state.image().shards().size() < cluster.getShardCount()) {
      throw new ByssusException(
          ErrorCode.CLUSTER_NOT_READY,
          "the shards are not assigned to servers yet; 'byssus admin status' shows why");
    }
    return cluster;
  }
}
