package io.byssus.storage;

import io.byssus.storage.rowcache.CachedRows;
import io.byssus.storage.sort.TableWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.rocksdb.WriteBatch;

/**
 * The changes of some log entries, to be written in one piece together with the header behind them.
 * Reads through it see them already.
 */
final class ShardBatch implements RecordRows.Rows {
  private static final byte[] DELETED = new byte[0];

  private final ShardStore store;
  private final BatchBytes batch = new BatchBytes();
  private final Map<Row, byte[]> pending = new HashMap<>();

  /** What is not in the batch yet, in the order in which it came. */
  private final List<Change> changes = new ArrayList<>();

  /**
   * So many of them are in {@link #pending}. The others go there when somebody reads; most batches
   * are of writes that go without a read, and would be hashed in vain.
   */
  private int readable;

  /**
   * A key and its new value; {@link #DELETED} where it is to go. The key's first 16 bytes decide
   * most comparisons, without the cache miss of reading the array.
   */
  private record Change(byte[] key, byte[] value, long first, long second)
      implements Comparable<Change> {
    Change(byte[] key, byte[] value) {
      this(key, value, word(key, 0), word(key, Long.BYTES));
    }

    private static long word(byte[] key, int from) {
      long word = 0;
      for (int i = from; i < from + Long.BYTES; i++) {
        word = (word << Byte.SIZE) | (i < key.length ? key[i] & 0xFF : 0);
      }
      return word;
    }

    @Override
    public int compareTo(Change other) {
      if (first != other.first) {
        return Long.compareUnsigned(first, other.first);
      }
      return second != other.second
          ? Long.compareUnsigned(second, other.second)
          : Arrays.compareUnsigned(key, other.key);
    }
  }

  /** A key that is equal to others of the same bytes. */
  private static final class Row {
    private final byte[] key;
    private final int hash;

    Row(byte[] key) {
      this.key = key;
      this.hash = Arrays.hashCode(key);
    }

    @Override
    public int hashCode() {
      return hash;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Row row && Arrays.equals(key, row.key);
    }
  }

  ShardBatch(ShardStore store) {
    this.store = store;
  }

  /** A row as it will be; null where there is none. Not for rows that a range deletion covers. */
  @Override
  public byte[] get(byte[] key) {
    makeReadable();
    byte[] changed = pending.get(new Row(key));
    return changed == null ? store.get(key) : changed == DELETED ? null : changed;
  }

  private void makeReadable() {
    for (; readable < changes.size(); readable++) {
      Change change = changes.get(readable);
      pending.put(new Row(change.key()), change.value());
    }
  }

  void put(byte[] key, byte[] value) {
    changes.add(new Change(key, value));
  }

  /** Puts a row that is written only once and never read through this batch, without sorting. */
  void append(byte[] key, byte[] value) {
    batch.put(key, value);
  }

  /** The size of the rows that are encoded already, which include the appended ones. */
  int encodedBytes() {
    return batch.size();
  }

  /** The keys with a prefix that this batch puts. Examines the whole batch. */
  List<byte[]> keysPut(byte[] prefix) {
    makeReadable();
    List<byte[]> keys = new ArrayList<>();
    pending.forEach(
        (row, value) -> {
          int length = Math.min(prefix.length, row.key.length);
          if (value != DELETED && Arrays.equals(row.key, 0, length, prefix, 0, prefix.length)) {
            keys.add(row.key);
          }
        });
    return keys;
  }

  void delete(byte[] key) {
    changes.add(new Change(key, DELETED));
  }

  /** Removes what a space holds of a namespace; nothing of it may be read through this batch. */
  void deleteNamespace(byte space, int namespaceId) {
    byte[] prefix = ShardKeys.namespace(space, namespaceId);
    deleteRange(prefix, ShardKeys.endOf(prefix));
  }

  /** Removes the keys from one to another, excluded; none may be read through this batch. */
  void deleteRange(byte[] from, byte[] to) {
    makeReadable();
    handOver();
    if (from[0] == ShardKeys.DATA) {
      store.cached().changeAll();
    }
    batch.deleteRange(from, to);
  }

  void write() {
    handOver();
    try (WriteBatch whole = batch.toBatch()) {
      store.write(whole);
    }
    batch.clear();
    pending.clear();
  }

  /** Moves the changes into a file instead of writing them. There may be only puts and deletes. */
  void drainTo(TableWriter file) throws IOException {
    Map<byte[], byte[]> last = new TreeMap<>(Arrays::compareUnsigned);
    changes.forEach(change -> last.put(change.key(), change.value()));
    for (Map.Entry<byte[], byte[]> row : last.entrySet()) {
      file.write(row.getKey(), row.getValue() == DELETED ? null : row.getValue());
    }
    changes.clear();
    pending.clear();
    readable = 0;
  }

  /**
   * Gives the changes to the batch in the order of their keys; of one key, in that in which they
   * came. RocksDB looks for the place of a key from the place of the one before it, which is near:
   * in random order it would walk all levels of the memtable, a cache miss each.
   */
  private void handOver() {
    changes.sort(Comparator.naturalOrder());
    dropCached();
    for (Change change : changes) {
      if (change.value() == DELETED) {
        batch.delete(change.key());
      } else {
        batch.put(change.key(), change.value());
      }
    }
    changes.clear();
    readable = 0;
  }

  /**
   * All at once: each look into the cache waits for memory, and a processor waits for several
   * together where little is done between them.
   */
  private void dropCached() {
    CachedRows cached = store.cached();
    for (Change change : changes) {
      if (change.key()[0] == ShardKeys.DATA) {
        cached.change(change.key());
      }
    }
  }
}
