package io.byssus.storage;

import static io.byssus.storage.LogBuilder.stamp;
import static io.byssus.storage.TestShard.IDENTITY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.model.Position;
import io.byssus.proto.log.v1.ConflictRule;
import io.byssus.proto.log.v1.IncarnationStart;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.proto.log.v1.NamespaceRules;
import io.byssus.proto.log.v1.Operation;
import io.byssus.testkit.Background;
import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import io.byssus.wal.HaltReason;
import io.byssus.wal.LogEntry;
import io.byssus.wal.ReplayHaltedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShardCopyTest {
  private static final long SOON = LogBuilder.EPOCH_MILLIS + 300_000;
  private static final ShardIdentity NEW_LOG =
      new ShardIdentity(LogBuilder.CLUSTER, "kafka-2", "topic-2", IDENTITY.shard());

  @TempDir Path directory;
  private final NodeStorage node = NodeStorage.withoutRemoval(StorageConfig.DEFAULT);

  @AfterEach
  void close() {
    node.close();
  }

  private Shard open(String name, ShardIdentity identity) {
    return Shard.open(directory.resolve(name), identity, node);
  }

  /** Applies a log to a new replica that has reached the log's end, and copies it to "copy". */
  private Path copyOf(LogBuilder log) throws IOException {
    try (Shard source = open("source", IDENTITY)) {
      source.apply(log.entries());
      source.atEnd(log.nowMillis());
      source.checkpoint(directory.resolve("copy"));
    }
    return directory.resolve("copy");
  }

  private static LogBuilder oneRecord() {
    LogBuilder log = LogBuilder.started().leaderEpoch(7);
    log.put(stamp(1, 1, 1, SOON), "user", "old");
    return log;
  }

  private static LogBuilder fromOrigin(int incarnation) {
    LogBuilder log = new LogBuilder();
    log.append(
        LogRecord.newBuilder()
            .setFormatVersion(3)
            .setIncarnationStart(
                IncarnationStart.newBuilder()
                    .setClusterId(LogBuilder.CLUSTER)
                    .setIncarnation(incarnation)));
    return log;
  }

  private static StoredRecord record(Shard shard) {
    return shard
        .get(LogBuilder.NAMESPACE, LogBuilder.bytes("user"), ByteString.EMPTY)
        .orElseThrow();
  }

  private static long digest(Shard shard) {
    try (ShardDump dump = shard.dump()) {
      return dump.digest();
    }
  }

  private static HaltReason haltOf(Runnable action) {
    return assertThrows(ReplayHaltedException.class, action::run).reason();
  }

  @Test
  @Tag("random")
  void aCheckpointDuringApplyEqualsAReplayUpToItsPositionAndContinuesFromThere() {
    RandomRuns.of("ShardCopyTest", 1, 30).run(this::checkCheckpoints);
  }

  private void checkCheckpoints(Seed seed) throws Exception {
    List<LogEntry> log = new RandomLog(seed.random(), 3_000).entries();
    String run = seed.value() + "-";
    List<String> copies = new ArrayList<>();
    try (Shard source = open(run + "source", IDENTITY);
        Shard replayed = open(run + "replayed", IDENTITY)) {
      for (int from = 0; from < log.size(); from += 1_000) {
        List<LogEntry> part = log.subList(from, from + 1_000);
        source.apply(part.subList(0, 1));
        CompletableFuture<Void> applying =
            Background.run(
                () -> part.stream().skip(1).forEach(entry -> source.apply(List.of(entry))));
        try {
          source.checkpoint(directory.resolve(run + from));
        } finally {
          applying.get();
        }
        copies.add(run + from);
      }
      for (String name : copies) {
        ShardCopy copy = ShardCopy.read(directory.resolve(name), node);
        replayed.apply(log.subList((int) replayed.nextOffset(), (int) copy.nextOffset()));
        assertEquals(
            new ShardCopy(
                IDENTITY,
                replayed.incarnation(),
                replayed.nextOffset(),
                replayed.leaderEpoch(),
                replayed.clockMillis()),
            copy);
        ShardCopy.prepare(directory.resolve(name), IDENTITY, copy.incarnation(), node);
        try (Shard installed = open(name, IDENTITY)) {
          assertEquals(digest(replayed), digest(installed), "at offset " + copy.nextOffset());
          installed.apply(log.subList((int) copy.nextOffset(), log.size()));
          assertEquals(digest(source), digest(installed), "from offset " + copy.nextOffset());
        }
      }
    }
  }

  @Test
  void aCopyForTheSameLogKeepsItsPositionAndCountsAsBeingBuilt() throws IOException {
    Path copy = copyOf(oneRecord());
    ShardCopy before = ShardCopy.read(copy, node);

    ShardCopy.prepare(copy, IDENTITY, 1, node);

    assertEquals(new ShardCopy(IDENTITY, 1, 2, 7, LogBuilder.EPOCH_MILLIS), before);
    assertEquals(before, ShardCopy.read(copy, node));
    try (Shard installed = open("copy", IDENTITY)) {
      assertEquals(AtEndMoment.NEVER, installed.lastAtEndMillis());
    }
  }

  @Test
  void anOriginContinuesAtOffsetZeroWithItsWriterWindowsAndHigherVersions() throws IOException {
    Path copy = copyOf(oneRecord());
    assertEquals(HaltReason.LOG_NOT_OURS, haltOf(() -> open("copy", NEW_LOG)));

    ShardCopy.prepare(copy, NEW_LOG, 2, node);

    assertEquals(
        new ShardCopy(NEW_LOG, 2, 0, -1, LogBuilder.EPOCH_MILLIS), ShardCopy.read(copy, node));
    try (Shard origin = open("copy", NEW_LOG)) {
      assertEquals(AtEndMoment.NEVER, origin.lastAtEndMillis());
      LogBuilder log = fromOrigin(2);
      log.put(stamp(1, 1, 1, SOON), "user", "repeated");
      origin.apply(log.entries());
      assertEquals("old", record(origin).value().toStringUtf8());
      assertEquals(Position.pack(1, 1), record(origin).version());

      long offset = log.put(stamp(1, 2, 1, SOON), "user", "new");
      origin.apply(log.from(offset));
      assertEquals(Position.pack(2, offset), record(origin).version());
    }
  }

  @Test
  void anOriginStillRejectsALowerVersion() throws IOException {
    NamespaceRules byVersion = TestShard.rules().setConflictRule(ConflictRule.VERSION).build();
    Operation.Builder put = LogBuilder.put("", "value").toBuilder();
    LogBuilder old = LogBuilder.started().under(byVersion);
    old.write(stamp(1, 1, 1, SOON), false, "user", put.setVersion(9).build());
    LogBuilder log = fromOrigin(2).under(byVersion);
    log.write(stamp(1, 2, 1, SOON), false, "user", put.setVersion(8).build());

    ShardCopy.prepare(copyOf(old), NEW_LOG, 2, node);

    try (Shard origin = open("copy", NEW_LOG)) {
      origin.apply(log.entries());
      assertEquals(9, record(origin).version());
    }
  }

  @Test
  void anEmptyShardHaltsAtALogThatContinuesFromAnOrigin() {
    LogBuilder log = fromOrigin(2);
    log.put(stamp(1, 1, 1, SOON), "user", "new");

    try (Shard empty = open("empty", NEW_LOG)) {
      assertEquals(HaltReason.NEEDS_SNAPSHOT, haltOf(() -> empty.apply(log.entries())));
      assertEquals(0, empty.nextOffset());
      assertEquals(0, empty.incarnation());
    }
  }

  @Test
  void aDamagedDataFileIsFoundAndNamed() throws IOException {
    Path largest;
    try (Stream<Path> files = Files.list(copyOf(oneRecord()))) {
      largest =
          files
              .filter(ShardCopy::isDataFile)
              .max(Comparator.comparingLong(file -> file.toFile().length()))
              .orElseThrow();
    }
    ShardCopy.verifyDataFile(largest);
    byte[] bytes = Files.readAllBytes(largest);
    bytes[20] ^= 1;
    Path damaged = Files.write(directory.resolve("000099.sst"), bytes);

    IOException failure = assertThrows(IOException.class, () -> ShardCopy.verifyDataFile(damaged));

    assertTrue(failure.getMessage().contains("000099.sst is damaged"), failure.getMessage());
  }
}
