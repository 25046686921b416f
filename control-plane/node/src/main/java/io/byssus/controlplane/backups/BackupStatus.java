package io.byssus.controlplane.backups;

import io.byssus.clustermap.Lineage;
import io.byssus.controlplane.leader.ShardProblems;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.DefinitionRecovery;
import io.byssus.controlplane.state.FloorPlanner.Hold;
import io.byssus.proto.admin.v1.Backup;
import io.byssus.proto.admin.v1.BackupFinding;
import io.byssus.proto.admin.v1.GetBackupStatusResponse;
import io.byssus.proto.internal.v1.StoredBackup;
import io.byssus.snapshots.BackupStore;
import io.byssus.snapshots.ObjectStore;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** Describes the state of backups and trimming for operators. */
final class BackupStatus {
  /** A floor that is held for less, such as by a restarting server, needs no operator. */
  private static final Duration HOLD_GRACE = Duration.ofHours(1);

  private static final Duration OVERDUE_GRACE = Duration.ofMinutes(10);

  private final GetBackupStatusResponse.Builder status = GetBackupStatusResponse.newBuilder();
  private final ControlPlaneState state;
  private final BackupConfig config;

  BackupStatus(ControlPlaneState state, BackupConfig config, LogTrimmer trimmer) {
    this.state = state;
    this.config = config;
    status.setLogHistoryMs(config.logHistory().toMillis());
    trimmer
        .size()
        .ifPresent(
            size ->
                status
                    .setLogRecords(size.records())
                    .setTrimmedRecords(size.trimmed())
                    .setLogBytes(size.bytes()));
  }

  GetBackupStatusResponse withoutStore() {
    // A cluster that has snapshots depends on its store, so losing the setting is a fault.
    add(
        "no-store",
        "no object store is configured, so nothing is backed up and the log is never trimmed; set"
            + " store.url on the control plane and on every server",
        state.catalog().lastBackup() > 0);
    return status.build();
  }

  GetBackupStatusResponse withStore(
      ObjectStore store, StoreWork work, LogTrimmer trimmer, long nowMs) {
    status.setStoreUrl(store.url());
    Optional<StoredBackup> last = state.catalog().lastStored();
    BackupStore backups = new BackupStore(store, state.image().clusterId());
    StoreHealth health = work.health();
    last.map(backup -> describe(backups, backup, health)).ifPresent(status::setLastBackup);
    Optional<String> fenced = work.fence().reason(state);
    if (fenced.isPresent()) {
      // The other findings would be consequences, or out of date.
      add("fenced", fenced.get(), true);
      addFrozen();
      return status.build();
    }
    health.outage().ifPresent(why -> add("store-unavailable", why, true));
    add(
        "snapshot-failed",
        "no snapshot for ",
        work.scheduler().obstacles(state),
        !work.tasks().errors().isEmpty());
    addDamage(health, last);
    addUnrestorable(health, last);
    addFrozen();
    addOverdue(last, nowMs);
    addHolds(trimmer.holds());
    trimmer.error().ifPresent(why -> add("trim-failed", "the log cannot be trimmed: " + why, true));
    return status.build();
  }

  private void addDamage(StoreHealth health, Optional<StoredBackup> last) {
    Map<Integer, String> damage = health.damage();
    Optional<String> file = health.backupDamage(state.catalog());
    if (!damage.isEmpty() || file.isPresent()) {
      boolean replaced =
          file.isEmpty()
              && last.filter(each -> each.getSnapshotsList().stream().noneMatch(health::isDamaged))
                  .isPresent();
      add(
          "object-damaged",
          (damage.isEmpty() ? file.get() : ShardProblems.text(damage))
              + (replaced
                  ? ". The newest backup is not affected; 'byssus backup verify' checks older ones"
                  : ". A new backup is being taken; check the store's settings and lifecycle"
                      + " rules"),
          !replaced);
    }
  }

  /** Converts a backup to its public form, with its known problem. */
  static Backup describe(BackupStore backups, StoredBackup backup, StoreHealth health) {
    return backups.describe(backup).toBuilder()
        .setProblem(health.problem(backup).orElse(""))
        .build();
  }

  /** Only the newest backup needs action, because a restore of the cluster would use it. */
  private void addUnrestorable(StoreHealth health, Optional<StoredBackup> last) {
    NavigableMap<Long, String> problems = new TreeMap<>();
    for (StoredBackup backup : state.catalog().backups()) {
      health.problem(backup).ifPresent(problem -> problems.put(backup.getNumber(), problem));
    }
    if (!problems.isEmpty()) {
      add(
          "backup-unrestorable",
          ("backup %d cannot be restored (%s)%s; 'byssus backup list' shows each problem. Repair"
                  + " the objects, or remove the backups with 'byssus backup delete'")
              .formatted(
                  problems.lastKey(),
                  problems.lastEntry().getValue(),
                  problems.size() == 1
                      ? ""
                      : ", nor can %d older backup(s)".formatted(problems.size() - 1)),
          problems.containsKey(last.orElseThrow().getNumber()));
    }
  }

  private void addFrozen() {
    int frozen = DefinitionRecovery.frozen(state).size();
    if (frozen > 0) {
      add(
          "definitions-frozen",
          "%d definition(s) are frozen, so their results are not updated; %s"
              .formatted(frozen, rebuildAdvice(state)),
          true);
      if (isBeforeTakeOver(state)) {
        add(
            "not-taken-over",
            "this restored cluster has not taken over the original, so a rebuild without --drill"
                + " can create replication slots in the original's databases; unless this is a"
                + " drill, stop the original for good, and run 'byssus admin take-over'",
            false);
      }
    }
  }

  /** The next step for frozen definitions. */
  static String rebuildAdvice(ControlPlaneState state) {
    return isBeforeTakeOver(state)
        ? "run 'byssus admin rebuild-definitions --drill' in a drill, which skips those that write"
            + " outside the cluster. Otherwise take over first, and omit --drill"
        : "run 'byssus admin rebuild-definitions'";
  }

  private static boolean isBeforeTakeOver(ControlPlaneState state) {
    Lineage lineage = Lineage.of(state.image());
    return !lineage.ancestors().isEmpty() && !lineage.takenOver();
  }

  private void addOverdue(Optional<StoredBackup> last, long nowMs) {
    long limitMs = 2 * config.every().toMillis() + OVERDUE_GRACE.toMillis();
    last.filter(backup -> nowMs - backup.getStartedMs() > limitMs)
        .ifPresent(
            backup ->
                add(
                    "backup-overdue",
                    ("the newest complete backup began at %s; 'byssus backup create' shows what a"
                            + " new one waits for")
                        .formatted(Instant.ofEpochMilli(backup.getStartedMs())),
                    true));
  }

  private void addHolds(Map<Integer, Hold> holds) {
    Map<Integer, String> reasons = new TreeMap<>();
    holds.forEach((shard, hold) -> reasons.put(shard, hold.reason()));
    add(
        "floor-held",
        "the log is not trimmed for ",
        reasons,
        holds.values().stream().anyMatch(hold -> hold.millis() > HOLD_GRACE.toMillis()));
  }

  private void add(String kind, String lead, Map<Integer, String> problems, boolean needsAction) {
    if (!problems.isEmpty()) {
      add(kind, lead + ShardProblems.text(problems), needsAction);
    }
  }

  private void add(String kind, String message, boolean needsAction) {
    status.addFindings(
        BackupFinding.newBuilder().setKind(kind).setMessage(message).setNeedsAction(needsAction));
  }
}
