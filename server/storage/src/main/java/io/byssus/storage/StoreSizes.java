package io.byssus.storage;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.rocksdb.Range;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * RocksDB's estimates for one {@link ShardStore}. Reports and the flusher request them several
 * times a second, so those of an unchanged store are cached. Thread-safe.
 */
final class StoreSizes {
  /** RocksDB's background work also changes the estimates. */
  private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final RocksDB db;
  private final StoreDamage damage;
  private final AtomicLong changes = new AtomicLong();
  final Property memtableBytes = new Property("rocksdb.cur-size-active-mem-table");
  final Property unflushedBytes = new Property("rocksdb.cur-size-all-mem-tables");
  final Property keys = new Property("rocksdb.estimate-num-keys");
  final Property diskBytes = new Property("rocksdb.total-sst-files-size");
  private final Property backgroundErrors = new Property("rocksdb.background-errors");

  private record Sample(long changes, long nanos, long value) {}

  /** One estimate. */
  final class Property {
    private final String name;
    private volatile Sample last = new Sample(-1, 0, 0);

    private Property(String name) {
      this.name = name;
    }

    long get() {
      Sample sample = last;
      long now = System.nanoTime();
      if (sample.changes != changes.get() || now - sample.nanos > MAX_AGE_NANOS) {
        sample = new Sample(changes.get(), now, read(name));
        last = sample;
      }
      return sample.value;
    }
  }

  StoreSizes(RocksDB db, StoreDamage damage) {
    this.db = db;
    this.damage = damage;
  }

  /**
   * Records damage that a background compaction has found. RocksDB reports it only to the next
   * write, which an idle shard does not make.
   */
  void checkBackgroundWork() {
    if (backgroundErrors.get() == 0 || damage.cause().isPresent()) {
      return;
    }
    try (WriteOptions options = new WriteOptions().setDisableWAL(true).setNoSlowdown(true);
        WriteBatch empty = new WriteBatch()) {
      db.write(options, empty);
    } catch (RocksDBException e) {
      // Other failures halt the replica at its next write.
      if (damage.isDamage(e)) {
        damage.found(String.valueOf(e.getMessage()));
      }
    }
  }

  /** Must be called after each write, flush and compaction. */
  void changed() {
    changes.incrementAndGet();
  }

  /** Estimates a key range from the files' indexes, assuming that all rows have the same size. */
  SizeEstimate of(byte[] from, byte[] to) {
    try (Slice start = new Slice(from);
        Slice end = new Slice(to)) {
      Range range = new Range(start, end);
      RocksDB.CountAndSize memory = db.getApproximateMemTableStats(range);
      long bytes = db.getApproximateSizes(List.of(range), SizeApproximationFlag.INCLUDE_FILES)[0];
      long rows = read(keys.name) - read("rocksdb.num-entries-active-mem-table");
      double share = Math.min(1, (double) bytes / Math.max(1, read(diskBytes.name)));
      return new SizeEstimate(
          memory.count + Math.max(0, Math.round(rows * share)), memory.size + bytes);
    }
  }

  /** Estimates the bytes of each namespace in files and memtables, including dead rows. */
  Map<Integer, Long> ofNamespaces(Collection<Integer> namespaceIds) {
    Map<Integer, Long> bytes = new HashMap<>();
    for (int id : namespaceIds) {
      bytes.put(id, ShardKeys.prefixesOf(id).stream().mapToLong(this::ofPrefix).sum());
    }
    return bytes;
  }

  private long ofPrefix(byte[] prefix) {
    try (Slice start = new Slice(prefix);
        Slice end = new Slice(ShardKeys.endOf(prefix))) {
      Range range = new Range(start, end);
      return db.getApproximateSizes(List.of(range), SizeApproximationFlag.INCLUDE_FILES)[0]
          + db.getApproximateMemTableStats(range).size;
    }
  }

  long read(String name) {
    try {
      return db.getLongProperty(name);
    } catch (RocksDBException e) {
      throw damage.failed("read " + name, e);
    }
  }
}
