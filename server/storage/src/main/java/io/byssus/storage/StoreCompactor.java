package io.byssus.storage;

import io.byssus.wal.ReplayHaltedException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactionOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;
import org.rocksdb.Status;
import org.rocksdb.WriteOptions;

/**
 * Removes dead rows from the files of one {@link ShardStore}. A compaction deletes its inputs only
 * after it has written its output, so the steps that need the least free space come first.
 */
final class StoreCompactor {
  /** A dropped namespace of at most this size is left to RocksDB's own compactions. */
  static final long NEGLIGIBLE_BYTES = 256 << 10;

  private final RocksDB db;
  private final ShardStore store;
  private final Set<Hold> holds = EnumSet.noneOf(Hold.class);

  /** Why automatic compactions are off. */
  enum Hold {
    SPACE,
    INGESTION
  }

  StoreCompactor(RocksDB db, ShardStore store) {
    this.db = db;
    this.store = store;
  }

  /** Identifies the present state for {@link #hasViewBefore}. */
  long sequence() {
    return db.getLatestSequenceNumber();
  }

  /** Whether a {@link ShardStore.View} still needs an earlier state. */
  boolean hasViewBefore(long sequence) {
    long oldest = store.sizes().read("rocksdb.oldest-snapshot-sequence");
    return oldest != 0 && oldest < sequence;
  }

  /** Runs work during which RocksDB starts no compaction of its own. */
  void exclusively(Runnable work) {
    try {
      hold(Hold.SPACE, true);
      work.run();
    } finally {
      hold(Hold.SPACE, false);
    }
  }

  /** RocksDB starts no compaction of its own while any hold is set. */
  synchronized void hold(Hold hold, boolean held) {
    if (held) {
      holds.add(hold);
    } else {
      holds.remove(hold);
    }
    set(MutableColumnFamilyOptions.builder().setDisableAutoCompactions(!holds.isEmpty()).build());
  }

  /** A memtable keeps its size, so this rewrites a row and flushes to get a new one. */
  void resizeMemtable(long bytes) {
    flush();
    set(MutableColumnFamilyOptions.builder().setWriteBufferSize(bytes).build());
    try (WriteOptions withoutLog = new WriteOptions().setDisableWAL(true)) {
      db.put(withoutLog, ShardKeys.IDENTITY, store.get(ShardKeys.IDENTITY));
    } catch (RocksDBException e) {
      throw store.damage().failed("write", e);
    }
    flush();
  }

  void set(MutableColumnFamilyOptions options) {
    try {
      db.setOptions(options);
    } catch (RocksDBException e) {
      throw store.damage().failed("store its options", e);
    }
  }

  /**
   * Removes all rows of dropped or discarded namespaces. No view may need them, and automatic
   * compactions must be off: the range deletion must stay in level 0, whose files RocksDB does not
   * delete by range, or the rows of partly covered files would reappear.
   */
  void remove(Collection<Integer> namespaceIds, CompactRangeOptions options) {
    List<Integer> large = large(namespaceIds);
    if (large.isEmpty()) {
      return;
    }
    // Unlike the writes below, a flush cannot block forever; see StallGuard.
    flush();
    List<byte[]> bounds = new ArrayList<>();
    try (WriteOptions withoutLog = new WriteOptions().setDisableWAL(true)) {
      for (int id : large) {
        for (byte[] prefix : ShardKeys.prefixesOf(id)) {
          db.deleteRange(withoutLog, prefix, ShardKeys.endOf(prefix));
          bounds.addAll(List.of(prefix, ShardKeys.endOf(prefix)));
        }
      }
      flush();
      db.deleteFilesInRanges(db.getDefaultColumnFamily(), bounds, false);
      store.sizes().changed();
    } catch (RocksDBException e) {
      throw store.damage().failed("delete files", e);
    }
    mergeLevelZero(() -> options.canceled() || large(large).isEmpty());
    large(large).forEach(id -> compactNamespace(id, options));
  }

  /** The namespaces that are worth removing. */
  List<Integer> large(Collection<Integer> namespaceIds) {
    var bytes = store.sizes().ofNamespaces(namespaceIds);
    return namespaceIds.stream().filter(id -> bytes.get(id) > NEGLIGIBLE_BYTES).toList();
  }

  /** Removes the deleted and overwritten rows of a namespace, or of all if the id is 0. */
  void compact(int namespaceId, CompactRangeOptions options) {
    flush();
    mergeLevelZero(options::canceled);
    if (namespaceId == 0) {
      compactRange(null, null, options);
    } else {
      compactNamespace(namespaceId, options);
    }
  }

  void compactNamespace(int namespaceId, CompactRangeOptions options) {
    for (byte[] prefix : ShardKeys.prefixesOf(namespaceId)) {
      compactRange(prefix, ShardKeys.endOf(prefix), options);
    }
  }

  private void flush() {
    synchronized (store) {
      store.flush();
    }
  }

  /**
   * Merges the two newest files of level 0 repeatedly. The deletions are in the newest one, so each
   * step frees the dead rows of one more file, and needs space only for the live rows so far.
   */
  private void mergeLevelZero(BooleanSupplier done) {
    try (CompactionOptions options =
        new CompactionOptions().setCompression(CompressionType.LZ4_COMPRESSION)) {
      for (int steps = levelZero().size() - 1; steps > 0 && !done.getAsBoolean(); steps--) {
        List<String> files = levelZero();
        if (files.size() < 2) {
          return;
        }
        db.compactFiles(options, files.subList(0, 2), 0, -1, null);
        store.sizes().changed();
      }
    } catch (RocksDBException e) {
      throw failed(e);
    }
  }

  /** The files of level 0, newest first, up to those of a running compaction. */
  private List<String> levelZero() {
    return db.getColumnFamilyMetaData().levels().get(0).files().stream()
        .takeWhile(file -> !file.beingCompacted())
        .map(SstFileMetaData::fileName)
        .toList();
  }

  void compactRange(byte[] from, byte[] to, CompactRangeOptions options) {
    try {
      db.compactRange(db.getDefaultColumnFamily(), from, to, options);
      store.sizes().changed();
    } catch (RocksDBException e) {
      if (!options.canceled()) {
        throw failed(e);
      }
    }
  }

  /** RocksDB's Java API has no code and no text for a compaction that exceeds the free space. */
  private ReplayHaltedException failed(RocksDBException e) {
    boolean tooLarge = e.getStatus() != null && e.getStatus().getCode() == Status.Code.Undefined;
    return store
        .damage()
        .failed("compact", tooLarge ? new RocksDBException("not enough free space") : e);
  }
}
