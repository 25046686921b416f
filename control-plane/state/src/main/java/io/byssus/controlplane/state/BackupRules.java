package io.byssus.controlplane.state;

import com.google.common.collect.Lists;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.internal.v1.ChangeBackupCommand;
import io.byssus.proto.internal.v1.ShardAssignment;
import io.byssus.proto.internal.v1.StartBackupCommand;
import io.byssus.proto.internal.v1.StoredBackup;
import io.byssus.proto.operations.v1.Operation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The life of a backup: started, completed when every shard has a recent snapshot, stored when its
 * file is in the store, and removed. Pure: state and command in, changes out.
 */
public final class BackupRules {
  static final int MAX_BACKUPS = 1_000;

  /** Older scheduled backups expire early, because each takes room in the replicated state. */
  static final int MAX_SCHEDULED = 500;

  private static final long MIN_KEEP_MILLIS = 1_000;
  private static final long MAX_KEEP_MILLIS = 3_155_760_000_000L;

  private BackupRules() {}

  static Changes start(ControlPlaneState state, StartBackupCommand command, long nowMs) {
    RequestChecks checks = new RequestChecks();
    checks.range("keep_ms", command.getKeepMs(), MIN_KEEP_MILLIS, MAX_KEEP_MILLIS);
    checks.done();
    StoreOperations.requirePlaced(state);
    // Backups that wait for a stuck shard must not pile up. The oldest stays, so that one completes
    // even if a round of snapshots takes longer than the schedule's period.
    Optional<StoredBackup> oldest =
        state.catalog().backups().stream()
            .filter(each -> each.getCompletedMs() == 0 && each.getOperation() == 0)
            .findFirst();
    Catalog catalog =
        state
            .catalog()
            .withoutBackups(
                each ->
                    each.getCompletedMs() == 0
                        && !isAwaited(state, each)
                        && !oldest.equals(Optional.of(each)));
    long number = catalog.lastBackup() + 1;
    StoredBackup.Builder backup =
        StoredBackup.newBuilder()
            .setNumber(number)
            .setStartedMs(nowMs)
            .setKeepMs(command.getKeepMs());
    if (command.getScheduled()) {
      return Changes.NONE.with(catalog.withBackup(backup.build()));
    }
    if (catalog.backups().size() >= MAX_BACKUPS) {
      throw new ByssusException(
          ErrorCode.OVERLOADED,
          "the cluster has %d backups, which is the limit; remove one with 'byssus backup delete'"
              .formatted(MAX_BACKUPS));
    }
    backup.setOperation(state.operations().last() + 1);
    return StoreOperations.start(
            state, OperationKind.BACKUP, Map.of("number", Long.toString(number)), nowMs)
        .with(catalog.withBackup(backup.build()));
  }

  private static boolean isAwaited(ControlPlaneState state, StoredBackup backup) {
    return state.operations().get(backup.getOperation()).filter(Operations::runs).isPresent();
  }

  static Changes change(ControlPlaneState state, ChangeBackupCommand command, long nowMs) {
    Catalog catalog = state.catalog();
    StoredBackup backup = find(catalog, command.getNumber());
    return switch (command.getStep()) {
      case COMPLETE ->
          canComplete(state, backup)
              ? Changes.NONE.with(catalog.withBackup(completed(state, backup, nowMs)))
              : Changes.NONE;
      case STORED ->
          backup.getCompletedMs() != 0 && !backup.getStored()
              ? Changes.NONE.with(catalog.withBackup(backup.toBuilder().setStored(true).build()))
              : Changes.NONE;
      case REMOVE -> remove(state, backup);
      case STEP_UNSPECIFIED, UNRECOGNIZED -> throw ByssusException.invalid("step", "must be set");
    };
  }

  /** Whether a backup is in progress, and every shard has a snapshot that is recent enough. */
  public static boolean canComplete(ControlPlaneState state, StoredBackup backup) {
    return backup.getCompletedMs() == 0
        && state.image().shards().stream()
            .allMatch(shard -> state.catalog().covers(shard.getShard(), backup.getNumber()));
  }

  private static StoredBackup completed(ControlPlaneState state, StoredBackup backup, long nowMs) {
    StoredBackup.Builder completed = backup.toBuilder().setCompletedMs(nowMs);
    for (ShardAssignment shard : state.image().shards()) {
      completed.addSnapshots(state.catalog().newest(shard.getShard()).orElseThrow());
    }
    return completed.build();
  }

  private static Changes remove(ControlPlaneState state, StoredBackup backup) {
    Optional<Operation> user = StoreOperations.users(state, backup.getNumber()).findFirst();
    if (user.isPresent()) {
      throw ByssusException.invalid(
          "number",
          ("must not be a backup that is in use, and operation %d (%s) uses backup %d; wait for"
                  + " that operation, or run 'byssus operations cancel %1$d'")
              .formatted(user.get().getId(), user.get().getKind(), backup.getNumber()));
    }
    Catalog without = state.catalog().withoutBackups(backup::equals);
    if (backup.getStored() && without.lastStored().isEmpty()) {
      throw ByssusException.invalid(
          "number", "must not be the only complete backup; run 'byssus backup create' first");
    }
    return Changes.NONE.with(without);
  }

  /**
   * The backups to remove: cancelled ones, and expired ones if a later backup's file is stored.
   * Without that condition, a store that rejects writes would leave no backup at all.
   */
  public static List<StoredBackup> obsolete(ControlPlaneState state, long nowMs) {
    long lastStored = state.catalog().lastStored().map(StoredBackup::getNumber).orElse(0L);
    Set<StoredBackup> surplus =
        Lists.reverse(List.copyOf(state.catalog().backups())).stream()
            .filter(backup -> backup.getOperation() == 0)
            .skip(MAX_SCHEDULED)
            .collect(Collectors.toSet());
    return state.catalog().backups().stream()
        .filter(backup -> StoreOperations.users(state, backup.getNumber()).findAny().isEmpty())
        .filter(
            backup ->
                backup.getCompletedMs() == 0
                    ? backup.getOperation() != 0
                    : backup.getNumber() < lastStored
                        && (nowMs - backup.getCompletedMs() > backup.getKeepMs()
                            || surplus.contains(backup)))
        .toList();
  }

  /** Whether the schedule starts a backup now. A cluster without namespaces has nothing to save. */
  public static boolean isDue(ControlPlaneState state, Duration every, long nowMs) {
    // The absolute value covers a leader whose clock was ahead.
    return state.nextNamespaceId() != ControlPlaneState.FIRST_NAMESPACE_ID
        && Math.abs(nowMs - state.catalog().lastStartedMs()) >= every.toMillis();
  }

  /** The backup with a number if its file is stored; for 0, the newest such backup. */
  static StoredBackup stored(Catalog catalog, long number) {
    Optional<StoredBackup> found =
        number == 0 ? catalog.lastStored() : Optional.of(find(catalog, number));
    return found
        .filter(StoredBackup::getStored)
        .orElseThrow(
            () ->
                new ByssusException(
                    ErrorCode.NOT_FOUND_IN_CLUSTER,
                    number == 0
                        ? "the cluster has no complete backup yet; run 'byssus backup create'"
                        : "backup %d is still in progress; try again when it is complete"
                            .formatted(number)));
  }

  private static StoredBackup find(Catalog catalog, long number) {
    return catalog
        .backup(number)
        .orElseThrow(
            () ->
                new ByssusException(
                    ErrorCode.NOT_FOUND_IN_CLUSTER,
                    "there is no backup %s; 'byssus backup list' shows the backups"
                        .formatted(Long.toUnsignedString(number))));
  }
}
