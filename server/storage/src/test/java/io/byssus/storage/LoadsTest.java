package io.byssus.storage;

import static io.byssus.storage.TestLoad.record;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.model.Position;
import io.byssus.proto.admin.v1.LoadRecord;
import io.byssus.proto.log.v1.ConflictRule;
import io.byssus.proto.log.v1.Lifetime;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.proto.log.v1.NamespaceDrop;
import io.byssus.proto.log.v1.NamespaceRules;
import io.byssus.wal.HaltReason;
import io.byssus.wal.ReplayHaltedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

class LoadsTest {
  private static final int ID = 5;

  @TempDir Path directory;
  private final NodeStorage node = NodeStorage.withoutRemoval(StorageConfig.DEFAULT);
  private final LogBuilder log = LogBuilder.started();
  private Path home;
  private Shard shard;
  private TestLoad load = new TestLoad(LogBuilder.rules(ID, 1));
  private long sequence;

  @BeforeEach
  void open() {
    home = directory.resolve("shard");
    shard = Shard.open(home, TestShard.IDENTITY, node);
  }

  @AfterEach
  void close() {
    shard.close();
    new IndexCheck(home, node).run();
    node.close();
  }

  @Test
  void recordsAppearAtTheMarkWithThePositionAndClockOfTheFirstAnnouncement() throws IOException {
    Lifetime minute = Lifetime.newBuilder().setTtlMs(60_000).build();
    long first = announce(record("a", "1").setLifetime(minute));
    log.tick(1_000).append(load.announcement());
    build();
    assertNull(value("a"));
    log.tick(1_000).append(load.mark());
    replay();
    crash();
    assertEquals(log.entries().size(), shard.nextOffset());
    StoredRecord stored = shard.get(ID, LogBuilder.bytes("a"), ByteString.EMPTY).orElseThrow();
    assertEquals(Position.pack(1, first), stored.version());
    assertEquals(LogBuilder.EPOCH_MILLIS + 60_000, shard.nextDueMillis().orElseThrow());
    log.append(load.announcement());
    replay();
    assertEquals(List.of(), shard.loads().pending());
    assertEquals(List.of(), builtFiles());
  }

  @Test
  void builtFilesSurviveACrashAndEndWithTheDrop() throws IOException {
    announce(record("a", "1"));
    build();
    crash();
    assertTrue(shard.loads().builtBytes(shard.loads().pending().get(0)).orElseThrow() > 0);
    log.append(drop());
    log.append(load.mark());
    replay();
    assertNull(value("a"));
    Awaitility.await().atMost(Duration.ofSeconds(30)).until(() -> !hasBuiltLoads());
  }

  @Test
  void aMissingFileIsBuiltAgainInsteadOfLosingItsRecords() throws IOException {
    announce(record("a", "1"));
    build();
    Files.delete(builtFiles().get(0));
    log.append(load.mark());
    assertHalts(HaltReason.LOAD_NOT_BUILT);
    assertEquals(Optional.empty(), shard.loads().builtBytes(shard.loads().awaited().orElseThrow()));
    build();
    replay();
    assertEquals("1", value("a"));
    assertEquals(Optional.empty(), shard.loads().awaited());
  }

  @Test
  void aFileThatRocksDbRejectsLeavesTheShardBeforeTheMark() throws IOException {
    announce(record("a", "1"));
    build();
    Path file = builtFiles().get(0);
    Files.write(file, new byte[(int) Files.size(file)]);
    long mark = log.append(load.mark());
    assertHalts(HaltReason.STORAGE_FAILED);
    crash();
    assertHalts(HaltReason.LOAD_NOT_BUILT);
    assertEquals(mark, shard.nextOffset());
    build();
    replay();
    assertEquals("1", value("a"));
  }

  @Test
  void aWriteThatBringsTheSealedRulesIsAppliedAfterTheFiles() throws IOException {
    announce(record("a", "1"), record("b", "1"));
    build();
    put(load.sealed().toBuilder().setChangeRetentionMs(60_000).build(), "a", "2");
    replay();
    assertEquals(List.of("2", "1"), List.of(value("a"), value("b")));
  }

  @Test
  void anInvalidPartIsNamed() throws IOException {
    announce(record("a", "1"));
    load.addUnsorted(List.of(record("c", "1").build(), record("b", "1").build()));
    assertEquals(
        "part number 2 cannot be loaded: record 2 is invalid: its key sorts before that of the"
            + " previous record",
        assertThrows(InvalidLoadException.class, this::build).getMessage());
  }

  @Test
  void theVersionsOfOneRecordAreBounded() throws IOException {
    load =
        new TestLoad(
            load.rules.toBuilder()
                .setConflictRule(ConflictRule.VERSION)
                .setMaxVersions(99)
                .build());
    announce();
    LoadRecord.Builder large = record("a", "x".repeat(1 << 20));
    for (int version = 1; version <= 65; version++) {
      load.add(List.of(large.setVersion(version).build()));
    }
    assertTrue(
        assertThrows(InvalidLoadException.class, this::build).getMessage().contains("67108864"));
  }

  @Test
  void aNewLogForgetsPendingLoads() throws IOException {
    announce(record("a", "1"));
    build();
    shard.close();
    ShardCopy.prepare(home, TestShard.IDENTITY, 2, node);
    open();
    assertEquals(List.of(), shard.loads().pending());
    assertFalse(hasBuiltLoads());
  }

  @Test
  void aRescueDeletesTheFilesAndTheReplicaPassesTheMarkWithoutThem() throws IOException {
    announce(record("a", "1"));
    build();
    shard.close();
    new ShardRescue(home, TestShard.IDENTITY, node, Set.of(ID), Set.of())
        .start(Runnable::run)
        .join();
    assertFalse(hasBuiltLoads());
    open();
    assertEquals(List.of(), shard.loads().pending());
    log.append(load.mark());
    log.append(drop());
    replay();
    assertEquals(Set.of(ID), shard.space().dropped());
  }

  @Test
  void filesLandInTheLastLevelOnlyAfterTheSplit() throws Exception {
    node.options().setLevel0FileNumCompactionTrigger(10);
    crash();
    assertEquals(Set.of(0), levelsOfLoad(ID, false));
    assertEquals(Set.of(6), levelsOfLoad(ID + 1, true));
  }

  @Test
  void filesThatCrowdLevelZeroDoNotCountUntilTheyAreCompacted() throws IOException {
    announce(record("a", "1"));
    build();
    node.options(true).setDisableAutoCompactions(true);
    for (int files = 0; files < 12; files++) {
      put(LogBuilder.rules(100, 1), "key", "value");
      replay();
      shard.loads().partitionAtNextOpen();
      shard.close();
      open();
    }
    int usual = node.options().level0StopWritesTrigger();
    assertTrue(stopTrigger() >= usual + 12);
    shard.space().compact(0).join();
    put(LogBuilder.rules(100, 1), "key", "value");
    replay();
    assertEquals(usual, stopTrigger());
  }

  @Test
  void onlyAShardWithALoadAndFewNamespacesIsPartitioned() throws IOException {
    assertFalse(shard.loads().needsRepartitioning());
    announce(record("a", "1"));
    repartition();
    assertTrue(shard.loads().isPartitioned());
    for (int id = 100; id < 356; id++) {
      put(LogBuilder.rules(id, 1), "key", "value");
    }
    replay();
    build();
    repartition();
    assertFalse(shard.loads().isPartitioned());
    log.append(load.mark());
    replay();
    assertEquals("1", value("a"));
  }

  private void repartition() throws IOException {
    assertTrue(shard.loads().needsRepartitioning());
    shard.close();
    shard.loads().partitionAtNextOpen();
    open();
    assertFalse(shard.loads().needsRepartitioning());
  }

  private int stopTrigger() throws IOException {
    String[] names = home.toFile().list((folder, name) -> name.matches("OPTIONS-\\d+"));
    String options = Files.readString(home.resolve(Collections.max(List.of(names))));
    return Integer.parseInt(
        options.replaceFirst("(?s).*level0_stop_writes_trigger=(\\d+).*", "$1"));
  }

  /** The shard has a file that spans the load, from its header to another namespace. */
  private Set<Integer> levelsOfLoad(int id, boolean split) throws IOException, RocksDBException {
    NamespaceRules other = LogBuilder.rules(100, 1).toBuilder().setDefaultTtlMs(60_000).build();
    put(other, "key", "value");
    load = new TestLoad(LogBuilder.rules(id, 1).toBuilder().setDefaultTtlMs(60_000).build());
    announce(record("a", "1"), record("b", "2"));
    shard.space().compact(0).join();
    if (split) {
      shard.loads().partitionAtNextOpen();
      crash();
      shard.loads().split(shard.loads().pending().get(0)).join();
    }
    build();
    put(other, "key", "unflushed");
    log.append(load.mark());
    replay();
    shard.close();
    List<Integer> levels = new ArrayList<>();
    try (RocksDB db = RocksDB.openReadOnly(node.options(), home.toString())) {
      for (LiveFileMetaData file : db.getLiveFilesMetaData()) {
        byte[] first = file.smallestKey();
        if (first[0] != ShardKeys.META && ShardKeys.namespaceOf(first) == id) {
          levels.add(file.level());
        }
      }
    }
    open();
    return Set.copyOf(levels);
  }

  private long announce(LoadRecord.Builder... records) throws IOException {
    load.add(Stream.of(records).map(LoadRecord.Builder::build).toList());
    long offset = log.append(load.announcement());
    replay();
    return offset;
  }

  private void put(NamespaceRules rules, String key, String value) {
    sequence++;
    log.under(rules).put(LogBuilder.stamp(1, sequence, sequence, Long.MAX_VALUE), key, value);
  }

  private static LogRecord.Builder drop() {
    return LogRecord.newBuilder()
        .setNamespaceId(ID)
        .setNamespaceDrop(NamespaceDrop.getDefaultInstance());
  }

  private void build() throws IOException {
    load.build(shard, directory, node);
  }

  private void replay() {
    shard.apply(log.from(shard.nextOffset()));
  }

  private void assertHalts(HaltReason reason) {
    assertEquals(reason, assertThrows(ReplayHaltedException.class, this::replay).reason());
  }

  private void crash() {
    shard.abandon();
    open();
  }

  private String value(String key) {
    return shard
        .get(ID, LogBuilder.bytes(key), ByteString.EMPTY)
        .map(stored -> stored.value().toStringUtf8())
        .orElse(null);
  }

  private boolean hasBuiltLoads() {
    return home.resolve("loads").toFile().list().length > 0;
  }

  private List<Path> builtFiles() throws IOException {
    try (Stream<Path> all = Files.walk(home.resolve("loads"))) {
      return all.filter(ShardCopy::isDataFile).toList();
    }
  }
}
