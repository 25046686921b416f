package io.byssus.storage;

import io.byssus.runtime.ServiceLoop;
import io.byssus.storage.rowcache.RowCache;
import io.byssus.wal.ReplayHaltedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.CompressionType;
import org.rocksdb.DataBlockIndexType;
import org.rocksdb.Env;
import org.rocksdb.HyperClockCache;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Options;
import org.rocksdb.Priority;
import org.rocksdb.RateLimiter;
import org.rocksdb.RocksDB;
import org.rocksdb.SstPartitionerFactory;
import org.rocksdb.SstPartitionerFixedPrefixFactory;
import org.rocksdb.TablePropertiesCollectorFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What all shards of a node share: one block cache, one row cache, one rate limiter for flushes and
 * compactions, one flusher.
 *
 * <p>The flusher is ours. RocksDB's own budget over several databases flushes the one that happens
 * to write when the budget is reached, which ends in files of some kilobytes; this one flushes the
 * largest memtable, and each that has grown old or idle.
 */
public final class NodeStorage implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(NodeStorage.class);
  private static final Duration LOOK_PERIOD = Duration.ofMillis(100);
  private static final Duration REMOVAL_PERIOD = Duration.ofMillis(50);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);
  private static final long WRITE_BYTES_PER_SECOND = 256L << 20;

  // RocksDB counts a memtable by its blocks, the last one whole: hundreds of replicas with a few
  // records each would fill what all memtables may take with blocks of 128 KiB that hold nothing.
  private static final long ARENA_BLOCK_BYTES = 16L << 10;

  private static final int METADATA_BLOCK_BYTES = 4 << 10;
  // Pinned, so that a server of the previous release can read the snapshots of an upgraded one.
  private static final int TABLE_FORMAT = 6;
  private static final int WRITE_BUFFERS = 4;

  // A memtable has a filter of its keys: without it a read goes down the skip lists of memtables
  // that mostly do not have the record. Its part of what all memtables may take is this small
  // because hundreds of replicas have one each.
  private static final double FILTER_PART = 1.0 / 2_048;

  // A file in which of 1,000 rows in a row half are deletions is compacted without further reason.
  private static final int DELETIONS_WINDOW = 1_000;
  private static final int DELETIONS_TRIGGER = 500;

  // So many removed rows in a memtable make a scan across them slow; on disk they are compacted
  // away.
  private static final long REMOVED_ROWS_FLUSH = 50_000;

  // An idle shard with so much unflushed is flushed: a record is found in a file at half of the
  // cost
  // of finding it in a memtable, and a restart has nothing to replay.
  private static final long WORTH_A_FILE_BYTES = 1L << 20;

  // Each makes RocksDB gather all of a memtable's range deletions anew for the next read.
  private static final int RANGE_DELETIONS_FLUSH = 500;

  static {
    RocksDB.loadLibrary();
  }

  private final StorageConfig config;
  private final boolean removing;
  private final Cache blockCache;
  private final RowCache rowCache;
  private final BloomFilter bloomFilter = new BloomFilter(10);
  private final RateLimiter rateLimiter = new RateLimiter(WRITE_BYTES_PER_SECOND);
  private final TablePropertiesCollectorFactory deletions =
      TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(
          DELETIONS_WINDOW, DELETIONS_TRIGGER, 0);
  private final SstPartitionerFactory partitioner =
      new SstPartitionerFixedPrefixFactory(ShardKeys.NAME_AT);
  private final Options options;
  private final Options partitionedOptions;
  private final Set<ShardStore> stores = ConcurrentHashMap.newKeySet();

  /** The stores that {@link ShardSpace#deferFlushes}. */
  private final Set<ShardStore> deferring = ConcurrentHashMap.newKeySet();

  /** The shards that may have expired records on disk. */
  private final Set<Shard> expiring = ConcurrentHashMap.newKeySet();

  /** Whether any store was written since the flusher last ran. */
  private volatile boolean written;

  /** When a store that is not written again becomes due. */
  private volatile long nextFlushNanos = System.nanoTime();

  private final StallGuard stalls = new StallGuard();
  private final ServiceLoop stallChecks =
      loop("stall-guard", StallGuard.CHECK_INTERVAL, stalls::check).start();
  private final ServiceLoop flusher;
  private final ServiceLoop remover;
  private final SpaceReclaimer reclaimer = new SpaceReclaimer().start();
  private boolean closed;

  /** Opens no file. */
  public NodeStorage(StorageConfig config) {
    this(config, 0);
  }

  /**
   * Opens no file, and applies the {@link SmallDiskOptions}.
   *
   * @param diskBytes the size of the disk; 0 if it is unknown
   */
  public NodeStorage(StorageConfig config, long diskBytes) {
    this(config, diskBytes, true);
  }

  /**
   * One whose shards keep on disk what has ended: to test and to measure what it costs until it is
   * removed.
   */
  public static NodeStorage withoutRemoval(StorageConfig config) {
    return new NodeStorage(config, 0, false);
  }

  private NodeStorage(StorageConfig config, long diskBytes, boolean removing) {
    this.config = config;
    this.removing = removing;
    // One without a lock, which does not need to know how large its entries will be.
    this.blockCache = new HyperClockCache(config.blockCacheBytes(), 0, -1, false);
    this.rowCache = new RowCache(config.rowCacheBytes());
    Env.getDefault().setBackgroundThreads(2, Priority.LOW);
    Env.getDefault().setBackgroundThreads(1, Priority.HIGH);
    this.options =
        new Options()
            .setCreateIfMissing(true)
            // Preallocation takes 4 MiB for each manifest, which a nearly full disk cannot spare.
            .setAllowFAllocate(false)
            .setWriteBufferSize(config.memtableBytes() / WRITE_BUFFERS)
            .setMemtableWholeKeyFiltering(true)
            .setMemtablePrefixBloomSizeRatio(FILTER_PART * WRITE_BUFFERS)
            .setArenaBlockSize(ARENA_BLOCK_BYTES)
            .setMaxWriteBufferNumber(2)
            .setMaxOpenFiles(config.openTables())
            .setMemtableMaxRangeDeletions(RANGE_DELETIONS_FLUSH)
            .setCompressionType(CompressionType.LZ4_COMPRESSION)
            .setRateLimiter(rateLimiter)
            .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
            .setKeepLogFileNum(2)
            .setMaxBackgroundJobs(2)
            .setAvoidFlushDuringShutdown(true)
            .setTableFormatConfig(
                new BlockBasedTableConfig()
                    .setFormatVersion(TABLE_FORMAT)
                    .setBlockCache(blockCache)
                    .setIndexType(IndexType.kTwoLevelIndexSearch)
                    .setPartitionFilters(true)
                    .setMetadataBlockSize(METADATA_BLOCK_BYTES)
                    .setCacheIndexAndFilterBlocks(true)
                    .setCacheIndexAndFilterBlocksWithHighPriority(true)
                    .setPinL0FilterAndIndexBlocksInCache(false)
                    .setPinTopLevelIndexAndFilter(true)
                    .setFilterPolicy(bloomFilter)
                    .setDataBlockIndexType(DataBlockIndexType.kDataBlockBinaryAndHash)
                    .setBlockSize(8 * 1024));
    options.setTablePropertiesCollectorFactory(List.of(deletions));
    SmallDiskOptions.apply(options, diskBytes);
    this.partitionedOptions = new Options(options).setSstPartitionerFactory(partitioner);
    this.flusher = loop("flusher", LOOK_PERIOD, this::flushWhatIsDue).start();
    this.remover = loop("remover", REMOVAL_PERIOD, this::removeWhatHasEnded);
    if (removing) {
      remover.start();
    }
  }

  private static ServiceLoop loop(String name, Duration period, ServiceLoop.Step step) {
    return ServiceLoop.named(name)
        .initialDelay(period)
        .interval(period)
        .closeTimeout(CLOSE_TIMEOUT)
        .build(step);
  }

  Options options() {
    return options;
  }

  /** The options of a shard that may cut its files between namespaces; see {@link ShardLoads}. */
  Options options(boolean partitioned) {
    return partitioned ? partitionedOptions : options;
  }

  /** Rows of records that were read lately. */
  public RowCache rowCache() {
    return rowCache;
  }

  /** Whether shards remove what has ended by themselves. */
  boolean removing() {
    return removing;
  }

  StallGuard stalls() {
    return stalls;
  }

  StorageConfig config() {
    return config;
  }

  Set<ShardStore> deferring() {
    return deferring;
  }

  SpaceReclaimer reclaimer() {
    return reclaimer;
  }

  void opened(Shard shard, ShardStore store) {
    stores.add(store);
    changed(shard);
  }

  /** Makes the flusher and the remover consider a shard again. */
  void changed(Shard shard) {
    written = true;
    if (shard.hasExpiredRecords()) {
      expiring.add(shard);
    }
  }

  /** Waits for a flush of the store that may be under way; none follows. */
  void closing(Shard shard, ShardStore store) {
    expiring.remove(shard);
    reclaimer.cancel(store);
    deferring.remove(store);
    synchronized (store) {
      stores.remove(store);
    }
  }

  /** The bytes applied and not flushed, over all shards. */
  public long memtableBytes() {
    return stores.stream().mapToLong(this::memtableBytes).sum();
  }

  private long memtableBytes(ShardStore store) {
    synchronized (store) {
      return stores.contains(store) ? store.sizes().memtableBytes.get() : 0;
    }
  }

  /** The bytes that the block cache holds; 0 once closed. */
  public synchronized long blockCacheBytes() {
    return closed ? 0 : blockCache.getUsage();
  }

  /**
   * Flushes what is due, and the largest memtables until what is left fits: while one is flushed
   * its memory stays, and as much again may be applied. What an empty memtable takes is not
   * counted: the next record takes it again, so that a flush does not give it back.
   */
  void flushWhatIsDue() {
    if (!written && System.nanoTime() - nextFlushNanos < 0) {
      return;
    }
    written = false;
    long next = System.nanoTime() + config.flushAfter().toNanos();
    long total = 0;
    List<Unflushed> left = new ArrayList<>();
    for (ShardStore store : stores) {
      long bytes = Math.max(0, memtableBytes(store) - emptyMemtableBytes(config.memtableBytes()));
      long due = dueNanos(store, bytes);
      if (store.removedSinceFlush() > REMOVED_ROWS_FLUSH || System.nanoTime() - due > 0) {
        flush(store);
      } else {
        left.add(new Unflushed(store, bytes));
        total += bytes;
        next = due - next < 0 ? due : next;
      }
    }
    nextFlushNanos = next;
    left.sort(Comparator.comparingLong(Unflushed::bytes).reversed());
    for (Unflushed largest : left) {
      if (total + (deferring.isEmpty() ? largest.bytes : 0) <= config.memtableBytes()) {
        return;
      }
      flush(largest.store);
      total -= largest.bytes;
    }
  }

  /** What a memtable takes that holds next to nothing: its filter of keys and its first blocks. */
  public static long emptyMemtableBytes(long memtableBytes) {
    return (long) (memtableBytes * FILTER_PART) + 2 * ARENA_BLOCK_BYTES;
  }

  private record Unflushed(ShardStore store, long bytes) {}

  private long dueNanos(ShardStore store, long bytes) {
    long old = store.lastFlushNanos() + config.flushAfter().toNanos();
    long idle = store.lastWriteNanos() + config.flushIdleAfter().toNanos();
    return bytes >= WORTH_A_FILE_BYTES && idle - old < 0 ? idle : old;
  }

  /**
   * A little of each shard in turn, as long as there is something. Removal that fails is this
   * shard's trouble alone, as with a flush.
   */
  private void removeWhatHasEnded() {
    boolean more = true;
    while (more && !Thread.currentThread().isInterrupted()) {
      more = false;
      for (Shard shard : List.copyOf(expiring)) {
        expiring.remove(shard);
        try {
          more |= shard.removeEnded(ExpiryRemover.REMOVAL_NANOS);
          changed(shard);
        } catch (RuntimeException e) {
          log.error("Failed to remove expired records", e);
        }
      }
    }
  }

  /**
   * A flush that fails is this shard's trouble alone: its next write fails too and halts its
   * replica.
   */
  private void flush(ShardStore store) {
    try {
      synchronized (store) {
        if (stores.contains(store) && !store.hasFailed()) {
          store.flush();
        }
      }
    } catch (ReplayHaltedException e) {
      log.error("Flush failed", e);
    }
  }

  @Override
  public void close() {
    reclaimer.close();
    remover.close();
    flusher.close();
    stallChecks.close();
    synchronized (this) {
      closed = true;
    }
    options.close();
    partitionedOptions.close();
    partitioner.close();
    deletions.close();
    bloomFilter.close();
    rateLimiter.close();
    blockCache.close();
  }
}
