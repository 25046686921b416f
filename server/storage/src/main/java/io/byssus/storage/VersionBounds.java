package io.byssus.storage;

import com.google.protobuf.ByteString;
import io.byssus.model.XxHash64;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Upper bounds of the versions stored in each {@code VERSION} namespace. A put with a version above
 * the bound wins without a read of its record. The bounds only save reads: the result of a write is
 * the same with or without them.
 *
 * <p>A namespace has bounds from its first rules until it keeps several versions or stores a put
 * with an expiry, because such a record has index entries that only a read can find.
 *
 * <p>The highest bound of a namespace is stored with every batch, together with the offset at which
 * it is valid. Older releases ignore both rows, so after one of them has applied anything the
 * offset is stale and the bounds are discarded. See {@code ops/decisions/0044-version-bounds.md}.
 */
final class VersionBounds {
  /**
   * Versions of derived data are offsets in a topic partitioned by the same hash as these groups.
   * They rise within a group whenever the number of partitions divides the number of groups.
   */
  private static final int GROUPS = 96;

  private final Map<Integer, Bounds> byNamespace = new HashMap<>();
  private final List<Bounds> changed = new ArrayList<>();

  /** The bounds of one namespace. */
  final class Bounds {
    private final int namespaceId;
    private long highest;
    private boolean tombstones;
    private boolean stored = true;

    /** Allocated by the first write, since most namespaces of a shard may be idle. */
    private long[] groups;

    private Bounds(int namespaceId, long highest, boolean tombstones) {
      this.namespaceId = namespaceId;
      this.highest = highest;
      this.tombstones = tombstones;
    }

    /** Whether the version is above every version stored for the partition key. */
    boolean isBelow(int group, long version) {
      return Long.compareUnsigned(groups == null ? highest : groups[group], version) < 0;
    }

    /** Whether a deletion was ever stored. */
    boolean hasTombstones() {
      return tombstones;
    }

    /** Records a version that is about to be written. */
    void raise(int group, long version, boolean deletion) {
      if (groups == null) {
        groups = new long[GROUPS];
        Arrays.fill(groups, highest);
      }
      groups[group] = maxUnsigned(groups[group], version);
      highest = maxUnsigned(highest, version);
      tombstones |= deletion;
      markChanged();
    }

    /** Records a version that files may hold for any partition key. */
    void raiseAll(long version) {
      groups = null;
      highest = maxUnsigned(highest, version);
      markChanged();
    }

    private void markChanged() {
      if (stored) {
        stored = false;
        changed.add(this);
      }
    }
  }

  static int groupOf(ByteString partitionKey) {
    return (int) Long.remainderUnsigned(XxHash64.hash(partitionKey.toByteArray(), 0), GROUPS);
  }

  /** Reads the stored bounds, or deletes them with the next batch if they are stale. */
  void load(ShardStore store, long nextOffset, ShardBatch batch) {
    byte[] validAt = store.get(ShardKeys.BOUNDS_OFFSET);
    boolean valid = validAt != null && ByteBuffer.wrap(validAt).getLong() == nextOffset;
    store.forEach(
        ShardKeys.BOUNDS_PREFIX,
        (key, value) -> {
          if (valid) {
            int id = ByteBuffer.wrap(key).getInt(ShardKeys.BOUNDS_PREFIX.length);
            ByteBuffer row = ByteBuffer.wrap(value);
            byNamespace.put(id, new Bounds(id, row.getLong(), row.get() != 0));
          } else {
            batch.delete(key);
          }
        });
  }

  /** Keeps valid bounds valid, and stale ones stale, when a shard moves to a new log's offset 0. */
  static void moveToStart(ShardStore store, long nextOffset, ShardBatch batch) {
    byte[] validAt = store.get(ShardKeys.BOUNDS_OFFSET);
    if (validAt != null && ByteBuffer.wrap(validAt).getLong() == nextOffset) {
      batch.put(ShardKeys.BOUNDS_OFFSET, new byte[Long.BYTES]);
    } else {
      batch.delete(ShardKeys.BOUNDS_OFFSET);
    }
  }

  /** Starts the bounds of a namespace that has no records yet. */
  void start(int namespaceId) {
    Bounds bounds = new Bounds(namespaceId, 0, false);
    byNamespace.put(namespaceId, bounds);
    bounds.markChanged();
  }

  /** Returns the bounds of a namespace, or null if it has none. */
  Bounds get(int namespaceId) {
    return byNamespace.get(namespaceId);
  }

  /** Removes the bounds of a namespace permanently. */
  void remove(int namespaceId, ShardBatch batch) {
    Bounds removed = byNamespace.remove(namespaceId);
    if (removed != null) {
      changed.remove(removed);
      batch.delete(ShardKeys.bounds(namespaceId));
    }
  }

  /** Adds the bounds that changed to the batch that ends at the offset. */
  void writeTo(ShardBatch batch, long nextOffset) {
    for (Bounds bounds : changed) {
      ByteBuffer row = ByteBuffer.allocate(Long.BYTES + 1).putLong(bounds.highest);
      batch.put(
          ShardKeys.bounds(bounds.namespaceId),
          row.put((byte) (bounds.tombstones ? 1 : 0)).array());
      bounds.stored = true;
    }
    changed.clear();
    if (!byNamespace.isEmpty()) {
      batch.put(
          ShardKeys.BOUNDS_OFFSET, ByteBuffer.allocate(Long.BYTES).putLong(nextOffset).array());
    }
  }

  private static long maxUnsigned(long one, long other) {
    return Long.compareUnsigned(one, other) >= 0 ? one : other;
  }
}
