package io.byssus.bench.cases;

import io.byssus.bench.engine.BenchCase;
import io.byssus.bench.engine.BenchCase.Ceiling;
import io.byssus.bench.engine.Conduct;
import io.byssus.bench.engine.Contender;
import io.byssus.bench.engine.Running;
import io.byssus.bench.engine.Target;
import io.byssus.bench.load.Records;
import io.byssus.bench.stage.BackupCluster;
import io.byssus.bench.stage.Once;
import io.byssus.bench.stage.Overwrites;
import io.byssus.bench.stage.Stage;
import io.byssus.bench.stage.StoredObjects;
import io.byssus.model.ByteCount;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * The cases of snapshots and backups. They take minutes, so they run only if they are named.
 *
 * <p>In each case the baseline is measured while the subject is prepared or measured, and its
 * contender only returns that figure. For example, the replay that {@code new-replica} compares
 * with also builds the replicas from which the snapshots are taken.
 */
final class Snapshots {
  private static final int OVERWRITES = 3;
  private static final int IDLE_SHARDS = 1_024;
  private static final int RECORDS_PER_IDLE_SHARD = 100;
  private static final Conduct ONCE = new Conduct(0, Integer.MAX_VALUE, 1, true);
  private static final Conduct LONG_TURNS = new Conduct(1, 2, 5, true);

  private final Stage stage;
  private final Overwrites writes;
  private final Once<BackupCluster> loaded = new Once<>();
  private Duration replay;
  private long firstBackupBytes;
  private SnapshotWrites snapshotWrites;

  private Snapshots(Stage stage) {
    this.stage = stage;
    this.writes =
        new Overwrites(
            new Records(stage.extent().held(), stage.records().valueBytes()), OVERWRITES);
  }

  static List<BenchCase> on(Stage stage) {
    Snapshots cases = new Snapshots(stage);
    // new-replica checks the loaded values, which write-during-snapshot then overwrites.
    return List.of(cases.idleBackup(), cases.newReplica(), cases.writeDuringSnapshot());
  }

  private BenchCase idleBackup() {
    return new BenchCase(
        "idle-backup",
        format(
            "size of the data files that a backup of %,d idle shards adds to the store",
            IDLE_SHARDS),
        "bytes",
        new Contender("backup of idle shards", this::idleShards),
        List.of(
            new Ceiling(
                new Contender("their first backup", () -> length -> firstBackupBytes),
                Target.atMost(0))),
        ONCE);
  }

  private BenchCase newReplica() {
    return new BenchCase(
        "new-replica",
        format(
            "time from an empty server's registration until its %d shards have caught up; they"
                + " hold %,d records, each overwritten %d times before the snapshot",
            Stage.SHARDS, writes.records().count(), OVERWRITES),
        "s",
        new Contender("replicas from snapshots", this::fromSnapshots),
        List.of(
            new Ceiling(
                new Contender("replay of the whole log", () -> length -> seconds(replay)),
                Target.atMost(0.2))),
        ONCE);
  }

  private BenchCase writeDuringSnapshot() {
    return new BenchCase(
        "write-during-snapshot",
        format(
            "throughput of streamed overwrites of %,d records while the server uploads snapshots"
                + " at the default store.rate",
            writes.records().count()),
        "writes/s",
        new Contender(
            "streamed writes during a snapshot",
            () -> {
              snapshotWrites = new SnapshotWrites(loaded(), writes.records(), stage::report);
              return snapshotWrites;
            }),
        List.of(
            new Ceiling(
                new Contender(
                    "the same writes without a snapshot",
                    () -> length -> snapshotWrites.usualRate(length)),
                Target.atLeast(0.8))),
        LONG_TURNS);
  }

  private Running idleShards() throws Exception {
    BackupCluster cluster = stage.newBackupCluster(IDLE_SHARDS);
    return Running.of(length -> backUpIdle(cluster), cluster);
  }

  private long backUpIdle(BackupCluster cluster) throws Exception {
    int count = IDLE_SHARDS * RECORDS_PER_IDLE_SHARD;
    cluster.load(new Overwrites(new Records(count, stage.records().valueBytes()), 0));
    cluster.awaitCaughtUp();
    takeFirstBackup(cluster);
    StoredObjects before = cluster.objects();
    firstBackupBytes = before.dataBytes();

    long begin = System.nanoTime();
    cluster.await(cluster.startBackup());
    Duration time = Duration.ofNanos(System.nanoTime() - begin);
    StoredObjects added = cluster.objects().since(before);
    if (added.snapshots() != IDLE_SHARDS) {
      throw new IllegalStateException(
          format("the backup added %d snapshots, expected %d", added.snapshots(), IDLE_SHARDS));
    }
    stage.report(
        format(
            "idle-backup: the backup took %.1f s, and uploaded %s of data files and %s of metadata",
            seconds(time),
            ByteCount.show(added.dataBytes()),
            ByteCount.show(added.bytes() - added.dataBytes())));
    return added.dataBytes();
  }

  private Running fromSnapshots() throws Exception {
    BackupCluster cluster = loaded();
    return length -> {
      cluster.destroyServer();
      Duration time = build(cluster, 0);
      writes.check(cluster.namespace());
      return seconds(time);
    };
  }

  /** The cluster that two cases share, with the records and a backup of them. */
  private BackupCluster loaded() throws Exception {
    return loaded.get(this::load);
  }

  private BackupCluster load() throws Exception {
    BackupCluster cluster = stage.newBackupCluster(Stage.SHARDS);
    cluster.destroyServer();
    stage.report(format("appending %,d writes to the log", writes.count()));
    cluster.load(writes);
    stage.report("replaying the log on an empty server");
    replay = build(cluster, writes.count());
    takeFirstBackup(cluster);
    return cluster;
  }

  /** The number of applied writes shows whether the server used the snapshots or the log. */
  private static Duration build(BackupCluster cluster, long expectedWrites) throws Exception {
    BackupCluster.Build build = cluster.buildServer();
    if (build.writes() != expectedWrites) {
      throw new IllegalStateException(
          format(
              "the new server replayed %,d writes, expected %,d", build.writes(), expectedWrites));
    }
    return build.time();
  }

  private void takeFirstBackup(BackupCluster cluster) throws InterruptedException {
    stage.report("taking the first backup");
    long begin = System.nanoTime();
    long bytes = cluster.takeFirstBackup().bytes();
    stage.report(
        format(
            "the first backup has %s and took %.1f s",
            ByteCount.show(bytes), (System.nanoTime() - begin) / 1e9));
  }

  private static double seconds(Duration time) {
    return time.toNanos() / 1e9;
  }

  private static String format(String pattern, Object... values) {
    return String.format(Locale.ROOT, pattern, values);
  }
}
