package io.byssus.snapshots;

import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.internal.v1.SnapshotFile;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;

/** Deletes a backup of a cluster that no longer runs, and so collects no garbage itself. */
public final class BackupDeletion {
  private BackupDeletion() {}

  /**
   * Deletes the objects that no other backup uses, and then the backup's file, so that a repeated
   * call completes an interrupted one.
   *
   * @param progress receives 1 for each shard
   * @throws IOException also if the file of another backup is damaged
   */
  public static void run(
      BackupStore store, long number, int shards, StoreGuard guard, Progress progress)
      throws IOException {
    NavigableSet<Long> others = store.numbers();
    others.remove(number);
    BackupSurvey kept = BackupSurvey.read(store, others);
    if (kept.damagedFiles().isEmpty()) {
      Map<Integer, Set<ShardSnapshot>> snapshots = kept.snapshots();
      for (int shard = 0; shard < shards; shard++) {
        collect(store.shard(shard), snapshots.getOrDefault(shard, Set.of()), guard);
        progress.advance(1);
      }
    } else if (BackupSurvey.read(store, List.of(number)).damagedFiles().isEmpty()) {
      throw new IOException(
          kept.damagedFiles().get(0)
              + ", so the objects of that backup are unknown; repair or delete it first");
    }
    guard.requireOwnership();
    store.delete(number);
  }

  private static void collect(SnapshotStore objects, Set<ShardSnapshot> kept, StoreGuard guard)
      throws IOException {
    Set<String> garbage = new HashSet<>(objects.list().keySet());
    garbage.removeIf(object -> SnapshotStore.sequenceOf(object).isEmpty());
    for (ShardSnapshot snapshot : kept) {
      garbage.remove(SnapshotStore.manifestOf(snapshot));
      try {
        for (SnapshotFile file : objects.manifest(snapshot).getFilesList()) {
          garbage.remove(file.getObject());
          garbage.remove(SnapshotStore.damageMarkOf(file.getObject()));
        }
      } catch (DamagedObjectException e) {
        // The manifest can be repaired from a copy, and may name any object that is not newer.
        garbage.removeIf(
            object -> SnapshotStore.sequenceOf(object).orElseThrow() <= snapshot.getSequence());
      }
    }
    guard.requireOwnership();
    for (String object : garbage) {
      objects.delete(object);
    }
  }
}
