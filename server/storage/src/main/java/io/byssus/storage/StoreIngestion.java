package io.byssus.storage;

import io.byssus.clustermap.AtomicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.LevelMetaData;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;

/**
 * Moves the files of a load into one {@link ShardStore}, at the lowest level. RocksDB puts them
 * there only if no file of that level and no running compaction spans their keys. In level 0, they
 * would all be rewritten. Only the cost depends on the level, never the content.
 */
final class StoreIngestion {
  /** The wait for a running compaction grows with the load, whose rewrite it saves. */
  private static final Duration MIN_WAIT = Duration.ofSeconds(2);

  private static final Duration MAX_WAIT = Duration.ofSeconds(30);
  private static final long BYTES_PER_SECOND_OF_WAIT = 1 << 30;
  private static final long POLL_NANOS = 5_000_000;
  private static final String PARTITIONED = "PARTITIONED";

  private final RocksDB db;
  private final ShardStore store;
  private final StoreCompactor compactor;
  private final NodeStorage node;
  private final Path directory;
  private final BuiltLoads built;
  private final boolean partitioned;
  private boolean limitsLifted;

  StoreIngestion(RocksDB db, ShardStore store, NodeStorage node, Path directory) {
    this.db = db;
    this.store = store;
    this.compactor = store.compactor();
    this.node = node;
    this.directory = directory;
    this.built = new BuiltLoads(directory);
    this.partitioned = isPartitioned(directory);
  }

  /** Whether the store in a directory is to be opened with the partitioner. */
  static boolean isPartitioned(Path directory) {
    return Files.exists(directory.resolve(PARTITIONED));
  }

  void partitionAtNextOpen(boolean wanted) throws IOException {
    if (wanted) {
      AtomicFile.write(directory.resolve(PARTITIONED), new byte[0]);
    } else {
      Files.deleteIfExists(directory.resolve(PARTITIONED));
    }
  }

  BuiltLoads built() {
    return built;
  }

  /** Whether the store was opened with the partitioner. */
  boolean isPartitioned() {
    return partitioned;
  }

  /** Rewrites the files that span an empty namespace. Only a partitioner makes that split them. */
  void split(int namespaceId, CompactRangeOptions options) {
    options.setBottommostLevelCompaction(
        CompactRangeOptions.BottommostLevelCompaction.kForceOptimized);
    for (byte[] prefix : ShardKeys.prefixesOf(namespaceId)) {
      if (filesFromLevel(1).anyMatch(file -> spans(file, prefix))) {
        compactor.compactRange(prefix, ShardKeys.endOf(prefix), options);
      }
    }
  }

  private Stream<SstFileMetaData> filesFromLevel(int level) {
    return db.getColumnFamilyMetaData().levels().stream()
        .skip(level)
        .map(LevelMetaData::files)
        .flatMap(List::stream);
  }

  private static boolean spans(SstFileMetaData file, byte[] key) {
    return Arrays.compareUnsigned(file.smallestKey(), key) < 0
        && Arrays.compareUnsigned(key, file.largestKey()) < 0;
  }

  /**
   * Flushes, and then adds the load's files and the file with the shard's new state in one atomic,
   * durable step. The originals are removed only after that step.
   *
   * @throws RocksDBException if a file cannot be added; the store is then unchanged
   */
  void ingest(int namespaceId, BuiltLoad load, Path state, ShardHeader header)
      throws RocksDBException {
    List<String> files =
        Stream.concat(load.files().stream(), Stream.of(state)).map(Path::toString).toList();
    compactor.hold(StoreCompactor.Hold.INGESTION, true);
    try (var move = new IngestExternalFileOptions().setMoveFiles(true)) {
      // Otherwise RocksDB would change the files, which a crash leaves to be ingested again.
      move.setWriteGlobalSeqno(false);
      awaitCompactions(namespaceId, load.bytes());
      synchronized (store) {
        store.flush();
        store.cached().changeAll();
        node.stalls().run(db, () -> db.ingestExternalFile(files, move));
        store.cached().endChange();
        store.sizes().changed();
        store.files().opened(header);
      }
    } finally {
      compactor.hold(StoreCompactor.Hold.INGESTION, false);
    }
    adjustLimits(true);
  }

  private void awaitCompactions(int namespaceId, long bytes) {
    Duration wait = MIN_WAIT.plusSeconds(bytes / BYTES_PER_SECOND_OF_WAIT);
    long deadline = System.nanoTime() + Math.min(wait.toNanos(), MAX_WAIT.toNanos());
    while (bytes > 0 && isCompactingAround(namespaceId) && System.nanoTime() - deadline < 0) {
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  private boolean isCompactingAround(int namespaceId) {
    List<SstFileMetaData> inputs =
        filesFromLevel(0).filter(SstFileMetaData::beingCompacted).toList();
    for (byte[] prefix : ShardKeys.prefixesOf(namespaceId)) {
      if (inputs.stream().anyMatch(file -> Arrays.compareUnsigned(file.smallestKey(), prefix) < 0)
          && inputs.stream()
              .anyMatch(file -> Arrays.compareUnsigned(prefix, file.largestKey()) < 0)) {
        return true;
      }
    }
    return false;
  }

  /** Restores the limits once level 0 is compacted. Costs nothing while they are in force. */
  void written() {
    if (limitsLifted) {
      adjustLimits(false);
    }
  }

  /**
   * If a load may have landed in level 0, keeps its files from counting toward the limits at which
   * RocksDB delays and stops writes. Later flushes still count.
   *
   * @param ingested whether such files may have been added since the last call
   */
  void adjustLimits(boolean ingested) {
    int files;
    try {
      files = Integer.parseInt(db.getProperty("rocksdb.num-files-at-level0"));
    } catch (RocksDBException e) {
      throw store.damage().failed("count its files", e);
    }
    Options usual = node.options();
    boolean crowded =
        files > usual.level0FileNumCompactionTrigger()
            && files >= usual.level0SlowdownWritesTrigger() / 2;
    if (crowded ? !ingested : !limitsLifted) {
      return;
    }
    int excused = crowded ? files : 0;
    compactor.set(
        MutableColumnFamilyOptions.builder()
            .setLevel0SlowdownWritesTrigger(usual.level0SlowdownWritesTrigger() + excused)
            .setLevel0StopWritesTrigger(usual.level0StopWritesTrigger() + excused)
            .setSoftPendingCompactionBytesLimit(
                crowded ? 0 : usual.softPendingCompactionBytesLimit())
            .setHardPendingCompactionBytesLimit(
                crowded ? 0 : usual.hardPendingCompactionBytesLimit())
            .build());
    limitsLifted = crowded;
  }
}
