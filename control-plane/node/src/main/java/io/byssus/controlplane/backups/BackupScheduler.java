package io.byssus.controlplane.backups;

import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.leader.ShardProblems;
import io.byssus.controlplane.state.BackupRules;
import io.byssus.controlplane.state.Catalog;
import io.byssus.controlplane.state.ComparisonRules;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.OperationKind;
import io.byssus.controlplane.state.StoreOperations;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.proto.internal.v1.BackupFile;
import io.byssus.proto.internal.v1.ChangeBackupCommand;
import io.byssus.proto.internal.v1.ChangeBackupCommand.Step;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.RecordSnapshotsCommand;
import io.byssus.proto.internal.v1.ShardAssignment;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.internal.v1.StartBackupCommand;
import io.byssus.proto.internal.v1.StoredBackup;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationProgress;
import io.byssus.snapshots.BackupStore;
import io.byssus.snapshots.DamagedObjectException;
import io.byssus.snapshots.ObjectStore;
import io.byssus.snapshots.Progress;
import io.byssus.snapshots.StoreGuard;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves backups forward: starts them on schedule, requests and records their snapshots, writes
 * their files and expires them. Every step follows from the catalog, so a new leader continues.
 */
final class BackupScheduler {
  private static final Logger log = LoggerFactory.getLogger(BackupScheduler.class);
  private static final int SNAPSHOTS_PER_COMMAND = 256;

  private final LeaderTerm term;
  private final BackupConfig config;
  private final ObjectStore store;
  private final SnapshotTasks tasks;
  private final StoreHealth health;
  private final StoreGuard guard;

  BackupScheduler(
      LeaderTerm term,
      BackupConfig config,
      ObjectStore store,
      SnapshotTasks tasks,
      StoreHealth health,
      StoreGuard guard) {
    this.term = term;
    this.config = config;
    this.store = store;
    this.tasks = tasks;
    this.health = health;
    this.guard = guard;
  }

  void turn(ControlPlaneState before) throws IOException {
    BackupStore backups = new BackupStore(store, before.image().clusterId());
    // A recovery requests its own snapshots.
    ControlPlaneState state =
        StoreOperations.recovery(before).isEmpty() ? request(start(before)) : before;
    state = record(state, backups);
    for (StoredBackup backup : state.catalog().backups()) {
      if (BackupRules.canComplete(state, backup) && !newestIsDamaged(state)) {
        state = change(backup, Step.COMPLETE);
      }
    }
    for (StoredBackup backup : state.catalog().backups()) {
      if (backup.getCompletedMs() != 0 && !backup.getStored()) {
        state = write(state, backup, backups);
      }
    }
    endOperations(state, backups);
    for (StoredBackup backup : BackupRules.obsolete(state, term.millis())) {
      if (!backup.getStored() || !lastIsDamaged(state.catalog())) {
        change(backup, Step.REMOVE);
      }
    }
  }

  private boolean lastIsDamaged(Catalog catalog) {
    return health.backupDamage(catalog).isPresent()
        || catalog.lastStored().stream()
            .flatMap(backup -> backup.getSnapshotsList().stream())
            .anyMatch(health::isDamaged);
  }

  private ControlPlaneState start(ControlPlaneState state) {
    Catalog catalog = state.catalog();
    boolean replacesDamaged =
        catalog.backups().stream().allMatch(StoredBackup::getStored) && lastIsDamaged(catalog);
    if (!replacesDamaged && !BackupRules.isDue(state, config.every(), term.millis())) {
      return state;
    }
    return term.submit(
        ControlCommand.newBuilder()
            .setStartBackup(
                StartBackupCommand.newBuilder()
                    .setScheduled(true)
                    .setKeepMs(config.keep().toMillis())));
  }

  private ControlPlaneState request(ControlPlaneState state) {
    Catalog catalog = state.catalog();
    Map<Integer, String> rebuilding = ComparisonRules.rebuilding(state);
    for (ShardAssignment shard : state.image().shards()) {
      int number = shard.getShard();
      boolean damaged = catalog.newest(number).filter(health::isDamaged).isPresent();
      if (damaged
          || !catalog.covers(number, catalog.lastBackup())
          || ComparisonRules.needsSnapshot(catalog, shard, rebuilding)) {
        tasks.request(catalog, number, sources(state, shard), false, damaged);
      } else {
        tasks.forget(number);
      }
    }
    return state;
  }

  /** The previous snapshot's server comes first, because only its files can be reused. */
  private List<String> sources(ControlPlaneState state, ShardAssignment shard) {
    String previous =
        state.catalog().newest(shard.getShard()).map(ShardSnapshot::getServer).orElse("");
    List<String> servers = new ArrayList<>();
    new ReplicaReports(state.image(), term.reports())
        .last(shard)
        .forEach(
            (server, report) -> {
              if (!report.getBuilding()
                  && report.getState() != ReplicaState.HALTED
                  && report.getState() != ReplicaState.OPENING) {
                servers.add(server.equals(previous) ? 0 : servers.size(), server);
              }
            });
    Map<Integer, String> rebuilding = ComparisonRules.rebuilding(state);
    servers.retainAll(shard.getReplicasList());
    servers.removeIf(server -> !ComparisonRules.isTrusted(shard, server, rebuilding));
    return servers;
  }

  /** A snapshot counts only if the leader finds it: a server's store may be another one. */
  private ControlPlaneState record(ControlPlaneState state, BackupStore backups)
      throws IOException {
    List<ShardSnapshot> found = new ArrayList<>();
    for (ShardSnapshot snapshot : tasks.uploaded().stream().limit(SNAPSHOTS_PER_COMMAND).toList()) {
      try {
        backups.shard(snapshot.getShard()).verify(snapshot, false, Progress.NONE);
        found.add(snapshot);
      } catch (DamagedObjectException e) {
        tasks.failed(
            snapshot.getShard(),
            ("the control plane cannot use the upload of server %s: %s; check that both have the"
                    + " same store settings")
                .formatted(snapshot.getServer(), e.getMessage()),
            true);
      }
    }
    if (found.isEmpty()) {
      return state;
    }
    ControlPlaneState after =
        term.submit(
            ControlCommand.newBuilder()
                .setRecordSnapshots(RecordSnapshotsCommand.newBuilder().addAllSnapshots(found)));
    found.forEach(snapshot -> tasks.forget(snapshot.getShard()));
    return after;
  }

  private boolean newestIsDamaged(ControlPlaneState state) {
    return state.image().shards().stream()
        .flatMap(shard -> state.catalog().newest(shard.getShard()).stream())
        .anyMatch(health::isDamaged);
  }

  private ControlPlaneState write(ControlPlaneState state, StoredBackup backup, BackupStore backups)
      throws IOException {
    try {
      // Objects may have vanished, or a leader with another store may have recorded them.
      for (ShardSnapshot snapshot : backup.getSnapshotsList()) {
        backups.shard(snapshot.getShard()).verify(snapshot, false, Progress.NONE);
      }
    } catch (DamagedObjectException e) {
      health.backupDamaged(backup.getNumber(), e.getMessage());
      state
          .operations()
          .get(backup.getOperation())
          .ifPresent(
              operation ->
                  term.endOperation(
                      operation,
                      false,
                      e.getMessage() + "; check the store, and run 'byssus backup create' again",
                      progress(state, operation)));
      return change(backup, Step.REMOVE);
    }
    guard.requireOwnership();
    backups.write(
        BackupFile.newBuilder()
            .setBackup(backup.toBuilder().setStored(true))
            .setState(state.toBackup())
            .build());

    log.info("Stored a backup: url={}", backups.url(backup.getNumber()));
    return change(backup, Step.STORED);
  }

  private void endOperations(ControlPlaneState state, BackupStore backups) {
    for (Operation operation : OperationKind.BACKUP.running(state)) {
      long number = StoreOperations.number(operation, "number");
      if (state.catalog().backup(number).filter(StoredBackup::getStored).isPresent()) {
        term.endOperation(
            operation,
            true,
            "backup %d is stored at %s".formatted(number, backups.url(number)),
            progress(state, operation).toBuilder().clearStep().build());
      }
    }
  }

  /** The shards that have a snapshot for an operation's backup, and what the others wait for. */
  OperationProgress progress(ControlPlaneState state, Operation operation) {
    long number = StoreOperations.number(operation, "number");
    Map<Integer, String> obstacles = obstacles(state);
    return OperationProgress.newBuilder()
        .setUnit("shards")
        .setTotal(state.image().shards().size())
        .setDone(
            state.image().shards().stream()
                .filter(shard -> state.catalog().covers(shard.getShard(), number))
                .count())
        .setStep(
            health
                .outage()
                .map(why -> "waiting for the store: " + why)
                .orElse(
                    obstacles.isEmpty() ? "uploading snapshots" : ShardProblems.text(obstacles)))
        .build();
  }

  /** Why each shard that needs a snapshot has none yet, if the cause is known. */
  Map<Integer, String> obstacles(ControlPlaneState state) {
    Map<Integer, String> obstacles = tasks.errors();
    for (ShardAssignment shard : state.image().shards()) {
      if (!state.catalog().covers(shard.getShard(), state.catalog().lastBackup())
          && sources(state, shard).isEmpty()) {
        obstacles.putIfAbsent(
            shard.getShard(), "no replica follows the log; 'byssus admin shards' shows why");
      }
    }
    return obstacles;
  }

  private ControlPlaneState change(StoredBackup backup, Step step) {
    return term.submit(
        ControlCommand.newBuilder()
            .setChangeBackup(
                ChangeBackupCommand.newBuilder().setNumber(backup.getNumber()).setStep(step)));
  }
}
