package io.byssus.snapshots;

import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.internal.v1.StoredBackup;
import io.byssus.proto.operations.v1.OperationProgress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Checks that a backup can be restored. {@link #progress} may be called from any thread. */
public final class BackupVerification {
  private static final int MAX_NAMED = 20;

  private final BackupStore backups;
  private final long number;
  private final boolean deep;
  private final List<String> problems = new ArrayList<>();
  private final Map<Integer, DamagedObjectException> damagedShards = new TreeMap<>();
  private volatile OperationProgress progress = OperationProgress.getDefaultInstance();

  /**
   * Prepares the check.
   *
   * @param deep whether every object is read and hashed, besides checking its presence and size
   */
  public BackupVerification(BackupStore backups, long number, boolean deep) {
    this.backups = backups;
    this.number = number;
    this.deep = deep;
  }

  /**
   * Runs the check once.
   *
   * @return whether the backup is intact
   * @throws IOException if the store is unavailable, or the observer aborts the check
   */
  public boolean run(Progress observer) throws IOException {
    StoredBackup backup;
    try {
      backup = backups.read(number).getBackup();
    } catch (DamagedObjectException e) {
      problems.add(e.getMessage());
      return false;
    }
    progress =
        OperationProgress.newBuilder()
            .setTotal(backup.getSnapshotsCount())
            .setUnit("shards")
            .setStep(deep ? "reading every object" : "checking objects and sizes")
            .build();
    for (ShardSnapshot snapshot : backup.getSnapshotsList()) {
      try {
        backups.shard(snapshot.getShard()).verify(snapshot, deep, observer);
      } catch (DamagedObjectException e) {
        problems.add(e.getMessage());
        damagedShards.put(snapshot.getShard(), e);
      }
      progress =
          progress.toBuilder().setDone(progress.getDone() + 1).setProblems(problems.size()).build();
    }
    return problems.isEmpty();
  }

  /** The shards that were checked so far, and how many of them are damaged. */
  public OperationProgress progress() {
    return progress;
  }

  /** The problems that {@link #run} found. */
  public List<String> problems() {
    return List.copyOf(problems);
  }

  /** The first damaged object of each shard that {@link #run} found. */
  public Map<Integer, DamagedObjectException> damagedShards() {
    return damagedShards;
  }

  /** Describes the result of {@link #run}, with the first damaged object of each shard. */
  public String summary() {
    if (problems.isEmpty()) {
      return "backup %d is intact: all objects of %d shards %s"
          .formatted(
              number,
              progress.getTotal(),
              deep ? "have the right hash" : "exist and have the right size");
    }
    int more = problems.size() - MAX_NAMED;
    return ("backup %d cannot be restored. If a running cluster finds this with 'byssus backup"
            + " verify --deep', it replaces its newest backup:\n%s%s")
        .formatted(
            number,
            String.join("\n", problems.subList(0, Math.min(problems.size(), MAX_NAMED))),
            more > 0 ? "\nand objects of " + more + " more shards" : "");
  }
}
