package io.byssus.client.calls;

import java.util.concurrent.ForkJoinPool;

/**
 * A wait that only a callback can end. Callbacks run in the common pool by default, and so does a
 * caller that {@code CompletableFuture.runAsync} started. On two cores that pool has one thread, so
 * it must add another while the caller waits.
 */
@FunctionalInterface
public interface CallbackWait {
  /** Blocks the calling thread. */
  void await() throws InterruptedException;

  /** Runs a wait, and lets the calling thread's pool replace the thread meanwhile. */
  static void run(CallbackWait wait) throws InterruptedException {
    ForkJoinPool.managedBlock(
        new ForkJoinPool.ManagedBlocker() {
          @Override
          public boolean block() throws InterruptedException {
            wait.await();
            return true;
          }

          @Override
          public boolean isReleasable() {
            return false;
          }
        });
  }
}
