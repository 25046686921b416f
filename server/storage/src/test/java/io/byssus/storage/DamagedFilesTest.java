package io.byssus.storage;

import static io.byssus.storage.LogBuilder.NAMESPACE;
import static io.byssus.storage.LogBuilder.bytes;
import static io.byssus.storage.TestShard.IDENTITY;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.runtime.DataDirectory;
import io.byssus.testkit.FileFault;
import io.byssus.testkit.RandomRuns;
import io.byssus.wal.HaltReason;
import io.byssus.wal.ReplayHaltedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Damage to any file of a shard is either reported or harmless, but never changes a result. */
@Tag("random")
class DamagedFilesTest {
  private static final int KEYS = 120;

  @TempDir Path root;
  private final NodeStorage node = NodeStorage.withoutRemoval(StorageConfig.DEFAULT);
  private final Map<String, String> expected = new TreeMap<>();
  private final List<String> reported = new CopyOnWriteArrayList<>();
  private Path directory;
  private LogBuilder log;
  private long position;

  /** Three data files, of which the later ones overwrite and delete records of the earlier ones. */
  @BeforeEach
  void write() {
    node.options().setDisableAutoCompactions(true);
    RandomGenerator random = new SplittableRandom(1);
    try (TestShard test = new TestShard(root.resolve("intact"), TestShard.rules())) {
      test.restartWithoutCompaction();
      for (int step = 1; step <= 3; step++) {
        for (int i = 0; i < KEYS; i += step) {
          byte[] value = new byte[100];
          random.nextBytes(value);
          if (step == 3) {
            expected.remove("k" + i);
            test.write("k" + i, LogBuilder.delete(""));
          } else {
            expected.put("k" + i, HexFormat.of().formatHex(value));
            test.write("k" + i, LogBuilder.put("", expected.get("k" + i)));
          }
        }
        test.shard().flush();
      }
      log = test.log;
      position = test.shard().appliedPosition();
    }
    // Closing the test shard inspects its store, which starts a new MANIFEST without a mark.
    Shard.open(root.resolve("intact"), IDENTITY, node).close();
    directory = root.resolve("shard");
  }

  @AfterEach
  void close() {
    node.close();
  }

  private static List<Path> files(Path directory, String prefixOrSuffix) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(
              file ->
                  file.getFileName().toString().startsWith(prefixOrSuffix)
                      || file.toString().endsWith(prefixOrSuffix))
          .sorted()
          .toList();
    }
  }

  private void copyIntact() throws IOException {
    DataDirectory.deleteTree(directory);
    Files.createDirectories(directory);
    for (Path file : files(root.resolve("intact"), "")) {
      Files.copy(file, directory.resolve(file.getFileName()));
    }
  }

  private Shard open() {
    reported.clear();
    Shard shard = Shard.open(directory, IDENTITY, node);
    shard.integrity().onDamage(reported::add);
    return shard;
  }

  @Test
  void noFaultChangesAResult() {
    RandomRuns.of("DamagedFilesTest", 1, 100).run(seed -> everyFault(seed.random()));
  }

  private void everyFault(RandomGenerator random) throws IOException {
    for (String kind :
        List.of(".sst", ".sst", "MANIFEST", "CURRENT", "OPTIONS", "IDENTITY", FlushMark.FILE)) {
      for (FileFault fault : FileFault.values()) {
        copyIntact();
        Optional<Shard> running = random.nextBoolean() ? Optional.of(open()) : Optional.empty();
        List<Path> files = files(directory, kind);
        String what = fault.apply(files.get(random.nextInt(files.size())), random);
        try {
          if (running.isPresent()) {
            checkOpen(running.get());
          }
          checkStart();
        } catch (AssertionError | RuntimeException e) {
          throw new AssertionError(what + (running.isPresent() ? " while open" : ""), e);
        }
      }
    }
  }

  private void checkStart() throws IOException {
    List<Path> dataFiles = files(directory, ".sst");
    try {
      checkOpen(open());
    } catch (ReplayHaltedException e) {
      assertEquals(HaltReason.FILE_DAMAGED, e.reason(), e.getMessage());
      assertEquals(dataFiles, files(directory, ".sst"), "the data files must be kept");
    }
  }

  private void checkOpen(Shard shard) throws IOException {
    try {
      assertEquals(position, shard.appliedPosition());
      for (int i = 0; i < KEYS; i++) {
        String key = "k" + i;
        Optional<String> value = Optional.ofNullable(expected.get(key));
        correctOrReported(
            () -> {
              MemoryRead read = shard.getFromMemory(NAMESPACE, bytes(key), ByteString.EMPTY);
              assertTrue(!read.known() || text(read.record()).equals(value), key);
              assertEquals(value, text(shard.get(NAMESPACE, bytes(key), ByteString.EMPTY)), key);
            });
      }
      correctOrReported(() -> assertEquals(expected, scan(shard)));
      correctOrReported(() -> shard.integrity().verifyAll(bytes -> {}));
      Path copy = root.resolve("checkpoint");
      DataDirectory.deleteTree(copy);
      correctOrReported(
          () -> {
            shard.checkpoint(copy);
            assertEquals(shard.nextOffset(), ShardCopy.read(copy, node).nextOffset());
          });
    } finally {
      correctOrReported(shard::close);
    }
  }

  private interface Check {
    void run() throws IOException;
  }

  private void correctOrReported(Check check) throws IOException {
    try {
      check.run();
    } catch (ByssusException | ReplayHaltedException e) {
      assertTrue(ShardDump.isCorruption(e), e.toString());
      assertEquals(1, reported.size());
    }
  }

  private static Optional<String> text(Optional<StoredRecord> record) {
    return record.map(found -> found.value().toStringUtf8());
  }

  private static Map<String, String> scan(Shard shard) {
    Map<String, String> found = new TreeMap<>();
    try (ShardScan scan = shard.scanNamespace(NAMESPACE, Optional.empty())) {
      for (; !scan.isEnd(); scan.next()) {
        found.put(scan.key().partitionKey().toStringUtf8(), scan.record().value().toStringUtf8());
      }
    }
    return found;
  }

  /** Flips a byte among the records of the data file with the first values. */
  private void damageRecords() throws IOException {
    Path file = files(directory, ".sst").get(1);
    byte[] content = Files.readAllBytes(file);
    content[content.length / 2] ^= 1;
    Files.write(file, content);
  }

  @Test
  void aReadNamesTheFileAndTheShardThenRefusesWrites() throws IOException {
    copyIntact();
    damageRecords();
    try (Shard shard = open()) {
      ByssusException failure = assertThrows(ByssusException.class, () -> scan(shard));
      assertEquals(ErrorCode.REPLICA_HALTED, failure.code());
      assertTrue(
          failure.getMessage().matches("FILE_DAMAGED: .* \\d+\\.sst.*"), failure.getMessage());
      log.tick(log.nowMillis() + 1);
      assertEquals(
          HaltReason.FILE_DAMAGED,
          assertThrows(ReplayHaltedException.class, () -> shard.apply(log.from(shard.nextOffset())))
              .reason());
    }
  }

  @Test
  void aBackgroundCompactionOfAnIdleShardReportsDamage() throws IOException {
    copyIntact();
    damageRecords();
    node.options().setDisableAutoCompactions(false).setLevel0FileNumCompactionTrigger(2);
    try (Shard shard = open()) {
      await()
          .atMost(Duration.ofMinutes(1))
          .until(
              () -> {
                shard.integrity().checkBackgroundWork();
                return !reported.isEmpty();
              });
    } catch (ReplayHaltedException e) {
      throw new AssertionError("a damaged shard must close without a flush", e);
    }
  }

  @Test
  void aRequestedCompactionReportsDamage() throws IOException {
    copyIntact();
    damageRecords();
    try (Shard shard = open()) {
      shard.space().reclaim(NAMESPACE);
      await().atMost(Duration.ofMinutes(1)).until(() -> !reported.isEmpty());
    }
  }

  @Test
  void aManifestThatEndsAtAnEarlierFlushIsNotTakenForACrash() throws IOException {
    copyIntact();
    Path manifest = files(directory, "MANIFEST").get(0);
    byte[] whole = Files.readAllBytes(manifest);
    List<Integer> opened = new ArrayList<>();
    for (int length = 0; length < whole.length; length++) {
      Files.write(manifest, Arrays.copyOf(whole, length));
      try {
        open().close();
        opened.add(length);
      } catch (ReplayHaltedException e) {
        assertEquals(HaltReason.FILE_DAMAGED, e.reason());
      }
    }
    assertEquals(List.of(), opened);
    assertEquals(position, FlushMark.read(directory).orElseThrow().position());
  }

  @Test
  void aManifestWithoutAMarkIsCheckedBeforeRocksDbReadsIt() throws IOException {
    copyIntact();
    Files.delete(directory.resolve(FlushMark.FILE));
    Path manifest = files(directory, "MANIFEST").get(0);
    byte[] content = Files.readAllBytes(manifest);
    // The type of the first record becomes that of a recycled log.
    content[6] = 5;
    Files.write(manifest, content);
    assertEquals(
        HaltReason.FILE_DAMAGED, assertThrows(ReplayHaltedException.class, this::open).reason());
  }

  @Test
  void aManifestOfSeveralBlocksIsIntact() throws IOException {
    copyIntact();
    try (Shard shard = open()) {
      while (Files.size(files(directory, "MANIFEST").get(0)) < 40_000) {
        log.put(LogBuilder.stamp(9, shard.nextOffset(), 1, Long.MAX_VALUE), "k".repeat(2_000), "v");
        shard.apply(log.from(shard.nextOffset()));
        shard.flush();
      }
      shard.integrity().verifyAll(bytes -> {});
    }
    open().close();
  }

  @Test
  void aDirectoryThatHasVanishedIsNotDamage() throws IOException {
    copyIntact();
    Shard shard = open();
    Files.move(directory, root.resolve("away"));
    assertEquals(
        HaltReason.STORAGE_FAILED,
        assertThrows(ReplayHaltedException.class, shard::close).reason());
    assertEquals(List.of(), reported);
  }
}
