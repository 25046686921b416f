package io.byssus.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.proto.log.v1.Operation;
import io.byssus.proto.log.v1.Tick;
import io.byssus.proto.log.v1.WriterStamp;
import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import io.byssus.wal.LogEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WriterKeysTest {
  private static final int RECORDS = 400;

  @TempDir Path directory;
  private final NodeStorage node = NodeStorage.withoutRemoval(StorageConfig.DEFAULT);

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  @Tag("random")
  void aReplicaThatMigratesAndCrashesKeepsTheDigestAndOutcomesOfOneThatDoesNot() {
    RandomRuns.of("WriterKeysTest", 3, 200).run(this::check);
  }

  @Test
  void anExpiredOutcomeIsAbsentWhetherOrNotItWasDeleted() {
    LogBuilder log = LogBuilder.started();
    WriterStamp stamp = LogBuilder.stamp(1, 1, 1, log.nowMillis() + 1_000);
    log.write(stamp, true, "key", Operation.newBuilder().setPut(LogBuilder.bytes("value")).build());
    try (Shard shard = open(directory)) {
      shard.apply(log.entries());
      assertTrue(shard.keepsOutcome(stamp));
      log.tick(2_000).append(LogRecord.newBuilder().setTick(Tick.getDefaultInstance()));
      shard.apply(log.from(shard.nextOffset()));
      assertFalse(shard.keepsOutcome(stamp));
    }
  }

  private void check(Seed seed) throws IOException {
    RandomGenerator random = seed.random();
    RandomLog log = new RandomLog(random, RECORDS, true);
    Path home = Files.createTempDirectory(directory, "run");
    Shard migrating = open(home.resolve("padded"));
    try (Shard plain = open(home.resolve("plain"))) {
      int migratesAt = random.nextInt(RECORDS / 2);
      while (plain.nextOffset() < RECORDS) {
        int to = (int) Math.min(RECORDS, plain.nextOffset() + 1 + random.nextInt(60));
        if (to > migratesAt && (!migrating.loads().isPartitioned() || random.nextInt(3) == 0)) {
          migrating.loads().partitionAtNextOpen();
          if (random.nextBoolean()) {
            migrating.flush();
          }
          migrating.abandon();
          migrating = open(home.resolve("padded"));
        }
        for (Shard shard : List.of(plain, migrating)) {
          List<LogEntry> entries = log.entries().subList((int) shard.nextOffset(), to);
          shard.apply(entries);
        }
        assertEquals(digest(plain), digest(migrating));
        for (WriterStamp stamp : log.stamps()) {
          assertEquals(plain.outcome(stamp), migrating.outcome(stamp));
          assertEquals(plain.keepsOutcome(stamp), migrating.keepsOutcome(stamp));
        }
      }
    } finally {
      migrating.close();
    }
    assertEquals(WriterKeys.PLAIN, layout(home.resolve("plain")));
    assertEquals(WriterKeys.PADDED, layout(home.resolve("padded")));
  }

  @Test
  void aThousandWritersNeedNoFilesOfTheirOwnAndASnapshotKeepsTheLayout() throws IOException {
    LogBuilder log = LogBuilder.started();
    RandomGenerator random = Seed.of("WriterKeysTest.files").random();
    WriterStamp stamp = LogBuilder.stamp(0, 1, 1, Long.MAX_VALUE);
    for (int i = 0; i < 1_000; i++) {
      stamp = stamp.toBuilder().setWriterHigh(random.nextLong()).build();
      log.put(stamp, "key", "value " + i);
    }
    Path home = directory.resolve("shard");
    long digest;
    try (Shard shard = open(home)) {
      shard.apply(log.entries());
      digest = digest(shard);
      shard.loads().partitionAtNextOpen();
    }
    try (Shard shard = open(home)) {
      shard.space().compact(0).join();
      shard.loads().split(new PendingLoad(LogBuilder.rules(1, 1), ByteString.EMPTY, 0, 0)).join();
      shard.checkpoint(directory.resolve("copy"));
    }
    int files = home.toFile().list((folder, name) -> name.endsWith(".sst")).length;
    assertTrue(files > 1 && files < 20, files + " files");
    try (Shard copy = open(directory.resolve("copy"))) {
      assertFalse(copy.loads().isPartitioned());
      assertEquals(digest, digest(copy));
      log.put(stamp, "key", "repeated");
      copy.apply(log.from(copy.nextOffset()));
      assertEquals(1, copy.counts().duplicates());
    }
  }

  private Shard open(Path home) {
    return Shard.open(home, TestShard.IDENTITY, node);
  }

  private WriterKeys layout(Path home) {
    try (ShardStore store = new ShardStore(home, node)) {
      return WriterKeys.of(store);
    }
  }

  private static long digest(Shard shard) {
    try (ShardDump dump = shard.dump()) {
      return dump.digest();
    }
  }
}
