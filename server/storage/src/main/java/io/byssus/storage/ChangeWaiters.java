package io.byssus.storage;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The reads that wait for the next change of a namespace in one shard. Thread-safe. The server's
 * limit on open calls bounds their number.
 *
 * <p>These reads do not count as waiting for the replica's position. A replica that is waited for
 * applies small batches, so a reader of an idle namespace would slow down all other namespaces.
 */
final class ChangeWaiters {
  private final Map<CompletableFuture<Void>, Integer> waiting = new ConcurrentHashMap<>();

  /** Completes at the namespace's next change. Completing or cancelling it ends the wait. */
  CompletableFuture<Void> next(int namespaceId) {
    CompletableFuture<Void> change = new CompletableFuture<>();
    waiting.put(change, namespaceId);
    change.whenComplete((value, failure) -> waiting.remove(change));
    return change;
  }

  void wake(int namespaceId) {
    waiting.forEach(
        (change, id) -> {
          if (id == namespaceId) {
            change.complete(null);
          }
        });
  }

  void wakeAll() {
    waiting.keySet().forEach(change -> change.complete(null));
  }
}
