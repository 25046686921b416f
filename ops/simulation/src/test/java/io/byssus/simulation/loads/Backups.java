package io.byssus.simulation.loads;

import com.google.protobuf.ByteString;
import io.byssus.proto.internal.v1.ShardCatalog;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.internal.v1.TailRecord;
import io.byssus.runtime.DataDirectory;
import io.byssus.server.restore.TailApplier;
import io.byssus.snapshots.Progress;
import io.byssus.storage.PendingLoad;
import io.byssus.storage.Shard;
import io.byssus.storage.ShardCopy;
import io.byssus.storage.StorageSeat;
import io.byssus.wal.HaltReason;
import io.byssus.wal.LogEntry;
import io.byssus.wal.ReplayHaltedException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Takes backups, raises the floors, and restores from the snapshots. */
final class Backups {
  private final World world;

  /** Of the running backup: the logs' ends and the current table when it began. */
  private List<Integer> ends = List.of();

  private int table;
  private int shardsDone;

  Backups(World world) {
    this.world = world;
  }

  private ShardCatalog catalog(int shard) {
    return world.leader.state.catalog().shard(shard);
  }

  long floor(int shard) {
    return catalog(shard).getFloor();
  }

  long newestOffset(int shard) {
    return newest(shard).map(ShardSnapshot::getNextOffset).orElse(0L);
  }

  private Optional<ShardSnapshot> newest(int shard) {
    return world.leader.state.catalog().newest(shard);
  }

  private Path directory(ShardSnapshot snapshot) {
    return world.directory.resolve(
        "snapshot-" + snapshot.getShard() + "-" + snapshot.getSequence());
  }

  void installNewest(int shard, Path target) throws IOException {
    download(newest(shard).orElseThrow(), target);
    ShardCopy.prepare(target, World.identity(shard), 1, world.node);
  }

  private void download(ShardSnapshot snapshot, Path target) throws IOException {
    DataDirectory.deleteTree(target);
    Files.createDirectory(target);
    try (Stream<Path> files = Files.list(directory(snapshot))) {
      for (Path file : files.toList()) {
        Files.copy(file, target.resolve(file.getFileName()));
      }
    }
  }

  void backUp() throws IOException {
    if (ends.isEmpty()) {
      if (world.chance(0.3)) {
        world.leader.submit(
            command ->
                command.getStartBackupBuilder().setScheduled(true).setKeepMs(Leader.KEEP_MILLIS));
        ends = world.logs.stream().map(ShardLog::end).toList();
        table =
            world.leader.image().namespace(Leader.NAME).orElseThrow().getRules().getNamespaceId();
        shardsDone = 0;
      }
    } else if (shardsDone < World.SHARDS) {
      snapshot(shardsDone);
    } else {
      ends = List.of();
      restoreCluster(world.random.nextInt(World.SHARDS));
    }
  }

  private void snapshot(int shard) throws IOException {
    Optional<ModelReplica> source =
        replicas(shard)
            .filter(replica -> replica.serves() && replica.shard.nextOffset() >= ends.get(shard))
            .findFirst();
    if (source.isEmpty()) {
      return;
    }
    ShardSnapshot snapshot =
        ShardSnapshot.newBuilder()
            .setShard(shard)
            .setSequence(world.leader.state.catalog().nextSequence(shard))
            .setIncarnation(1)
            .setNextOffset(source.get().shard.nextOffset())
            .setBackup(world.leader.state.catalog().lastBackup())
            .build();
    source.get().shard.checkpoint(directory(snapshot));
    world.leader.submit(command -> command.getRecordSnapshotsBuilder().addSnapshots(snapshot));
    raiseFloor(shard);
    shardsDone++;
  }

  /** A replica that is overtaken installs a snapshot, and so loses the files that it has built. */
  private void raiseFloor(int shard) {
    long limit =
        replicas(shard)
            .filter(replica -> replica.isUp() || (world.rots && replica.server != World.STANDBY))
            .mapToLong(replica -> replica.shard.nextOffset())
            .min()
            .orElseThrow();
    catalog(shard).getSnapshotsList().stream()
        .filter(snapshot -> snapshot.getNextOffset() <= limit)
        .reduce((earlier, later) -> later)
        .ifPresent(
            floor ->
                world.leader.submit(
                    command ->
                        command
                            .getRaiseFloorsBuilder()
                            .setIncarnation(1)
                            .putSequences(shard, floor.getSequence())));
  }

  private Stream<ModelReplica> replicas(int shard) {
    return world.replicas.stream().filter(replica -> replica.number == shard);
  }

  /** Restores a shard of the last backup, with its tail, into a cluster that has no parts. */
  private void restoreCluster(int shard) throws IOException {
    ShardLog log = world.logs.get(shard);
    Path copy = world.directory.resolve("restored");
    download(newest(shard).orElseThrow(), copy);
    if (world.on(Rule.RESTORE_FORGETS)) {
      writeTail(log.entries.subList((int) newestOffset(shard), log.end()), copy);
      TailApplier.apply(copy, world.node, Progress.NONE);
    }
    Shard restored = Shard.open(copy, World.identity(shard), world.node);
    try {
      Invariant.BACKUPS_NEED_NO_PARTS.require(replay(restored, log).isEmpty(), "shard " + shard);
      log.check(restored, id -> id == table);
    } finally {
      StorageSeat.crash(restored);
    }
    world.count("restored backups");
  }

  private static void writeTail(List<LogEntry> entries, Path copy) throws IOException {
    try (OutputStream out = Files.newOutputStream(copy.resolve("tail-0"))) {
      for (LogEntry entry : entries) {
        TailRecord.newBuilder()
            .setOffset(entry.offset())
            .setAppendTimeMs(entry.appendTimeMillis())
            .setValue(ByteString.copyFrom(entry.bytes()))
            .build()
            .writeDelimitedTo(out);
      }
    }
  }

  /** Restores a shard to the present, from the oldest snapshot that its log continues. */
  void restoreToNow() throws IOException {
    int shard = world.random.nextInt(World.SHARDS);
    if (floor(shard) == 0 || !world.chance(0.1)) {
      return;
    }
    Path copy = world.directory.resolve("restored");
    download(catalog(shard).getSnapshots(0), copy);
    ShardLog log = world.logs.get(shard);
    Shard restored = Shard.open(copy, World.identity(shard), world.node);
    try {
      for (var load = replay(restored, log); load.isPresent(); load = replay(restored, log)) {
        Optional<String> error = Builds.run(world, shard, restored, load.get());
        if (error.isPresent()) {
          Invariant.NEEDED_PARTS_STAY.require(
              world.loaders.damaged.contains(load.get().id()), error.get());
          return;
        }
        world.count("restores across a mark");
      }
      log.check(restored, id -> true);
    } finally {
      StorageSeat.crash(restored);
    }
  }

  /** Applies the log up to its end, or up to the mark of the returned load. */
  private static Optional<PendingLoad> replay(Shard shard, ShardLog log) {
    try {
      shard.apply(log.entries.subList((int) shard.nextOffset(), log.end()));
    } catch (ReplayHaltedException e) {
      if (e.reason() != HaltReason.LOAD_NOT_BUILT) {
        throw e;
      }
    }
    return shard.loads().awaited();
  }
}
