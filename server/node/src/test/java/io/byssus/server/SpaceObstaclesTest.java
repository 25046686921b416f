package io.byssus.server;

import static io.byssus.server.ServedShard.ANOTHER_NAMESPACE;
import static io.byssus.server.ServedShard.NAMESPACE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.proto.admin.v1.NamespaceState;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.proto.admin.v1.ServerSpace;
import io.byssus.proto.log.v1.Operation;
import io.byssus.storage.ShardDump;
import io.byssus.testkit.SmallDisk;
import io.byssus.wal.ReplayHaltedException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Work that frees space ends, or reports what it waits for. */
@Tag("slow")
final class SpaceObstaclesTest {
  private static final int MIB = 1 << 20;

  @TempDir private Path data;
  private final SplittableRandom random = new SplittableRandom(1);
  private SmallDisk disk;
  private ServedShard shard;
  private SpaceLoop loop;
  private ServerSpaceService service;

  private void start(Duration stallTimeout) throws Exception {
    shard = new ServedShard(data);
    loop =
        new SpaceLoop(shard.host, data.resolve("shards").toFile()::getUsableSpace, stallTimeout)
            .start();
    service = new ServerSpaceService(data, () -> shard.map, shard.host, shard.storage, loop);
  }

  @AfterEach
  void close() {
    if (loop != null) {
      loop.close();
      shard.close();
    }
    if (disk != null) {
      disk.close();
    }
  }

  private void write(int namespace, int key, Operation.Builder operation) {
    long position = shard.write(namespace, shard.nextStamp(), "k" + key, operation.build());
    await(space -> shard.host.replica(0).hasApplied(position));
  }

  private void put(int namespace, int mebibytes) {
    for (int i = 0; i < 2 * mebibytes; i++) {
      byte[] value = new byte[MIB / 2];
      random.nextBytes(value);
      write(namespace, i, Operation.newBuilder().setPut(ByteString.copyFrom(value)));
    }
  }

  private ServerSpace await(Predicate<ServerSpace> condition) {
    return Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .pollInterval(Duration.ofMillis(20))
        .until(
            () -> {
              shard.host.follow(shard.map);
              return service.measure().getServer();
            },
            condition);
  }

  private void awaitObstacle(String text) {
    await(space -> space.getObstaclesList().toString().contains(text));
  }

  private ServerSpace awaitEnd() {
    return await(space -> space.getPendingCompactions() == 0);
  }

  @Test
  void aCompactionNamesTheDumpThatItWaitsFor() throws Exception {
    start(SpaceLoop.STALL_TIMEOUT);
    try (ShardDump dump = shard.host.replica(0).open().dump()) {
      put(NAMESPACE, 1);
      loop.compact(0);
      awaitObstacle("shard 0: freeing space waits for an export");
    }
    assertEquals(List.of(), awaitEnd().getFailedCompactionsList());
  }

  @Test
  void withoutTheLogACompactionFreesWhatItCanAndEnds() throws Exception {
    start(Duration.ofSeconds(3));
    put(NAMESPACE, 2);
    shard.host.replica(0).open().flush();
    // The namespace keeps three versions of each of the four records.
    for (int i = 0; i < 3 * 4; i++) {
      write(NAMESPACE, i % 4, Operation.newBuilder().setPut(ByteString.EMPTY));
    }
    shard.stopLog();

    loop.compact(0);

    awaitObstacle("waits for the replica to catch up");
    ServerSpace end = awaitEnd();
    assertTrue(end.getFailedCompactions(0).contains("before the end of the log"), end::toString);
    assertTrue(end.getReplicaBytes() < MIB, end::toString);
  }

  /** The purged namespace shares its only file with live records that exceed the reserve. */
  @Test
  void aRemovalThatLacksSpaceReportsItAndResumesWithTheSpace() throws Exception {
    disk = SmallDisk.mount(data.resolve("shards"), 40);
    start(SpaceLoop.STALL_TIMEOUT);
    put(NAMESPACE, 6);
    put(ANOTHER_NAMESPACE, 6);
    loop.compact(0);
    awaitEnd();
    await(space -> space.getReserveBytes() >= DiskReserve.MIN_BYTES);
    disk.fill();
    shard.tellNamespace(ANOTHER_NAMESPACE, NamespaceState.DROPPING);
    put(ANOTHER_NAMESPACE, 1);
    Replica replica = shard.host.replica(0);
    var failure = assertThrows(ReplayHaltedException.class, replica.open()::flush);
    replica.halted(failure.reason(), failure.getMessage());

    awaitObstacle("shard 0: the removal of purged records waits for 10");

    // The replica resumes and applies the drop, whose removal fails too.
    disk.remount("size=45m");
    await(space -> isWritable());
    await(space -> isWritable() && hasUnremovedRecords());
    awaitObstacle("shard 0: the removal of purged records waits for 10");

    disk.remount("size=51m");

    ServerSpace end = await(space -> space.getReplicaBytes() / MIB == 6);
    assertEquals(List.of(), end.getObstaclesList());
  }

  private boolean isWritable() {
    return shard.host.replica(0).state() == ReplicaState.CAUGHT_UP;
  }

  private boolean hasUnremovedRecords() {
    return shard.host.replica(0).open().space().unremovedBytes() > 0;
  }
}
