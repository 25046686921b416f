package io.byssus.storage;

import java.nio.file.Path;

/** Writes into a closed shard what an applier would store if it broke a rule of loads. */
public record LoadFaults(Path directory, NodeStorage node) {
  /** A later LoadFiles record has replaced the first. */
  public void replacePending(PendingLoad load) {
    put(ShardKeys.load(load.id()), load.encode());
  }

  /** The files were ingested without the header. */
  public void replaceHeader(byte[] header) {
    put(ShardKeys.HEADER, header);
  }

  /** The files were ingested without their version bound. */
  public void resetBound(int namespaceId) {
    put(ShardKeys.bounds(namespaceId), new byte[Long.BYTES + 1]);
  }

  private void put(byte[] key, byte[] value) {
    try (ShardStore store = new ShardStore(directory, node)) {
      ShardBatch batch = new ShardBatch(store);
      batch.put(key, value);
      batch.write();
      store.flush();
    }
  }
}
