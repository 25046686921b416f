package io.byssus.storage;

import com.google.protobuf.ByteString;
import io.byssus.proto.kv.v1.RecordChangeKind;
import java.util.Arrays;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Writes the changes of one namespace into the batch that holds its data, and trims them.
 *
 * <p>Expiry needs care. Each replica removes expired records from disk at a time of its own, so the
 * removal cannot be the change. Instead, the first log record at which the shard clock has reached
 * a record's expiry time writes the change, in the order of the expiry index. One log record writes
 * a limited number of them. The rest form the {@linkplain ChangeWindow#backlog backlog}, which the
 * following log records continue and which is not removed from disk until then. A write to a record
 * in the backlog writes that record's expiry first.
 *
 * <p>The result must not depend on where batches end, so index entries that are not committed yet
 * are kept in memory and merged with the stored ones.
 */
final class ChangeWriter {
  /** An expiry counts once more toward a limit for each such length of its key. */
  private static final int KEY_BYTES_PER_EXPIRY = 256;

  private static final long NEVER = Long.MAX_VALUE;

  private final int namespaceId;
  private final ChangeWindow window;
  private final ShardStore store;
  private final ShardBatch batch;
  private final ExpiryIndex index;
  private final NavigableSet<byte[]> uncommitted = new TreeSet<>(Arrays::compareUnsigned);
  private long retentionMillis;

  /** Every record that expires before this time has its change. May be too early. */
  private long expiryMillis;

  private long lastPosition;
  private int nextIndex;
  private boolean dirty = true;

  /** Creates a writer. Records that have expired by the clock get no change, except the backlog. */
  ChangeWriter(
      int namespaceId,
      ChangeWindow window,
      long clockMillis,
      ShardStore store,
      ShardBatch batch,
      ExpiryIndex index) {
    this.namespaceId = namespaceId;
    this.window = window;
    this.store = store;
    this.batch = batch;
    this.index = index;
    uncommitted.addAll(batch.keysPut(ShardKeys.namespace(ShardKeys.EXPIRY, namespaceId)));
    if (window.backlog() == null) {
      expire(ShardKeys.expiryFrom(namespaceId, clockMillis + 1), 0, clockMillis, 0);
    } else {
      expiryMillis = ShardKeys.dueOf(window.backlog());
      index.keepFrom(namespaceId, window.backlog());
    }
  }

  long retentionMillis() {
    return retentionMillis;
  }

  void retentionMillis(long millis) {
    retentionMillis = millis;
  }

  /** The shard clock from which {@link #advance} may have work to do. */
  long dueMillis() {
    return Math.min(expiryMillis, window.trimMillis(retentionMillis));
  }

  /** Writes a put that replaces a record which has not expired, or no record. */
  void put(byte[] recordKey, VersionEntry put, long position, long clockMillis) {
    long expires = put.expiresMillis();
    add(
        ChangeRows.encode(
            RecordChangeKind.RECORD_PUT,
            clockMillis,
            recordKey,
            put.version(),
            expires,
            put.value()),
        position,
        clockMillis);
    if (expires != 0) {
      uncommitted.add(ShardKeys.expiry(recordKey, expires));
      expiryMillis = Math.min(expiryMillis, expires);
    }
  }

  /**
   * Writes the changes that a write causes to one record, if any.
   *
   * @param stored the record before the write, as stored; it may have expired
   * @param next the record after the write
   * @param version the version of the write
   */
  void write(
      byte[] recordKey,
      RecordState stored,
      RecordState next,
      long version,
      long position,
      long clockMillis) {
    VersionEntry before = stored.current().orElse(null);
    if (before != null && before.isDueBy(clockMillis)) {
      if (isInBacklog(recordKey, before)) {
        remove(RecordChangeKind.RECORD_EXPIRED, recordKey, before.version(), position, clockMillis);
      }
      before = null;
    }
    VersionEntry after = next.current().orElse(null);
    if (after != null && !isSame(before, after)) {
      put(recordKey, after, position, clockMillis);
    } else if (after == null && before != null) {
      remove(RecordChangeKind.RECORD_DELETED, recordKey, version, position, clockMillis);
    }
  }

  private boolean isInBacklog(byte[] recordKey, VersionEntry expired) {
    return window.backlog() != null
        && Arrays.compareUnsigned(
                ShardKeys.expiry(recordKey, expired.expiresMillis()), window.backlog())
            >= 0;
  }

  /** Whether readers see no difference. */
  private static boolean isSame(VersionEntry before, VersionEntry after) {
    return before != null
        && before.version() == after.version()
        && before.expiresMillis() == after.expiresMillis()
        && before.value().equals(after.value());
  }

  private void remove(
      RecordChangeKind kind, byte[] recordKey, long version, long position, long clockMillis) {
    byte[] row = ChangeRows.encode(kind, clockMillis, recordKey, version, 0, ByteString.EMPTY);
    add(row, position, clockMillis);
  }

  private void add(byte[] row, long position, long clockMillis) {
    if (position != lastPosition) {
      lastPosition = position;
      nextIndex = 0;
      window.add(position, clockMillis, retentionMillis);
      dirty = true;
    }
    batch.append(ShardKeys.change(namespaceId, position, nextIndex++), row);
  }

  /** Trims old changes, and writes the changes of at most {@code limit} expired records. */
  void advance(long position, long clockMillis, int limit) {
    long floor = window.floor();
    window.trim(clockMillis, retentionMillis);
    if (window.floor() != floor) {
      batch.deleteRange(
          ShardKeys.change(namespaceId, floor + 1, 0),
          ShardKeys.change(namespaceId, window.floor() + 1, 0));
      dirty = true;
    }
    if (expiryMillis <= clockMillis) {
      byte[] from =
          window.backlog() == null
              ? ShardKeys.expiryFrom(namespaceId, expiryMillis)
              : window.backlog();
      expire(from, position, clockMillis, limit);
    }
  }

  private void expire(byte[] from, long position, long clockMillis, int limit) {
    byte[] end = ShardKeys.endOf(ShardKeys.namespace(ShardKeys.EXPIRY, namespaceId));
    uncommitted.headSet(from).clear();
    byte[] key;
    try (ShardStore.Cursor stored = store.cursor(from, end, null)) {
      int left = limit;
      for (key = peek(stored); key != null; key = peek(stored)) {
        if (ShardKeys.dueOf(key) > clockMillis) {
          break;
        }
        // Entries of tombstones and of replaced records differ between replicas, and do not count.
        byte[] recordKey = ShardKeys.recordOfExpiry(key);
        byte[] row = batch.get(recordKey);
        VersionEntry record = row == null ? null : RecordRows.decodeCurrent(row);
        if (record != null && record.expiresMillis() == ShardKeys.dueOf(key)) {
          if (left <= 0) {
            break;
          }
          left -= 1 + recordKey.length / KEY_BYTES_PER_EXPIRY;
          remove(
              RecordChangeKind.RECORD_EXPIRED, recordKey, record.version(), position, clockMillis);
        }
        uncommitted.remove(key);
        if (stored.isValid() && Arrays.equals(stored.key(), key)) {
          stored.next();
        }
      }
    }
    expiryMillis = key == null ? NEVER : ShardKeys.dueOf(key);
    byte[] backlog = key != null && expiryMillis <= clockMillis ? key : null;
    if (!Arrays.equals(backlog, window.backlog())) {
      window.backlog(backlog);
      index.keepFrom(namespaceId, backlog);
      dirty = true;
    }
  }

  /** The lowest entry of the expiry index, stored or uncommitted; null if there is none. */
  private byte[] peek(ShardStore.Cursor stored) {
    byte[] key = stored.isValid() ? stored.key() : null;
    if (uncommitted.isEmpty()) {
      return key;
    }
    byte[] added = uncommitted.first();
    return key == null || Arrays.compareUnsigned(added, key) < 0 ? added : key;
  }

  /** Completes the batch, which is written next. Returns whether it changes the window. */
  boolean finishBatch() {
    uncommitted.clear();
    boolean changed = dirty;
    if (dirty) {
      batch.put(ShardKeys.window(namespaceId), window.encode());
      dirty = false;
    }
    return changed;
  }

  /** Deletes all changes. The writer must not be used afterwards. */
  void discard() {
    batch.deleteNamespace(ShardKeys.CHANGES, namespaceId);
    batch.delete(ShardKeys.window(namespaceId));
    index.keepFrom(namespaceId, null);
  }
}
