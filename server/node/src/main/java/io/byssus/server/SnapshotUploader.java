package io.byssus.server;

import com.google.protobuf.ByteString;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.internal.v1.SnapshotTask;
import io.byssus.runtime.DataDirectory;
import io.byssus.snapshots.DamagedObjectException;
import io.byssus.snapshots.ObjectStore;
import io.byssus.snapshots.Progress;
import io.byssus.snapshots.SnapshotStore;
import io.byssus.snapshots.SnapshotUpload;
import io.byssus.storage.NodeStorage;
import io.byssus.storage.Shard;
import io.byssus.storage.ShardCopy;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Uploads a snapshot of one replica. For one thread. */
final class SnapshotUploader {
  private final ObjectStore store;
  private final Path checkpoint;
  private final NodeStorage storage;
  private final DamageReports damage;
  private final Clock clock;
  // A data file never changes while its database is open, so it is verified and hashed only once.
  private final Map<Shard, Map<String, ByteString>> hashes = new WeakHashMap<>();

  SnapshotUploader(
      ObjectStore store, Path work, NodeStorage storage, DamageReports damage, Clock clock) {
    this.store = store;
    this.checkpoint = work.resolve("checkpoint");
    this.storage = storage;
    this.damage = damage;
    this.clock = clock;
  }

  /**
   * Runs a task.
   *
   * @param pace receives the size of all that is read or uploaded
   */
  ShardSnapshot upload(Shard shard, SnapshotTask task, Progress pace) throws IOException {
    DataDirectory.deleteTree(checkpoint);
    Files.createDirectories(checkpoint.getParent());
    try {
      shard.checkpoint(checkpoint);
      List<Path> files;
      try (Stream<Path> listed = Files.list(checkpoint)) {
        files = listed.sorted().toList();
      }
      ShardCopy copy = readCheckpoint(shard);
      SnapshotStore objects =
          new SnapshotStore(store, copy.identity().clusterId(), task.getShard());
      SnapshotUpload upload = new SnapshotUpload(objects, task.getSequence());
      long startedMs = clock.millis();
      boolean reuses = reuse(task, objects, upload, pace);
      return addAll(shard, files, upload, pace)
          .setShard(task.getShard())
          .setBackup(task.getBackup())
          .setIncarnation(copy.incarnation())
          .setNextOffset(copy.nextOffset())
          .setLeaderEpoch(copy.leaderEpoch())
          .setClockMs(copy.clockMillis())
          .setScrubbedMs(reuses && !task.getScrub() ? task.getBase().getScrubbedMs() : startedMs)
          .build();
    } finally {
      DataDirectory.deleteTree(checkpoint);
    }
  }

  private ShardCopy readCheckpoint(Shard shard) throws IOException {
    try {
      return ShardCopy.read(checkpoint, storage);
    } catch (IOException e) {
      shard.integrity().verifyAll(bytes -> {});
      throw e;
    }
  }

  /** Without the scrub, every later snapshot would inherit an object that the store has damaged. */
  private boolean reuse(
      SnapshotTask task, SnapshotStore objects, SnapshotUpload upload, Progress pace)
      throws IOException {
    if (!task.hasBase()) {
      return false;
    }
    try {
      objects.verify(task.getBase(), task.getScrub(), pace);
      upload.reuse(objects.manifest(task.getBase()));
      return true;
    } catch (DamagedObjectException e) {
      damage.add(task.getShard(), e);
      return false;
    }
  }

  private ShardSnapshot.Builder addAll(
      Shard shard, List<Path> files, SnapshotUpload upload, Progress pace) throws IOException {
    Map<String, ByteString> known = hashes.computeIfAbsent(shard, key -> new HashMap<>());
    known
        .keySet()
        .retainAll(
            files.stream().map(file -> file.getFileName().toString()).collect(Collectors.toSet()));
    String name = "";
    try {
      for (Path file : files) {
        name = file.getFileName().toString();
        if (!ShardCopy.isDataFile(file)) {
          upload.add(file, SnapshotUpload.hash(file, pace), false);
        } else if (!known.containsKey(name)) {
          ShardCopy.verifyDataFile(file);
          known.put(name, SnapshotUpload.hash(file, pace));
          upload.add(file, known.get(name), true);
        } else if (upload.add(file, known.get(name), true)) {
          // The disk may have damaged the file since it was hashed.
          ShardCopy.verifyDataFile(file);
          pace.advance(Files.size(file));
        }
      }
      return upload.finish();
    } catch (IOException e) {
      try {
        upload.discard();
      } catch (IOException alsoFailed) {
        // The control plane deletes the rest after the shard's next snapshot.
        e.addSuppressed(alsoFailed);
      }
      // The store also refuses a file that no longer has its hash.
      if (!(e instanceof InterruptedIOException) && shard.integrity().isDamaged(name)) {
        throw new IOException("the replica's file " + name + " is damaged", e);
      }
      throw e;
    }
  }
}
