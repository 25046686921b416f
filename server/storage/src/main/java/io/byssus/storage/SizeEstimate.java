package io.byssus.storage;

/**
 * How much of a namespace a shard holds, told from the files' indexes without reading them.
 *
 * @param records how many records, about: what is expired and still on disk counts as well
 * @param bytes how many bytes, about, on disk and in memory
 */
public record SizeEstimate(long records, long bytes) {
  /**
   * The records of a namespace, and their bytes including older versions, the expiry index and
   * retained changes.
   */
  static SizeEstimate ofNamespace(ShardStore store, int namespaceId) {
    SizeEstimate data = ofSpace(store, ShardKeys.DATA, namespaceId);
    return new SizeEstimate(
        data.records,
        data.bytes
            + ofSpace(store, ShardKeys.OLDER_VALUES, namespaceId).bytes
            + ofSpace(store, ShardKeys.PAST, namespaceId).bytes
            + ofSpace(store, ShardKeys.EXPIRY, namespaceId).bytes
            + ofSpace(store, ShardKeys.CHANGES, namespaceId).bytes);
  }

  private static SizeEstimate ofSpace(ShardStore store, byte space, int namespaceId) {
    byte[] prefix = ShardKeys.namespace(space, namespaceId);
    return store.size(prefix, ShardKeys.endOf(prefix));
  }
}
