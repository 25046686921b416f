package io.byssus.storage;

import java.util.List;

/**
 * How much of a namespace a shard holds. Only the records of a small namespace are counted; all
 * else is estimated from the files' indexes.
 *
 * @param records how many records, about: what is expired and still on disk counts as well
 * @param bytes how many bytes, about, on disk and in memory
 */
public record SizeEstimate(long records, long bytes) {
  private static final int MAX_COUNTED_RECORDS = 2_000;
  private static final int MAX_COUNTED_BYTES = 2 << 20;

  /**
   * The records of a namespace, and their bytes including older versions, the expiry index and
   * retained changes.
   */
  static SizeEstimate ofNamespace(ShardStore store, int namespaceId) {
    byte[] prefix = ShardKeys.namespace(ShardKeys.DATA, namespaceId);
    SizeEstimate data = store.sizes().of(prefix, ShardKeys.endOf(prefix));
    long records =
        data.bytes > MAX_COUNTED_BYTES ? data.records : count(store, prefix, data.records);
    return new SizeEstimate(
        records, store.sizes().ofNamespaces(List.of(namespaceId)).get(namespaceId));
  }

  /** RocksDB's estimates are far off for small ranges, so their rows are counted. */
  private static long count(ShardStore store, byte[] prefix, long estimate) {
    int count = 0;
    try (ShardStore.Cursor rows = store.cursor(prefix, ShardKeys.endOf(prefix), null)) {
      for (; rows.isValid() && count < MAX_COUNTED_RECORDS; rows.next()) {
        count++;
      }
    }
    return count < MAX_COUNTED_RECORDS ? count : Math.max(count, estimate);
  }
}
