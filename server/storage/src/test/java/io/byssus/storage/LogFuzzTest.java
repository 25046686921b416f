package io.byssus.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.testkit.Mutations;
import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import io.byssus.wal.DecodedRecord;
import io.byssus.wal.LogEntry;
import io.byssus.wal.LogRecordCodec;
import io.byssus.wal.ReplayHaltedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("random")
class LogFuzzTest {
  private static final int RECORDS = 400;

  @TempDir Path directory;

  @Test
  void damagedRecordsLeaveAllReplicasInTheSameState() {
    RandomRuns.of("LogFuzzTest", 2, 300).run(this::run);
  }

  private void run(Seed seed) throws IOException {
    RandomGenerator random = seed.random();
    List<LogEntry> log = new ArrayList<>();
    for (LogEntry entry : new RandomLog(random, RECORDS).entries()) {
      // The first record identifies the log.
      boolean kept = entry.offset() == 0 || entry.bytes() == null || random.nextBoolean();
      log.add(kept ? entry : damaged(entry, random));
    }
    assertEquals(replay(log, RECORDS), replay(log, 7));
  }

  /** Skips the records that halt a shard by design; {@link ShardReplayTest} covers those. */
  private static LogEntry damaged(LogEntry entry, RandomGenerator random) {
    for (int attempt = 0; attempt < 20; attempt++) {
      byte[] bytes = Mutations.of(entry.bytes(), random);
      if (LogRecordCodec.decode(bytes) instanceof DecodedRecord.Readable readable
          && !readable.record().hasIncarnationStart()) {
        return new LogEntry(entry.offset(), entry.leaderEpoch(), entry.appendTimeMillis(), bytes);
      }
    }
    return entry;
  }

  private String replay(List<LogEntry> log, int batch) throws IOException {
    Path home = Files.createTempDirectory(directory, "shard");
    try (NodeStorage node = NodeStorage.withoutRemoval(StorageConfig.DEFAULT);
        Shard shard = Shard.open(home, TestShard.IDENTITY, node)) {
      try {
        for (int from = 0; from < log.size(); from += batch) {
          shard.apply(log.subList(from, Math.min(log.size(), from + batch)));
        }
      } catch (ReplayHaltedException e) {
        return e.reason() + " at " + shard.nextOffset();
      }
      try (ShardDump dump = shard.dump()) {
        return Long.toHexString(dump.digest());
      }
    }
  }
}
