package io.byssus.storage;

import io.byssus.model.ShardHash;
import java.nio.file.Path;

/**
 * Copies the part of a shard that belongs to one shard of a cluster with more shards. The part
 * keeps the position, the clock, all namespaces and all writers' windows, so a retried write is
 * still a duplicate. Retained changes are omitted: they cannot be read once the log is replaced.
 */
public final class ShardSplit implements AutoCloseable {
  private static final int STEP_BYTES = 4 << 20;
  private static final byte[] FIRST_KEY = {ShardKeys.META};

  private final ShardStore source;
  private final ShardStore target;
  private final ShardStore.View view;
  private final ShardStore.Cursor rows;
  private final int shard;
  private final int shardCount;
  private long readBytes;

  /**
   * Opens a closed shard, and creates its part in a new directory.
   *
   * @throws io.byssus.wal.ReplayHaltedException STORAGE_FAILED, here and in {@link #step}
   */
  public ShardSplit(Path whole, Path part, int shard, int shardCount, NodeStorage node) {
    this.shard = shard;
    this.shardCount = shardCount;
    source = new ShardStore(whole, node);
    try {
      target = new ShardStore(part, node);
    } catch (RuntimeException e) {
      source.close();
      throw e;
    }
    view = source.view().withoutCaching();
    rows = source.cursor(FIRST_KEY, ShardKeys.CHANGES_PREFIX, view);
  }

  /** Whether the part is complete and flushed. */
  public boolean isDone() {
    return !rows.isValid();
  }

  /** Copies some rows, and returns about how many bytes of the shard's files it has read. */
  public long step() {
    var batch = new ShardBatch(target);
    byte[] key = FIRST_KEY;
    for (long bytes = 0; bytes < STEP_BYTES && rows.isValid(); rows.next()) {
      key = rows.key();
      byte[] value = rows.value();
      bytes += key.length + value.length;
      if (keeps(key)) {
        batch.append(key, value);
      }
    }
    batch.write();
    if (isDone()) {
      target.flush();
    }
    long before = readBytes;
    readBytes = source.sizes().of(FIRST_KEY, key).bytes();
    return readBytes - before;
  }

  private boolean keeps(byte[] key) {
    return switch (key[0]) {
      case ShardKeys.DATA, ShardKeys.OLDER_VALUES, ShardKeys.PAST -> owns(key);
      case ShardKeys.EXPIRY -> owns(ShardKeys.recordOfExpiry(key));
      default -> true;
    };
  }

  private boolean owns(byte[] key) {
    return ShardHash.shard(
            ShardKeys.namespaceOf(key), ShardKeys.nameOf(key).partitionKey(), shardCount)
        == shard;
  }

  @Override
  public void close() {
    rows.close();
    view.close();
    target.close();
    source.close();
  }
}
