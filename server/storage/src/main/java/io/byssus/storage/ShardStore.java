package io.byssus.storage;

import io.byssus.runtime.FaultPoint;
import io.byssus.storage.rowcache.CachedRows;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.rocksdb.FlushOptions;
import org.rocksdb.Holder;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * One RocksDB: its only writer is the shard's applier, its write-ahead log is off because the log
 * is Kafka.
 */
final class ShardStore implements RecordRows.Rows, AutoCloseable {
  /** The range of {@link #misses}, and how many reads share one lookup while most would miss. */
  private static final int SAMPLE = 32;

  private final RocksDB db;
  private final WriteOptions writeOptions = new WriteOptions().setDisableWAL(true);
  private final ReadOptions readOptions = new ReadOptions();
  private final FlushOptions flushOptions = new FlushOptions().setWaitForFlush(true);
  private final CachedRows cached;
  private final StoreSizes sizes;
  private final StallGuard stalls;
  private final StoreDamage damage;
  private final StoreFiles files;
  private final StoreCompactor compactor;
  private final StoreIngestion ingestion;
  private final AtomicLong removedSinceFlush = new AtomicLong();
  private final AtEndMoment atEnd = new AtEndMoment();
  private volatile RocksDBException flushFailure;
  private volatile boolean unflushed;

  /** Recent misses minus hits of lookups in memory. It is only a hint, so updates may be lost. */
  private int misses;

  private volatile long lastFlushNanos = System.nanoTime();
  private volatile long lastWriteNanos = lastFlushNanos;

  ShardStore(Path directory, NodeStorage node) {
    this(directory, node, node.options(StoreIngestion.isPartitioned(directory)));
  }

  ShardStore(Path directory, NodeStorage node, Options options) {
    this.cached = node.rowCache().newRows();
    this.stalls = node.stalls();
    this.damage = new StoreDamage(directory);
    StoreFiles.checkBeforeOpen(directory, damage);
    try {
      this.db = RocksDB.open(options, directory.toString());
    } catch (RocksDBException e) {
      throw damage.failed("open " + directory, e);
    }
    this.sizes = new StoreSizes(db, damage);
    this.files = new StoreFiles(directory, damage, db);
    this.compactor = new StoreCompactor(db, this);
    this.ingestion = new StoreIngestion(db, this, node, directory);
  }

  StoreDamage damage() {
    return damage;
  }

  StoreFiles files() {
    return files;
  }

  /** When the shard was last at the log's end. */
  AtEndMoment atEnd() {
    return atEnd;
  }

  /**
   * The value of a key; null where there is none. Asks memory first: to say that there is none, a
   * read throws an exception within RocksDB, which takes longer than the read.
   */
  @Override
  public byte[] get(byte[] key) {
    Holder<byte[]> row = new Holder<>();
    if (!db.keyMayExist(readOptions, key, row)) {
      return null;
    }
    return isKnown(row) ? row.getValue() : get(readOptions, key);
  }

  /**
   * Whether {@link RocksDB#keyMayExist} has found the row: an empty one, which no record has, is
   * what it gives where not even the index of a file is in memory.
   */
  private static boolean isKnown(Holder<byte[]> row) {
    return row.getValue() != null && row.getValue().length > 0;
  }

  /** The row of a record, for those who read it; null where there is none. */
  byte[] getRecord(byte[] key) {
    long moment = cached.moment();
    byte[] row = cached.get(key);
    return row == null ? kept(key, get(readOptions, key), moment) : row;
  }

  /**
   * Reads a record from caches, memtables and filters. While most such lookups miss, it uses only
   * the row cache, because {@link #getRecord} would repeat them.
   *
   * @param row is given the row; null where there is none, or it is not known
   * @return whether it is known
   */
  boolean getRecordFromMemory(byte[] key, Holder<byte[]> row) {
    long moment = cached.moment();
    row.setValue(cached.get(key));
    if (row.getValue() != null) {
      return true;
    }
    if (misses > SAMPLE / 2 && ThreadLocalRandom.current().nextInt(SAMPLE) != 0) {
      return false;
    }
    boolean known = !db.keyMayExist(readOptions, key, row) || isKnown(row);
    misses = known ? Math.max(0, misses - 1) : Math.min(SAMPLE, misses + 1);
    if (known) {
      kept(key, row.getValue(), moment);
    }
    return known;
  }

  private byte[] kept(byte[] key, byte[] row, long moment) {
    if (row != null) {
      cached.keep(key, row, moment);
    }
    return row;
  }

  /** The rows of records that are kept beside the database: to be told of each change. */
  CachedRows cached() {
    return cached;
  }

  private byte[] get(ReadOptions options, byte[] key) {
    try {
      return db.get(options, key);
    } catch (RocksDBException e) {
      if (FaultPoint.IGNORE_DAMAGE.isPlanted()) {
        return null;
      }
      throw damage.readFailed("read", e);
    }
  }

  /** Writes a batch, and ends the change of cached rows that it was. */
  void write(WriteBatch batch) {
    damage.requireNone();
    if (flushFailure != null) {
      throw damage.failed("flush", flushFailure);
    }
    try {
      stalls.run(db, () -> db.write(writeOptions, batch));
      cached.endChange();
      sizes.changed();
      unflushed = true;
      lastWriteNanos = System.nanoTime();
    } catch (RocksDBException e) {
      throw damage.failed("write", e);
    }
  }

  /** Makes everything written so far durable. */
  synchronized void flush() {
    damage.requireNone();
    try {
      ShardHeader header = files.written();
      removedSinceFlush.set(0);
      boolean newData = unflushed;
      unflushed = false;
      Optional<byte[]> moment = atEnd.toSave(newData);
      if (moment.isPresent()) {
        stalls.run(db, () -> db.put(writeOptions, ShardKeys.AT_END, moment.get()));
      }
      stalls.run(db, () -> db.flush(flushOptions));
      sizes.changed();
      lastFlushNanos = System.nanoTime();
      files.flushed(header);
    } catch (RocksDBException e) {
      flushFailure = e;
      throw damage.failed("flush", e);
    }
  }

  /** Whether a flush has failed or a file is damaged. The store then refuses writes. */
  boolean hasFailed() {
    return flushFailure != null || damage.cause().isPresent();
  }

  StoreCompactor compactor() {
    return compactor;
  }

  StoreIngestion ingestion() {
    return ingestion;
  }

  long lastFlushNanos() {
    return lastFlushNanos;
  }

  long lastWriteNanos() {
    return lastWriteNanos;
  }

  /** Calls back for each key and value that starts with a prefix, in order. */
  void forEach(byte[] prefix, BiConsumer<byte[], byte[]> action) {
    try (Cursor cursor = cursor(prefix, ShardKeys.endOf(prefix), null)) {
      for (; cursor.isValid(); cursor.next()) {
        action.accept(cursor.key(), cursor.value());
      }
    }
  }

  /**
   * A cursor from a key, included, to another, excluded; over a view or, where that is null, over
   * the present.
   */
  Cursor cursor(byte[] from, byte[] to, View view) {
    return new Cursor(from, to, view, false);
  }

  /** A cursor over the present from the last key before {@code to} down to {@code from}. */
  Cursor reverseCursor(byte[] from, byte[] to) {
    return new Cursor(from, to, null, true);
  }

  /** The store as it is now, while it goes on. To be closed: it keeps old data from going. */
  View view() {
    return new View();
  }

  /** Takes note of rows that were removed because their time was over. */
  void removed(int rows) {
    removedSinceFlush.addAndGet(rows);
  }

  /** How many rows were so removed since the last flush, about. */
  long removedSinceFlush() {
    return removedSinceFlush.get();
  }

  StoreSizes sizes() {
    return sizes;
  }

  @Override
  public void close() {
    db.close();
    writeOptions.close();
    readOptions.close();
    flushOptions.close();
  }

  /** The store as it was at one moment. */
  final class View implements RecordRows.Rows, AutoCloseable {
    private final Snapshot snapshot = db.getSnapshot();
    private final ReadOptions options = new ReadOptions().setSnapshot(snapshot);

    private View() {}

    /** Keeps a read of the whole shard from displacing the blocks that other reads need. */
    View withoutCaching() {
      options.setFillCache(false);
      return this;
    }

    @Override
    public byte[] get(byte[] key) {
      return ShardStore.this.get(options, key);
    }

    @Override
    public void close() {
      options.close();
      db.releaseSnapshot(snapshot);
    }
  }

  /** Walks over keys, in their order or the reverse. Not shared among threads. */
  final class Cursor implements AutoCloseable {
    private final Slice start;
    private final Slice end;
    private final ReadOptions options;
    private final RocksIterator iterator;
    private final boolean reverse;

    private Cursor(byte[] from, byte[] to, View view, boolean reverse) {
      this.reverse = reverse;
      start = new Slice(from);
      end = new Slice(to);
      options = new ReadOptions().setIterateLowerBound(start).setIterateUpperBound(end);
      if (view != null) {
        options.setSnapshot(view.snapshot).setFillCache(view.options.fillCache());
      }
      iterator = db.newIterator(options);
      if (Arrays.compareUnsigned(from, to) < 0) {
        if (reverse) {
          iterator.seekToLast();
        } else {
          iterator.seek(from);
        }
      }
    }

    boolean isValid() {
      if (iterator.isValid()) {
        return true;
      }
      try {
        iterator.status();
        return false;
      } catch (RocksDBException e) {
        if (FaultPoint.IGNORE_DAMAGE.isPlanted()) {
          return false;
        }
        throw damage.readFailed("iterate", e);
      }
    }

    void next() {
      if (reverse) {
        iterator.prev();
      } else {
        iterator.next();
      }
    }

    byte[] key() {
      return iterator.key();
    }

    byte[] value() {
      return iterator.value();
    }

    /**
     * Copies the beginning of the value.
     *
     * @return how many bytes the whole value has
     */
    int value(byte[] head) {
      return iterator.value(head);
    }

    @Override
    public void close() {
      iterator.close();
      options.close();
      start.close();
      end.close();
    }
  }
}
