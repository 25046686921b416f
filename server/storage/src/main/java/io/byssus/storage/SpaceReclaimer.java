package io.byssus.storage;

import io.byssus.runtime.ServiceLoop;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import org.rocksdb.CompactRangeOptions;

/**
 * Compacts namespaces on request, so that deleted, expired and overwritten records stop counting
 * against a byte quota. RocksDB would otherwise keep them until later writes cause a compaction,
 * and a full namespace accepts no writes.
 *
 * <p>Compacts one namespace of one shard at a time, for at most a tenth of the time.
 */
final class SpaceReclaimer implements AutoCloseable {
  private static final int PAUSE_FACTOR = 9;
  private static final byte[] SPACES = {
    ShardKeys.DATA, ShardKeys.OLDER_VALUES, ShardKeys.PAST, ShardKeys.EXPIRY, ShardKeys.CHANGES
  };

  private record Request(ShardStore store, int namespaceId) {}

  private final Set<Request> requests = new LinkedHashSet<>();
  private final ServiceLoop loop =
      ServiceLoop.named("space-reclaimer").interval(Duration.ofMinutes(1)).build(this::step);
  private Request running;
  private CompactRangeOptions options;
  private long resumeNanos = System.nanoTime();

  SpaceReclaimer start() {
    loop.start();
    return this;
  }

  /** Queues a compaction unless the same one is queued. The store must be open. */
  synchronized void request(ShardStore store, int namespaceId) {
    requests.add(new Request(store, namespaceId));
    loop.wakeUp();
  }

  /** Cancels the compactions of a store and waits until none uses it. */
  synchronized void cancel(ShardStore store) {
    requests.removeIf(request -> request.store == store);
    boolean interrupted = false;
    while (running != null && running.store == store) {
      options.setCanceled(true);
      try {
        wait();
      } catch (InterruptedException e) {
        // Closing the store under a running compaction would crash the process.
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void step() {
    while (loop.isOpen()) {
      long pauseNanos = resumeNanos - System.nanoTime();
      if (pauseNanos > 0) {
        loop.pause(Duration.ofNanos(pauseNanos));
      } else if (!compactNext()) {
        return;
      }
    }
  }

  private boolean compactNext() {
    Request next;
    CompactRangeOptions cancellable;
    synchronized (this) {
      if (requests.isEmpty()) {
        return false;
      }
      next = requests.iterator().next();
      requests.remove(next);
      cancellable = new CompactRangeOptions().setExclusiveManualCompaction(false);
      cancellable.setCanceled(false);
      running = next;
      options = cancellable;
    }
    long begin = System.nanoTime();
    try {
      for (byte space : SPACES) {
        byte[] prefix = ShardKeys.namespace(space, next.namespaceId);
        next.store.compact(prefix, ShardKeys.endOf(prefix), cancellable);
      }
      return true;
    } finally {
      long end = System.nanoTime();
      resumeNanos = end + PAUSE_FACTOR * (end - begin);
      synchronized (this) {
        running = null;
        cancellable.close();
        notifyAll();
      }
    }
  }

  @Override
  public void close() {
    loop.close();
  }
}
