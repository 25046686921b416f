package io.byssus.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.proto.internal.v1.DamagedObject;
import io.byssus.proto.internal.v1.HeartbeatRequest;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.internal.v1.SnapshotFile;
import io.byssus.proto.internal.v1.SnapshotTask;
import io.byssus.snapshots.ObjectStore;
import io.byssus.snapshots.Progress;
import io.byssus.snapshots.SnapshotStore;
import io.byssus.snapshots.StoreConfig;
import io.byssus.storage.NodeStorage;
import io.byssus.storage.Shard;
import io.byssus.storage.ShardCopy;
import io.byssus.storage.ShardDump;
import io.byssus.storage.StorageConfig;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotUploaderTest {
  @TempDir Path directory;
  private final NodeStorage storage = new NodeStorage(StorageConfig.DEFAULT);
  private final DamageReports damage = new DamageReports(() -> 0);
  private AppliedReplica source;
  private SnapshotStore objects;
  private SnapshotUploader uploader;

  @BeforeEach
  void open() throws IOException {
    source = replica("shard", "first");
    ObjectStore store =
        StoreConfig.of(Files.createDirectory(directory.resolve("store")).toUri().toString()).open();
    objects = new SnapshotStore(store, "cluster", 0);
    uploader =
        new SnapshotUploader(store, directory.resolve("work"), storage, damage, Clock.systemUTC());
  }

  @AfterEach
  void close() {
    source.close();
    storage.close();
  }

  private AppliedReplica replica(String name, String key) {
    AppliedReplica replica = new AppliedReplica(directory.resolve(name), System::nanoTime);
    replica.put(key, "", 100);
    replica.apply();
    return replica;
  }

  private static SnapshotTask.Builder first() {
    return SnapshotTask.newBuilder().setSequence(1).setBackup(4);
  }

  /** The task that follows a snapshot, which was last read at time 1. */
  private static SnapshotTask.Builder after(ShardSnapshot base) {
    return SnapshotTask.newBuilder()
        .setSequence(base.getSequence() + 1)
        .setBase(base.toBuilder().setScrubbedMs(1));
  }

  private ShardSnapshot upload(SnapshotTask.Builder task) throws IOException {
    return uploader.upload(source.replica.open(), task.build(), Progress.NONE);
  }

  private List<String> dataObjects(ShardSnapshot snapshot) throws IOException {
    return objects.manifest(snapshot).getFilesList().stream()
        .map(SnapshotFile::getObject)
        .filter(object -> object.endsWith(".sst"))
        .toList();
  }

  private void assertRestores(ShardSnapshot snapshot, AppliedReplica expected) throws IOException {
    Path copy = Files.createTempDirectory(directory, "download");
    objects.download(snapshot, copy, Progress.NONE);
    try (Shard shard = Shard.open(copy, ShardCopy.read(copy, storage).identity(), storage);
        ShardDump found = shard.dump();
        ShardDump wanted = expected.replica.open().dump()) {
      assertEquals(wanted.digest(), found.digest());
    }
  }

  private List<DamagedObject> reported() {
    HeartbeatRequest.Builder heartbeat = HeartbeatRequest.newBuilder();
    damage.report(heartbeat);
    return heartbeat.getDamagedObjectsList();
  }

  private Path fileOf(String object) {
    return directory.resolve("store/cluster/shards/0").resolve(object);
  }

  private static void corrupt(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[20] ^= 1;
    Files.write(file, bytes, StandardOpenOption.WRITE);
  }

  @Test
  void aSnapshotHoldsUnflushedRecordsAndStatesItsPosition() throws IOException {
    ShardSnapshot snapshot = upload(first());

    assertEquals(1, snapshot.getIncarnation());
    assertEquals(2, snapshot.getNextOffset());
    assertEquals(source.replica.lastLeaderEpoch(), snapshot.getLeaderEpoch());
    assertEquals(source.replica.open().clockMillis(), snapshot.getClockMs());
    assertEquals(4, snapshot.getBackup());
    assertRestores(snapshot, source);
    assertFalse(Files.exists(directory.resolve("work/checkpoint")));
  }

  @Test
  void anIdleShardUploadsNoDataFileEvenThoughItKeepsReachingTheEndOfTheLog() throws IOException {
    source.replica.logEnd(2, System.nanoTime());
    ShardSnapshot base = upload(first());
    source.replica.open().atEnd(source.replica.open().lastAtEndMillis() + 60_000);

    ShardSnapshot idle = upload(after(base));

    assertEquals(0, idle.getNewDataBytes());
    assertEquals(dataObjects(base), dataObjects(idle));
    assertEquals(1, idle.getScrubbedMs());
    assertRestores(idle, source);
  }

  @Test
  void onlyNewDataFilesAreUploaded() throws IOException {
    ShardSnapshot base = upload(first());
    source.put("second", "", 100);
    source.apply();

    ShardSnapshot next = upload(after(base));

    List<String> added = new ArrayList<>(dataObjects(next));
    added.removeAll(dataObjects(base));
    assertEquals(1, added.size(), added.toString());
    assertEquals(Files.size(fileOf(added.get(0))), next.getNewDataBytes());
    assertRestores(next, source);
  }

  @Test
  void equallyNamedFilesOfAnotherReplicaAreNotReused() throws IOException {
    ShardSnapshot base = upload(first());

    try (AppliedReplica other = replica("other", "different")) {
      assertRestores(
          uploader.upload(other.replica.open(), after(base).build(), Progress.NONE), other);
    }
  }

  @Test
  void aScrubOfAnIntactSnapshotRenewsItsTimeAndUploadsNoDataFile() throws IOException {
    ShardSnapshot base = upload(first());

    ShardSnapshot scrubbed = upload(after(base).setScrub(true));

    assertEquals(0, scrubbed.getNewDataBytes());
    assertNotEquals(1, scrubbed.getScrubbedMs());
    assertEquals(List.of(), reported());
  }

  @Test
  void aScrubReportsACorruptObjectAndUploadsEverything() throws IOException {
    ShardSnapshot base = upload(first());
    String object = dataObjects(base).get(0);
    corrupt(fileOf(object));

    ShardSnapshot full = upload(after(base).setScrub(true));

    assertEquals(
        List.of(DamagedObject.newBuilder().setObject(object).setCorrupt(true).build()), reported());
    assertEquals(base.getNewDataBytes(), full.getNewDataBytes());
    assertRestores(full, source);
  }

  @Test
  void aMissingObjectIsReplacedWithoutAScrub() throws IOException {
    ShardSnapshot base = upload(first());
    String object = dataObjects(base).get(0);
    objects.delete(object);

    assertRestores(upload(after(base)), source);

    assertEquals(List.of(DamagedObject.newBuilder().setObject(object).build()), reported());
  }

  @Test
  void aFileThatTheDiskDamagedAfterItWasHashedFailsTheUploadAndLeavesNothing() throws IOException {
    ShardSnapshot base = upload(first());
    Map<String, Long> before = objects.list();
    List<String> data = dataObjects(base);
    corrupt(directory.resolve("shard").resolve(fileOf(data.get(data.size() - 1)).getFileName()));

    IOException failure = assertThrows(IOException.class, () -> upload(after(base).clearBase()));

    assertTrue(
        failure.getMessage().matches("(?s).*(is damaged|Corruption|checksum).*"),
        failure.getMessage());
    assertEquals(before, objects.list());
    List<String> causes = new ArrayList<>();
    source.replica.open().integrity().onDamage(causes::add);
    assertEquals(1, causes.size(), "the replica must halt");
  }

  @Test
  void anAbandonedUploadLeavesNothing() throws IOException {
    Progress abort =
        bytes -> {
          if (!objects.list().isEmpty()) {
            throw new InterruptedIOException();
          }
        };

    assertThrows(
        InterruptedIOException.class,
        () -> uploader.upload(source.replica.open(), first().build(), abort));

    assertEquals(Map.of(), objects.list());
    assertFalse(Files.exists(directory.resolve("work/checkpoint")));
  }
}
