package io.byssus.storage;

import io.byssus.runtime.ServiceLoop;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.rocksdb.CompactRangeOptions;

/**
 * Runs the jobs that free a node's disk space, one at a time, because each needs free space for its
 * output. RocksDB would keep dead rows until later writes cause a compaction, and neither a full
 * disk nor a full namespace accepts writes.
 */
final class SpaceReclaimer implements AutoCloseable {
  private static final int PAUSE_FACTOR = 9;
  private static final Duration RECHECK_INTERVAL = Duration.ofMillis(200);

  /** The kinds of jobs, most urgent first. */
  enum Kind {
    /** Frees a replica that has halted. */
    RESCUE,
    /** Deletes the files that were built for loads which have ended. */
    BUILT_FILES,
    /** Removes the rows of a dropped namespace. */
    REMOVAL,
    /** Splits the files that span the namespace of a load. */
    SPLIT,
    /** A compaction that an operator has requested. */
    COMPACTION,
    /** A compaction of a namespace above its byte quota. These take at most a tenth of the time. */
    QUOTA
  }

  /** Identifies a job. The owner is what {@link #cancel} names. */
  record Key(Object owner, Kind kind, int namespaceId) {}

  private record Job(
      Key key,
      BooleanSupplier ready,
      Consumer<CompactRangeOptions> work,
      CompletableFuture<Void> done) {}

  private final Map<Key, Job> queued = new LinkedHashMap<>();
  private final ServiceLoop loop =
      ServiceLoop.named("space-reclaimer").interval(Duration.ofMinutes(1)).build(this::step);
  private Job running;
  private CompactRangeOptions options;
  private long quotaResumeNanos = System.nanoTime();

  SpaceReclaimer start() {
    loop.start();
    return this;
  }

  /**
   * Queues a job unless one with the same key is queued. The job starts once it is ready.
   *
   * @return fails with the job's failure, and is cancelled with the job
   */
  synchronized CompletableFuture<Void> request(
      Key key, BooleanSupplier ready, Consumer<CompactRangeOptions> work) {
    queued.putIfAbsent(key, new Job(key, ready, work, new CompletableFuture<>()));
    loop.wakeUp();
    return queued.get(key).done;
  }

  /** Whether a queued job of an owner is not ready. */
  synchronized boolean isBlocked(Object owner) {
    return queued.values().stream()
        .anyMatch(job -> job.key.owner.equals(owner) && !job.ready.getAsBoolean());
  }

  /** Cancels the jobs of an owner and waits until none runs. */
  synchronized void cancel(Object owner) {
    queued.values().removeIf(job -> job.key.owner.equals(owner) && job.done.cancel(false));
    boolean interrupted = false;
    while (running != null && running.key.owner.equals(owner)) {
      running.done.cancel(false);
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
    while (loop.isOpen() && hasQueued()) {
      takeNext().ifPresentOrElse(this::run, () -> loop.pause(RECHECK_INTERVAL));
    }
  }

  private synchronized boolean hasQueued() {
    return !queued.isEmpty();
  }

  private synchronized Optional<Job> takeNext() {
    boolean paused = quotaResumeNanos - System.nanoTime() > 0;
    Optional<Job> next =
        queued.values().stream()
            .sorted(Comparator.comparing(job -> job.key.kind))
            .filter(job -> !(paused && job.key.kind == Kind.QUOTA) && job.ready.getAsBoolean())
            .findFirst();
    if (next.isPresent()) {
      running = queued.remove(next.get().key);
      options = new CompactRangeOptions().setExclusiveManualCompaction(false);
      options.setCanceled(false);
    }
    return next;
  }

  private void run(Job job) {
    long begin = System.nanoTime();
    try {
      job.work.accept(options);
      job.done.complete(null);
    } catch (RuntimeException e) {
      job.done.completeExceptionally(e);
    } finally {
      synchronized (this) {
        if (job.key.kind == Kind.QUOTA) {
          long end = System.nanoTime();
          quotaResumeNanos = end + PAUSE_FACTOR * (end - begin);
        }
        running = null;
        options.close();
        notifyAll();
      }
    }
  }

  @Override
  public void close() {
    loop.close();
  }
}
