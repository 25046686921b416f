package io.byssus.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Position;
import io.byssus.proto.kv.v1.NamespaceRecord;
import io.byssus.proto.kv.v1.ReadChangesRequest;
import io.byssus.proto.kv.v1.ReadChangesResponse;
import io.byssus.proto.kv.v1.ReadChunkRequest;
import io.byssus.proto.kv.v1.ReadChunkResponse;
import io.byssus.proto.kv.v1.Record;
import io.byssus.proto.kv.v1.RecordChange;
import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import io.byssus.wal.LogEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the changes of two replicas with {@link ChangeModel} on random logs. One replica applies
 * large batches and never removes expired records. The other applies small batches, removes expired
 * records at random times, crashes, and is replaced by snapshots of itself and of the first.
 */
class ChangeModelTest {
  private static final int RECORDS = 400;

  @TempDir Path directory;
  private NodeStorage node;
  private RandomGenerator random;
  private ChangeModel model;
  private Shard steady;
  private Shard disturbed;
  private Path disturbedHome;
  private long compared;
  private long lost;
  private long expiredByWrites;

  @Test
  @Tag("random")
  void allReplicasServeTheChangesOfTheModel() {
    try (NodeStorage storage = NodeStorage.withoutRemoval(StorageConfig.DEFAULT)) {
      node = storage;
      RandomRuns.of("ChangeModelTest", 2, 200).run(this::check);
    }
    System.out.printf(
        "ChangeModelTest: %d changes compared, %d reads behind the retention, %d expirations"
            + " reported by writes%n",
        compared, lost, expiredByWrites);
  }

  private void check(Seed seed) throws IOException {
    random = seed.random();
    RandomLog log = new RandomLog(random, RECORDS, true);
    model = new ChangeModel();
    Path home = Files.createTempDirectory(directory, "run");
    steady = open(Files.createDirectory(home.resolve("steady")));
    disturbedHome = Files.createDirectory(home.resolve("disturbed"));
    disturbed = open(disturbedHome);
    try {
      while (steady.nextOffset() < RECORDS) {
        int from = (int) steady.nextOffset();
        int to = Math.min(RECORDS, from + 1 + random.nextInt(60));
        for (int i = from; i < to; i++) {
          LogEntry entry = log.entries().get(i);
          log.records()
              .get(i)
              .ifPresent(record -> model.apply(record, entry.offset(), entry.appendTimeMillis()));
        }
        catchUp(log.entries().subList(0, to));
        steady.apply(log.entries().subList(from, to));
        assertEquals(digest(steady), digest(disturbed), "digest at offset " + to);
        for (int id = 1; id <= RandomLog.NAMESPACES; id++) {
          checkChanges(id);
          checkChunks(id);
        }
      }
      expiredByWrites += model.expiredByWrites;
    } finally {
      steady.abandon();
      disturbed.close();
    }
    new IndexCheck(disturbedHome, node).run();
  }

  private Shard open(Path home) {
    return Shard.open(home, TestShard.IDENTITY, node);
  }

  private void catchUp(List<LogEntry> log) throws IOException {
    while (disturbed.nextOffset() < log.size()) {
      int from = (int) disturbed.nextOffset();
      disturbed.apply(log.subList(from, Math.min(log.size(), from + 1 + random.nextInt(4))));
      if (random.nextBoolean()) {
        disturbed.removeEnded(ExpiryRemover.REMOVAL_NANOS);
      }
      switch (disturbed.nextOffset() == log.size() ? -1 : random.nextInt(60)) {
        case 0, 1 -> disturbed.flush();
        case 2 -> reopenAt(disturbedHome);
        case 3, 4 -> {
          Path snapshot = disturbedHome.resolveSibling("snapshot-" + random.nextLong());
          (random.nextBoolean() ? steady : disturbed).checkpoint(snapshot);
          reopenAt(snapshot);
        }
        default -> {}
      }
    }
  }

  private void reopenAt(Path home) {
    disturbed.abandon();
    disturbedHome = home;
    disturbed = open(home);
  }

  private static long digest(Shard shard) {
    try (ShardDump dump = shard.dump()) {
      return dump.digest();
    }
  }

  private void checkChanges(int id) {
    ChangeModel.History history = model.histories.get(id);
    long applied = steady.appliedPosition();
    if (history == null) {
      assertEquals(ErrorCode.CHANGES_NOT_RETAINED, read(disturbed, id, applied));
      return;
    }
    long recent = applied - random.nextLong(Math.min(100, steady.nextOffset()));
    for (long after :
        List.of(history.surelyRetainedAfter, history.surelyLostBefore - 1, recent, applied)) {
      if (Position.incarnation(after) == 0) {
        continue;
      }
      Object result = read(disturbed, id, after);
      assertEquals(read(steady, id, after), result, "the replicas differ");
      boolean replaced = Position.incarnation(after) != Position.incarnation(applied);
      if (result == ErrorCode.CHANGES_LOST) {
        lost++;
        assertTrue(replaced || after < history.surelyRetainedAfter, "trimmed too early");
      } else {
        assertTrue(!replaced && after >= history.surelyLostBefore, "trimmed too late");
        List<RecordChange> expected =
            history.changes.stream().filter(change -> change.getPosition() > after).toList();
        assertEquals(expected, result, "namespace " + id + " after " + Position.of(after));
        compared += expected.size();
      }
    }
  }

  /** All changes after a position, read in pages of random sizes, or the error code. */
  private Object read(Shard shard, int id, long after) {
    ReadChangesRequest.Builder request =
        ReadChangesRequest.newBuilder().setNamespaceId(id).setAfter(after);
    List<RecordChange> changes = new ArrayList<>();
    try {
      ReadChangesResponse page;
      do {
        page = shard.changes().changes(request.setMaxBytes(1 + random.nextInt(5_000)).build());
        changes.addAll(page.getChangesList());
        request.setAfter(page.getPosition()).setSkip(page.getSkip());
      } while (!page.getCaughtUp());
      assertEquals(shard.appliedPosition(), page.getPosition());
      return changes;
    } catch (ByssusException e) {
      return e.code();
    }
  }

  private void checkChunks(int id) {
    ReadChunkRequest.Builder request = ReadChunkRequest.newBuilder().setNamespaceId(id);
    List<Map.Entry<RecordKey, Record>> records = new ArrayList<>();
    Shard shard = random.nextBoolean() ? steady : disturbed;
    ReadChunkResponse chunk;
    do {
      chunk = shard.changes().chunk(request.setMaxBytes(1 + random.nextInt(2_000)).build());
      assertEquals(shard.appliedPosition(), chunk.getPosition());
      for (NamespaceRecord found : chunk.getRecordsList()) {
        RecordKey key =
            new RecordKey(found.getKey().getPartitionKey(), found.getKey().getSortKey());
        records.add(Map.entry(key, found.getRecord()));
      }
      request.setAfter(chunk.getNext());
    } while (chunk.hasNext());
    assertEquals(List.copyOf(model.records(id).entrySet()), records);
  }
}
