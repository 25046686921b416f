package io.byssus.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.clustermap.ClusterImage;
import io.byssus.runtime.Await;
import io.byssus.storage.NodeStorage;
import io.byssus.storage.ShardIdentity;
import io.byssus.storage.StorageConfig;
import io.byssus.wal.HaltReason;
import io.byssus.wal.ReplayHaltedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each test begins after a rescue has compacted a shard with a damaged data block. */
final class RescuesTest {
  private static final ShardIdentity IDENTITY = new ShardIdentity("cluster", "kafka", "topic", 0);

  private final NodeStorage storage = NodeStorage.withoutRemoval(StorageConfig.DEFAULT);
  private Rescues rescues;

  @BeforeEach
  void rescueADamagedShard(@TempDir Path shards) throws Exception {
    Path directory = Files.createDirectory(shards.resolve("0"));
    try (AppliedReplica applied = new AppliedReplica(directory, System::nanoTime)) {
      for (int i = 0; i < 2_000; i++) {
        applied.put("key-" + i, "", 1_000);
      }
      applied.apply();
      applied.replica.open().flush();
    }
    damageTheMiddleOfADataFile(directory);
    rescues = new Rescues(shards, storage);
    var result = rescues.compact(0, Set.of(0), false);
    assertEquals(HaltReason.STORAGE_FAILED, haltAtOpening());
    Await.until(Duration.ofMinutes(1), Duration.ofMillis(10), rescues::haveEnded);
    rescues.end(0);
    assertTrue(result.join().isPresent());
  }

  private static void damageTheMiddleOfADataFile(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      Path file = files.filter(each -> each.toString().endsWith(".sst")).findAny().orElseThrow();
      byte[] bytes = Files.readAllBytes(file);
      bytes[bytes.length / 2] ^= 1;
      Files.write(file, bytes);
    }
  }

  private HaltReason haltAtOpening() {
    return assertThrows(
            ReplayHaltedException.class,
            () -> rescues.startIfWanted(IDENTITY, ClusterImage.empty()))
        .reason();
  }

  @AfterEach
  void close() {
    rescues.end(0);
    storage.close();
  }

  @Test
  void theReplicaHaltsAsDamagedInsteadOfOpening() {
    assertEquals(HaltReason.FILE_DAMAGED, haltAtOpening());
  }

  @Test
  void aReplicaThatHasReplacedItIsNotTakenForDamaged() {
    rescues.end(0);
    var unused = rescues.compact(0, Set.of(0), false);
    assertEquals(HaltReason.STORAGE_FAILED, haltAtOpening());
  }
}
