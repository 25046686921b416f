package io.byssus.storage;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.proto.log.v1.NamespaceDrop;
import io.byssus.proto.log.v1.Operation;
import io.byssus.testkit.SmallDisk;
import io.byssus.wal.ReplayHaltedException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Frees the space of real files, with as little free space as a full disk leaves. */
class ShardRescueTest {
  private static final int VALUE_BYTES = 32 << 10;
  private static final int RECORDS_PER_MIB = 32;
  private static final int BEFORE = 1;
  private static final int BULK = 2;
  private static final int AFTER = 3;

  @TempDir Path directory;
  private NodeStorage node =
      NodeStorage.withoutRemoval(
          new StorageConfig(8 << 20, 0, 8 << 20, Duration.ofHours(1), Duration.ofHours(1)));
  private final LogBuilder log = LogBuilder.started();
  private final SplittableRandom random = new SplittableRandom(1);
  private SmallDisk disk;
  private Shard shard;
  private long sequence;
  private long rescuedMebibytes;

  @AfterEach
  void close() {
    if (shard != null) {
      shard.abandon();
    }
    node.close();
    if (disk != null) {
      disk.close();
    }
  }

  private Path home() {
    return (disk == null ? directory : disk.path()).resolve("shard");
  }

  private void open() {
    shard = Shard.open(home(), TestShard.IDENTITY, node);
  }

  private void openOnDisk(int mebibytes) {
    disk = SmallDisk.mount(directory.resolve("disk"), mebibytes);
    open();
  }

  private void put(int namespace, int mebibytes) {
    for (int i = 0; i < mebibytes * RECORDS_PER_MIB; i++) {
      byte[] value = new byte[VALUE_BYTES];
      random.nextBytes(value);
      write(namespace, i, Operation.newBuilder().setPut(ByteString.copyFrom(value)).build());
    }
  }

  private void write(int namespace, int key, Operation operation) {
    sequence++;
    log.under(LogBuilder.rules(namespace, 1));
    var stamp = LogBuilder.stamp(1, sequence, sequence, log.nowMillis() + 300_000);
    log.write(stamp, true, "k" + key, operation);
  }

  private void drop() {
    var drop = NamespaceDrop.getDefaultInstance();
    log.append(LogRecord.newBuilder().setNamespaceId(BULK).setNamespaceDrop(drop));
  }

  private void replay(Shard into) {
    for (int at = (int) into.nextOffset(); at < log.entries().size(); at += 8) {
      into.apply(log.entries().subList(at, Math.min(at + 8, log.entries().size())));
    }
  }

  private void replayAndFlush() {
    replay(shard);
    shard.flush();
  }

  /** Rescues the shard on a disk that has nothing free but a reserve of 1 MiB. */
  private void rescue(Set<Integer> doomed, Set<Integer> compacted) throws IOException {
    rescue(doomed, compacted, 1);
  }

  private void rescue(Set<Integer> doomed, Set<Integer> compacted, long reserveMib)
      throws IOException {
    shard.abandon();
    disk.fillTo((int) (100 - 100 * (reserveMib << 20) / disk.path().toFile().getTotalSpace()));
    new ShardRescue(home(), TestShard.IDENTITY, node, doomed, compacted)
        .start(Runnable::run)
        .join();
    // The open shard may start a compaction, whose output would count too.
    rescuedMebibytes = mebibytes();
    open();
  }

  private long mebibytes() {
    return Arrays.stream(home().toFile().listFiles()).mapToLong(File::length).sum() >> 20;
  }

  private static long digest(Shard of) {
    try (ShardDump dump = of.dump()) {
      return dump.digest();
    }
  }

  private void assertEqualsAnotherReplica() {
    try (Shard other = Shard.open(directory.resolve("other"), TestShard.IDENTITY, node)) {
      replay(other);
      assertEquals(digest(other), digest(shard));
    }
  }

  @Test
  void aHaltedShardPassesABacklogThatIsLargerThanItsDisk() throws IOException {
    openOnDisk(16);
    put(BEFORE, 3);
    put(BULK, 32);
    put(AFTER, 2);
    assertThrows(ReplayHaltedException.class, this::replayAndFlush);

    // A compaction may have put the first namespace into one file with the second. Rewriting that
    // file needs 3 MiB, which a server's smallest reserve provides.
    rescue(Set.of(BULK), Set.of(), 4);
    replayAndFlush();
    assertEquals(Set.of(BULK), shard.space().discarded());
    drop();
    replayAndFlush();

    assertEquals(Set.of(), shard.space().discarded());
    assertEqualsAnotherReplica();
  }

  /** With RocksDB's default file sizes, the removal would have to rewrite the live namespace. */
  @ParameterizedTest
  @CsvSource({"true, false", "true, true", "false, false"})
  void aSmallNamespaceIsFreedBesideOneThatFillsTheDisk(boolean older, boolean compacted)
      throws IOException {
    node.close();
    node = new NodeStorage(StorageConfig.DEFAULT, 96 << 20);
    openOnDisk(96);
    put(older ? BULK : AFTER, older ? 10 : 50);
    replayAndFlush();
    if (compacted) {
      shard.space().compact(0).join();
    }
    put(older ? AFTER : BULK, older ? 50 : 10);
    replayAndFlush();

    rescue(Set.of(BULK), Set.of(), 4);

    assertTrue(rescuedMebibytes <= 51, rescuedMebibytes + " MiB");
    drop();
    replayAndFlush();
    assertEqualsAnotherReplica();
  }

  @Test
  void aBacklogThatCreatesTheNamespaceIsPassedToo() throws IOException {
    openOnDisk(8);
    put(BULK, 16);
    drop();

    rescue(Set.of(BULK), Set.of());
    replayAndFlush();

    assertEqualsAnotherReplica();
  }

  @Test
  void deletionsInTheBacklogFreeAFullDisk() throws IOException {
    openOnDisk(16);
    put(BULK, 4);
    replayAndFlush();
    put(AFTER, 5);
    for (int i = 0; i < 5 * RECORDS_PER_MIB; i++) {
      write(BULK, i, LogBuilder.delete(""));
      write(AFTER, i, LogBuilder.delete(""));
    }

    rescue(Set.of(), Set.of());
    shard.space().deferFlushes();
    replayAndFlush();
    rescue(Set.of(), Set.of(0));

    assertEquals(0, mebibytes());
    assertEqualsAnotherReplica();
  }

  @Test
  void aDropFreesCompactedFilesAndRevivesNoRow() {
    node.options().setTargetFileSizeBase(1 << 20);
    open();
    put(BEFORE, 1);
    put(BULK, 8);
    put(AFTER, 1);
    replayAndFlush();
    shard.space().compact(0).join();
    assertEquals(10, mebibytes());

    drop();
    replay(shard);

    await().until(() -> mebibytes() <= 2);
    shard.abandon();
    open();
    assertEquals(log.entries().size(), shard.nextOffset());
    assertEqualsAnotherReplica();
  }

  @Test
  void aDropWaitsForTheDigestOfAnEarlierPosition() {
    open();
    put(BULK, 4);
    replayAndFlush();
    shard.space().compact(0).join();
    long before = digest(shard);
    try (ShardDump earlier = shard.dump();
        Shard other = Shard.open(directory.resolve("other"), TestShard.IDENTITY, node)) {
      drop();
      replay(shard);
      // A removal is more urgent, so it would have run before this.
      other.space().compact(0).join();
      assertEquals(before, earlier.digest());
    }
    await().until(() -> shard.space().bytes(List.of(BULK)).get(BULK) == 0);
  }

  @Test
  void theFlushMarkKeepsItsPosition() throws IOException {
    open();
    put(BULK, 1);
    replayAndFlush();
    shard.close();

    new ShardRescue(home(), TestShard.IDENTITY, node, Set.of(BULK), Set.of(0))
        .start(Runnable::run)
        .join();

    FlushMark mark = FlushMark.read(home()).orElseThrow();
    assertEquals(shard.appliedPosition(), mark.position());
    assertEquals(shard.leaderEpoch(), mark.leaderEpoch());
  }

  @Test
  void theDataOfAnotherClusterIsNotDiscarded() {
    open();
    put(BULK, 1);
    replayAndFlush();
    shard.close();
    var other = new ShardIdentity("another", "kafka-1", "topic-1", 3);
    var rescue = new ShardRescue(home(), other, node, Set.of(BULK), Set.of());

    var refusal = assertThrows(CompletionException.class, rescue.start(Runnable::run)::join);

    assertTrue(refusal.getMessage().contains("is not that of"), refusal::getMessage);
    assertFalse(rescue.hasDiscarded());
    open();
    assertEqualsAnotherReplica();
  }
}
