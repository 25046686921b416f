package io.byssus.snapshots;

import com.google.common.base.Throwables;
import io.byssus.clustermap.Threads;
import io.byssus.proto.admin.v1.Backup;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.internal.v1.StoredBackup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.stream.Collectors;

/**
 * The backups of one cluster, read from the store alone.
 *
 * @param backups the backups whose files are readable, oldest first
 * @param damagedFiles the problem of each other file
 */
public record BackupSurvey(List<StoredBackup> backups, List<String> damagedFiles) {
  private static final int PARALLEL_SHARDS = 32;

  /** Copies the lists. */
  public BackupSurvey {
    backups = List.copyOf(backups);
    damagedFiles = List.copyOf(damagedFiles);
  }

  /** Reads the files of some backups. A damaged file does not hide the others. */
  public static BackupSurvey read(BackupStore store, Collection<Long> numbers) throws IOException {
    List<StoredBackup> backups = new ArrayList<>();
    List<String> damaged = new ArrayList<>();
    for (long number : numbers) {
      try {
        // The file's existence proves that the backup is stored.
        backups.add(store.read(number).getBackup().toBuilder().setStored(true).build());
      } catch (DamagedObjectException e) {
        // A missing file has expired since the listing.
        if (e.isCorrupt()) {
          damaged.add(e.getMessage());
        }
      }
    }
    return new BackupSurvey(backups, damaged);
  }

  /** Describes the backups without checking their objects. */
  public List<Backup> describe(BackupStore store) {
    return backups.stream().map(store::describe).toList();
  }

  /** Describes the backups, each with its first missing, archived or marked object. */
  public List<Backup> check(BackupStore store) throws IOException, InterruptedException {
    Map<ShardSnapshot, String> problems = problems(store);
    // A running cluster deletes the file of an expired backup before its objects.
    Set<Long> remaining = store.numbers();
    return backups.stream()
        .filter(backup -> remaining.contains(backup.getNumber()))
        .map(
            backup ->
                store.describe(backup).toBuilder()
                    .setProblem(
                        backup.getSnapshotsList().stream()
                            .map(problems::get)
                            .filter(Objects::nonNull)
                            .findFirst()
                            .orElse(""))
                    .build())
        .toList();
  }

  /** The distinct snapshots of the backups, by shard. */
  Map<Integer, Set<ShardSnapshot>> snapshots() {
    return backups.stream()
        .flatMap(backup -> backup.getSnapshotsList().stream())
        .collect(Collectors.groupingBy(ShardSnapshot::getShard, Collectors.toSet()));
  }

  private Map<ShardSnapshot, String> problems(BackupStore store)
      throws IOException, InterruptedException {
    Map<ShardSnapshot, String> problems = new HashMap<>();
    ExecutorService threads = Threads.pool("backup-survey", PARALLEL_SHARDS);
    try {
      List<Future<Map<ShardSnapshot, String>>> shards = new ArrayList<>();
      snapshots()
          .forEach(
              (shard, all) -> shards.add(threads.submit(() -> problems(store.shard(shard), all))));
      for (Future<Map<ShardSnapshot, String>> shard : shards) {
        problems.putAll(shard.get());
      }
      return problems;
    } catch (ExecutionException e) {
      Throwables.throwIfInstanceOf(e.getCause(), IOException.class);
      throw new IllegalStateException(e);
    } finally {
      threads.shutdownNow();
    }
  }

  private static Map<ShardSnapshot, String> problems(
      SnapshotStore objects, Set<ShardSnapshot> snapshots) throws IOException {
    Map<ShardSnapshot, String> problems = new HashMap<>();
    Map<String, Long> listing = objects.list();
    for (ShardSnapshot snapshot : snapshots) {
      try {
        objects.requireComplete(objects.manifest(snapshot), listing);
      } catch (DamagedObjectException e) {
        problems.put(snapshot, e.getMessage());
      }
    }
    return problems;
  }
}
