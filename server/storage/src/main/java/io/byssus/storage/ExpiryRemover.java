package io.byssus.storage;

import java.util.function.LongSupplier;

/** Deletes expired records and tombstones for a {@link ShardApplier}, between its commits. */
final class ExpiryRemover {
  /** Of what has ended, so many are removed in one batch, and for so long. */
  private static final int REMOVED_AT_ONCE = 500;

  static final long REMOVAL_NANOS = 3_000_000;

  /** For so long at least something is removed where something was applied. */
  private static final long LEAST_REMOVAL_NANOS = 200_000;

  private final ShardStore store;
  private final ShardBatch batch;
  private final ExpiryIndex expiry;
  private final RecordTable records;
  private final LongSupplier shardClock;
  private long removed;

  ExpiryRemover(
      ShardStore store,
      ShardBatch batch,
      ExpiryIndex expiry,
      RecordTable records,
      LongSupplier shardClock) {
    this.store = store;
    this.batch = batch;
    this.expiry = expiry;
    this.records = records;
    this.shardClock = shardClock;
  }

  /**
   * {@link #removeEnded} behind a commit, for as long as applying took: so removal keeps step with
   * the writes that bring what has to be removed later, and applying takes twice as long at the
   * most.
   */
  void removeEndedInStep(long appliedNanos) {
    long until = System.nanoTime() + Math.max(LEAST_REMOVAL_NANOS, appliedNanos);
    long left = until - System.nanoTime();
    while (expiry.hasBacklog() && left > 0) {
      removeEnded(left);
      left = until - System.nanoTime();
    }
  }

  /**
   * Takes some of what has ended by the shard clock off the disk; between commits. Changes nothing
   * that anybody can see: to every decision, read and digest it has been gone since the clock
   * passed.
   *
   * @param nanos the time after which it stops
   * @return whether there is more
   */
  boolean removeEnded(long nanos) {
    long clockMillis = shardClock.getAsLong();
    int taken =
        expiry.takeDue(
            clockMillis,
            REMOVED_AT_ONCE,
            System.nanoTime() + nanos,
            batch,
            (key, dueMillis) -> {
              RecordState stored = records.read(key);
              if (stored.dueMillis() == dueMillis) {
                records.writeDue(key, stored, stored.at(clockMillis));
              }
            });
    if (taken > 0) {
      batch.write();
      store.removed(taken);
      removed += taken;
    }
    return expiry.hasBacklog();
  }

  /** See {@link ApplyCounts#removed}. */
  long removed() {
    return removed;
  }
}
