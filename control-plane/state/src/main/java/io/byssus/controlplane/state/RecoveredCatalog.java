package io.byssus.controlplane.state;

import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.CompletedTakeOver;
import io.byssus.proto.internal.v1.ControlSnapshot;
import io.byssus.proto.internal.v1.ShardCatalog;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.internal.v1.SkippedNumbers;
import io.byssus.proto.internal.v1.SnapshotCatalog;
import io.byssus.proto.internal.v1.StoredBackup;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The snapshot catalog after a lost majority: the survivor's, extended by every backup in the
 * store. Pure. Garbage collection deletes what the catalog does not list, so the survivor's catalog
 * alone would destroy the backups that it missed.
 */
final class RecoveredCatalog {
  private static final long SKIPPED_BACKUPS = 10_000;
  private static final long SKIPPED_SEQUENCES = 1_000_000;

  private RecoveredCatalog() {}

  /**
   * @param cluster the recovered cluster, whose log the survivor may not have seen
   * @param stored the backups whose files are in the store
   */
  static SnapshotCatalog of(
      ControlPlaneState survivor, Cluster cluster, List<StoredBackup> stored) {
    SnapshotCatalog.Builder catalog = merge(survivor, cluster, stored, true);
    return catalog.setClaim(survivor.catalog().claim().toBuilder().setRecovered(true)).build();
  }

  /**
   * The catalog of a fenced cluster that has taken over its folder. It keeps the other cluster's
   * backups, but builds no replica from them, because that cluster may have followed another log.
   */
  static Catalog takenOver(ControlPlaneState state, CompletedTakeOver takeOver) {
    Cluster cluster = state.image().cluster().orElseThrow();
    SnapshotCatalog.Builder catalog =
        merge(state, cluster, takeOver.getBackupsList(), false).setClaim(takeOver.getClaim());
    return Catalog.of(ControlSnapshot.newBuilder().setCatalog(catalog).build());
  }

  private static SnapshotCatalog.Builder merge(
      ControlPlaneState survivor, Cluster cluster, List<StoredBackup> stored, boolean sameHistory) {
    Catalog known = survivor.catalog();
    NavigableMap<Long, StoredBackup> backups = new TreeMap<>();
    stored.forEach(backup -> backups.put(backup.getNumber(), backup));
    long newestFile = backups.isEmpty() ? 0 : backups.lastKey();
    // A backup without a file has expired if a later one exists. Otherwise the store may be wrong.
    known.backups().stream()
        .filter(backup -> backup.getStored() && backup.getNumber() > newestFile)
        .forEach(backup -> backups.put(backup.getNumber(), backup));
    SnapshotCatalog.Builder catalog = SnapshotCatalog.newBuilder().addAllBackups(backups.values());

    int incarnation = LogSwitch.incarnation(cluster);
    Cluster before = survivor.image().cluster().orElseThrow();
    boolean sameLog =
        LogSwitch.incarnation(before) == incarnation
            && (!before.hasLog() || before.getLog().equals(cluster.getLog()));
    long lastSequence = 0;
    for (int shard = 0; shard < cluster.getShardCount(); shard++) {
      // In a later log, a snapshot of the survivor's log would be taken for the origin.
      ShardCatalog own = sameLog ? known.shard(shard) : ShardCatalog.getDefaultInstance();
      NavigableMap<Long, ShardSnapshot> snapshots = new TreeMap<>();
      own.getSnapshotsList().forEach(snapshot -> snapshots.put(snapshot.getSequence(), snapshot));
      long first = snapshots.isEmpty() ? 0 : snapshots.firstKey();
      lastSequence = Math.max(lastSequence, known.nextSequence(shard));
      for (StoredBackup backup : backups.values()) {
        ShardSnapshot snapshot = backup.getSnapshots(shard);
        lastSequence = Math.max(lastSequence, snapshot.getSequence());
        if (sameHistory
            && snapshot.getIncarnation() == incarnation
            && snapshot.getSequence() >= first) {
          // It replaces a snapshot with the same sequence that the survivor never committed.
          snapshots.put(snapshot.getSequence(), snapshot);
        }
      }
      if (!snapshots.isEmpty()) {
        catalog.addShards(
            own.toBuilder().setShard(shard).clearSnapshots().addAllSnapshots(snapshots.values()));
      }
    }
    long lastBackup = Math.max(known.lastBackup(), newestFile);
    return catalog
        .setLastBackup(lastBackup + SKIPPED_BACKUPS)
        .setSkipped(
            SkippedNumbers.newBuilder()
                .setLastSequence(lastSequence + SKIPPED_SEQUENCES)
                .setFirstBackup(newestFile + 1)
                .setLastBackup(lastBackup + SKIPPED_BACKUPS));
  }
}
