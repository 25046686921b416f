package io.byssus.storage;

import io.byssus.wal.HaltReason;
import io.byssus.wal.ReplayHaltedException;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Finds and reports the damaged files of an open {@link Shard}. Any read, write, flush, checkpoint
 * or compaction can find damage too. From then on the shard refuses writes. A read that meets
 * damage fails with REPLICA_HALTED.
 */
public final class ShardIntegrity {
  private final ShardStore store;
  private final UseCount uses;

  ShardIntegrity(ShardStore store, UseCount uses) {
    this.store = store;
    this.uses = uses;
  }

  /** Calls back once with the cause, on the thread that finds damage. Must not block. */
  public void onDamage(Consumer<String> listener) {
    store.damage().listen(listener);
  }

  /** Reports the damage that a background compaction has met. Cheap enough for every heartbeat. */
  public void checkBackgroundWork() {
    uses.run(store.sizes()::checkBackgroundWork);
  }

  /**
   * Reads all files from the disk and checks their checksums.
   *
   * @param progress receives byte counts, and may block or throw
   * @throws ReplayHaltedException FILE_DAMAGED, STORAGE_FAILED
   */
  public void verifyAll(LongConsumer progress) {
    uses.run(() -> store.files().verifyAll(progress));
  }

  /** Checks one data file, if the shard still uses it. */
  public boolean isDamaged(String fileName) {
    try {
      uses.run(() -> store.files().verify(fileName));
      return false;
    } catch (ReplayHaltedException e) {
      return e.reason() == HaltReason.FILE_DAMAGED;
    }
  }
}
