package io.byssus.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.proto.admin.v1.LoadRecord;
import io.byssus.proto.log.v1.ConflictRule;
import io.byssus.proto.log.v1.Delete;
import io.byssus.proto.log.v1.Lifetime;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.proto.log.v1.NamespaceRules;
import io.byssus.proto.log.v1.Operation;
import io.byssus.proto.log.v1.Tick;
import io.byssus.proto.log.v1.Unending;
import io.byssus.runtime.DataDirectory;
import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import io.byssus.wal.HaltReason;
import io.byssus.wal.ReplayHaltedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Loads generated rows with duplicates, versions and expiry through the log into one shard, and
 * from files into two replicas of another. All must hold the same records, also after later writes
 * and expiries, and the replicas must have equal digests.
 */
class LoadPathsTest {
  private static final int LIFE_MILLIS = 10_000;

  @TempDir Path directory;
  private final NodeStorage node = NodeStorage.withoutRemoval(StorageConfig.DEFAULT);
  private long rows;
  private int largeRuns;

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  @Tag("random")
  void bothPathsGiveTheSameRecords() {
    RandomRuns.of("LoadPathsTest", 6, 200)
        .run(
            seed -> {
              RandomGenerator random = seed.random();
              new Run(random).check(random.nextInt(random.nextInt(10) == 0 ? 200 : 8));
            });
    System.out.printf("LoadPathsTest: %d rows, %d runs above 64 parts%n", rows, largeRuns);
  }

  @Test
  void atMost64PartsAreMergedAtOnce() throws IOException {
    TestLoad load = new Run(Seed.of("LoadPathsTest.large").random()).check(150);
    assertEquals(64, load.mostPartsOnDisk);
    assertTrue(load.runs >= 2);
  }

  private final class Run {
    private final RandomGenerator random;
    private final NamespaceRules rules;
    private final boolean expiring;
    private final LogBuilder written = LogBuilder.started();
    private final LogBuilder loaded = LogBuilder.started();
    private final Path home = Files.createTempDirectory(directory, "run");
    private final List<Shard> shards = new ArrayList<>();
    private long sequence;

    Run(RandomGenerator random) throws IOException {
      this.random = random;
      this.expiring = random.nextInt(3) > 0;
      this.rules =
          TestShard.rules()
              .setConflictRule(random.nextBoolean() ? ConflictRule.VERSION : ConflictRule.LOG_ORDER)
              .setMaxVersions(random.nextBoolean() ? 1 : 3)
              .setDefaultTtlMs(expiring && random.nextBoolean() ? LIFE_MILLIS : 0)
              .setTombstoneRetentionMs(LIFE_MILLIS)
              .build();
    }

    TestLoad check(int parts) throws IOException {
      TestLoad load = new TestLoad(rules);
      written.under(rules);
      for (int part = 0; part < parts; part++) {
        List<LoadRecord> records = new ArrayList<>();
        for (int left = random.nextInt(40); left > 0; left--, rows++) {
          records.add(record());
          write(written, records.get(records.size() - 1), false);
        }
        load.add(records);
      }
      largeRuns += parts > 64 ? 1 : 0;
      try {
        loadFiles(load);
        written.append(load.mark());
        compare();
        for (int round = 0; round < 4; round++) {
          writeBoth(load.sealed());
          compare();
          tick(random.nextInt(LIFE_MILLIS));
          compare();
        }
      } finally {
        shards.forEach(Shard::close);
      }
      for (int i = 0; i < shards.size(); i++) {
        new IndexCheck(home.resolve("shard-" + i), node).run();
      }
      DataDirectory.deleteTree(home);
      return load;
    }

    /** One replica builds at once. The other is partitioned, and waits at the mark. */
    private void loadFiles(TestLoad load) throws IOException {
      for (int i = 0; i < 3; i++) {
        shards.add(open(i));
      }
      loaded.append(load.announcement());
      shards.get(1).apply(loaded.entries());
      load.build(shards.get(1), home, node);
      tick(random.nextInt(LIFE_MILLIS / 2));
      loaded.append(load.announcement());
      loaded.append(load.mark());
      loaded.append(load.announcement());
      assertEquals(
          HaltReason.LOAD_NOT_BUILT,
          assertThrows(ReplayHaltedException.class, () -> shards.get(2).apply(loaded.entries()))
              .reason());
      load.build(shards.get(2), home, node);
      crash(2);
    }

    private Shard open(int number) {
      return Shard.open(home.resolve("shard-" + number), TestShard.IDENTITY, node);
    }

    private void crash(int number) {
      shards.get(number).abandon();
      shards.set(number, open(number));
    }

    private void tick(long millis) {
      for (LogBuilder log : List.of(written, loaded)) {
        log.tick(millis).append(LogRecord.newBuilder().setTick(Tick.getDefaultInstance()));
      }
    }

    private void writeBoth(NamespaceRules sealed) {
      for (int left = random.nextInt(30); left > 0; left--) {
        LoadRecord.Builder record = record().toBuilder();
        if (random.nextBoolean()) {
          record.setLifetime(Lifetime.newBuilder().setUnending(Unending.getDefaultInstance()));
        }
        boolean deletes = random.nextInt(5) == 0;
        write(written.under(sealed), record.build(), deletes);
        write(loaded.under(sealed), record.build(), deletes);
      }
    }

    private void write(LogBuilder log, LoadRecord record, boolean deletes) {
      Operation.Builder operation =
          Operation.newBuilder().setSortKey(record.getSortKey()).setVersion(record.getVersion());
      if (deletes) {
        operation.setDelete(Delete.getDefaultInstance());
      } else {
        operation.setPut(record.getValue());
      }
      if (!deletes && record.hasLifetime()) {
        operation.setLifetime(record.getLifetime());
      }
      sequence++;
      log.write(
          LogBuilder.stamp(1, sequence, sequence, log.nowMillis() + LIFE_MILLIS),
          false,
          record.getPartitionKey().toStringUtf8(),
          operation.build());
    }

    private LoadRecord record() {
      LoadRecord.Builder record =
          LoadRecord.newBuilder().setPartitionKey(bytes(1)).setSortKey(bytes(0)).setValue(bytes(0));
      if (rules.getConflictRule() == ConflictRule.VERSION) {
        record.setVersion(random.nextInt(50) == 0 ? -1 : 1 + random.nextInt(6));
      }
      switch (expiring ? random.nextInt(8) : -1) {
        case 0 -> record.getLifetimeBuilder().setTtlMs(1 + random.nextInt(2 * LIFE_MILLIS));
        case 1 ->
            record
                .getLifetimeBuilder()
                .setExpiresMs(written.nowMillis() + random.nextInt(-LIFE_MILLIS, 3 * LIFE_MILLIS));
        case 2 -> record.getLifetimeBuilder().setUnending(Unending.getDefaultInstance());
        default -> {}
      }
      return record.build();
    }

    /** Few short strings with zero bytes, so that keys repeat and are prefixes of others. */
    private ByteString bytes(int minLength) {
      byte[] bytes = new byte[minLength + random.nextInt(3)];
      for (int i = 0; i < bytes.length; i++) {
        bytes[i] = (byte) random.nextInt(3);
      }
      return ByteString.copyFrom(bytes);
    }

    private void compare() {
      if (random.nextInt(4) == 0) {
        crash(2);
      }
      for (int i = 0; i < shards.size(); i++) {
        Shard shard = shards.get(i);
        shard.apply((i == 0 ? written : loaded).from(shard.nextOffset()));
        if (random.nextBoolean()) {
          shard.removeEnded(TimeUnit.HOURS.toNanos(1));
        }
      }
      assertEquals(records(shards.get(0)), records(shards.get(1)));
      try (ShardDump one = shards.get(1).dump();
          ShardDump other = shards.get(2).dump()) {
        assertEquals(one.digest(), other.digest());
      }
    }

    /** Under LOG_ORDER, versions are positions, which differ between the paths. */
    private List<Object> records(Shard shard) {
      List<Object> found = new ArrayList<>();
      RecordKey last = null;
      try (ShardDump dump = shard.dump()) {
        for (; dump.isValid(); dump.next()) {
          StoredVersion version = dump.version();
          if (rules.getConflictRule() == ConflictRule.VERSION) {
            found.add(List.of(dump.key(), version));
          } else if (!dump.key().equals(last) && !version.deleted()) {
            found.add(List.of(dump.key(), version.value(), version.expiresMillis()));
          }
          last = dump.key();
        }
      }
      return found;
    }
  }
}
