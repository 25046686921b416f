package io.byssus.wal;

import io.byssus.model.WriteBlocks;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The bounded queue between a {@link ReplayLoop}, which fills it, and the threads that apply, at
 * most one of which empties it at a time. Whatever came in while one batch was applied, and while
 * the shard rested after it, is the next batch: {@link ApplyPace}. A block counts as one entry for
 * each of its writes.
 */
final class ShardFeed {
  private static final Logger log = LoggerFactory.getLogger(ShardFeed.class);
  static final long FULL_BYTES = 8L * 1024 * 1024;
  static final int FULL_ENTRIES = 20_000;
  static final int MAX_BATCH_ENTRIES = 5_000;
  static final long MAX_BATCH_BYTES = 4L * 1024 * 1024;

  private final ReplayTarget target;
  private final ApplyLanes lanes;
  private final FeedBudget budget;
  private final LongSupplier nanoTime;
  private final ApplyPace pace = new ApplyPace();
  private final ArrayDeque<Queued> queue = new ArrayDeque<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private long nextOffset;
  private int lastEpoch;
  private boolean comparesLast;
  private Runnable onDrained = () -> {};
  private Runnable onAwaited = () -> {};
  private long queuedBytes;
  private int queuedEntries;
  private boolean applying;
  private boolean resting;
  private boolean full;
  private boolean over;

  private record Queued(LogEntry entry, int weight) {}

  private record Batch(List<LogEntry> entries, int weight) {}

  ShardFeed(ReplayTarget target, ApplyLanes lanes, FeedBudget budget, LongSupplier nanoTime) {
    this.target = target;
    this.lanes = lanes;
    this.budget = budget;
    this.nanoTime = nanoTime;
    this.nextOffset = target.nextOffset();
    this.lastEpoch = target.lastLeaderEpoch();
    this.comparesLast = nextOffset > 0 && lastEpoch >= 0;
  }

  ReplayTarget target() {
    return target;
  }

  /** The offset to be fetched next. */
  synchronized long nextOffset() {
    return nextOffset;
  }

  /** The leader epoch of the record before {@link #nextOffset}; −1 where unknown. */
  synchronized int lastEpoch() {
    return lastEpoch;
  }

  /**
   * Whether the last applied record is to be fetched first. Kafka validates a consumer's leader
   * epoch, except at the log's start, so a trimmed log could hide another history.
   */
  synchronized boolean comparesLast() {
    return comparesLast;
  }

  /** Ends the comparison. If the log ends before that record, Kafka's validation detects it. */
  synchronized void endComparison() {
    comparesLast = false;
  }

  /** What to run, on an applying thread, when a full queue has room again. */
  synchronized void onDrained(Runnable action) {
    onDrained = action;
  }

  /** What to run when a reader starts to wait for the shard. Must not block. */
  synchronized void onAwaited(Runnable action) {
    onAwaited = action;
  }

  /**
   * Takes entries, after the last applied one if it is compared. Called by one loop at a time.
   *
   * @return the number of entries taken
   */
  int offer(List<LogEntry> entries) {
    if (!comparesLast()) {
      return enqueue(entries);
    }
    if (entries.get(0).leaderEpoch() == lastEpoch()) {
      endComparison();
      return enqueue(entries.subList(1, entries.size()));
    }
    halt(
        HaltReason.EPOCH_CONTRADICTED,
        "the log's record at offset %d differs from the one that this replica applied"
            .formatted(entries.get(0).offset()));
    return 0;
  }

  private synchronized int enqueue(List<LogEntry> entries) {
    // Only applying a batch ends the state "full", so an empty queue must not enter it.
    if (over || entries.isEmpty()) {
      return 0;
    }
    long before = queuedBytes;
    int taken = 0;
    for (LogEntry entry : entries) {
      int weight = WriteBlocks.weight(entry.bytes());
      queue.addLast(new Queued(entry, weight));
      taken += weight;
      queuedBytes += size(entry);
      nextOffset = entry.offset() + 1;
      lastEpoch = entry.leaderEpoch();
    }
    budget.take(queuedBytes - before);
    queuedEntries += taken;
    full = full || queuedBytes >= FULL_BYTES || queuedEntries >= FULL_ENTRIES || budget.exceeded();
    schedule();
    return taken;
  }

  /** Whether the loop should fetch no more for now. */
  synchronized boolean full() {
    return full;
  }

  synchronized boolean over() {
    return over;
  }

  /** Takes no more, drops what is queued; completes when nothing is being applied any more. */
  synchronized CompletableFuture<Void> end() {
    over = true;
    queue.clear();
    budget.giveBack(queuedBytes);
    queuedBytes = 0;
    queuedEntries = 0;
    if (!applying) {
      ended.complete(null);
    }
    return ended;
  }

  /** Ends the feed because the log cannot be read. */
  void halt(HaltReason reason, String message) {
    synchronized (this) {
      if (over) {
        return;
      }
      end();
    }
    target.halted(reason, message);
  }

  /** Somebody has begun to wait for what is to be applied. */
  synchronized void awaited() {
    onAwaited.run();
    schedule();
  }

  private void schedule() {
    if (applying || queue.isEmpty()) {
      return;
    }
    boolean hurried = full || target.isAwaited();
    long now = nanoTime.getAsLong();
    long rest = hurried ? 0 : pace.restNanos(queuedEntries, queuedBytes, now);
    if (rest <= 0) {
      applying = true;
      lanes.execute(this::applyOne);
    } else if (!resting) {
      resting = true;
      lanes.executeIn(rest, this::rested);
    }
  }

  private synchronized void rested() {
    resting = false;
    schedule();
  }

  private void applyOne() {
    Batch batch = take();
    try {
      if (!batch.entries().isEmpty()) {
        target.apply(batch.entries());
      }
    } catch (ReplayHaltedException e) {
      if (e.reason() != HaltReason.LOAD_NOT_BUILT) {
        log.error("replay halted: shard={} reason={}", target.shard(), e.reason(), e);
      }
      halt(e.reason(), e.getMessage());
    } catch (RuntimeException | Error e) {
      log.error("replay halted: shard={} reason={}", target.shard(), HaltReason.APPLY_FAILED, e);
      halt(HaltReason.APPLY_FAILED, String.valueOf(e));
    }
    Runnable drained = null;
    synchronized (this) {
      applying = false;
      pace.applied(batch.weight(), nanoTime.getAsLong());
      if (over) {
        ended.complete(null);
      } else if (full && hasRoom()) {
        full = false;
        drained = onDrained;
      }
      schedule();
    }
    if (drained != null) {
      drained.run();
    }
  }

  private boolean hasRoom() {
    return queue.isEmpty()
        || (queuedBytes <= FULL_BYTES / 2
            && queuedEntries <= FULL_ENTRIES / 2
            && !budget.exceeded());
  }

  private synchronized Batch take() {
    List<LogEntry> batch = new ArrayList<>(Math.min(queue.size(), MAX_BATCH_ENTRIES));
    long bytes = 0;
    int weight = 0;
    while (!queue.isEmpty() && weight < MAX_BATCH_ENTRIES && bytes < MAX_BATCH_BYTES) {
      Queued next = queue.removeFirst();
      batch.add(next.entry());
      bytes += size(next.entry());
      weight += next.weight();
    }
    queuedEntries -= weight;
    queuedBytes -= bytes;
    budget.giveBack(bytes);
    return new Batch(batch, weight);
  }

  private static long size(LogEntry entry) {
    return 64L + (entry.bytes() == null ? 0 : entry.bytes().length);
  }
}
