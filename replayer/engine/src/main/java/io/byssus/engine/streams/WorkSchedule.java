package io.byssus.engine.streams;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.apache.kafka.streams.processor.Cancellable;
import org.apache.kafka.streams.processor.PunctuationType;
import org.apache.kafka.streams.processor.api.ProcessingContext;

/**
 * Runs the work of a processor that no record causes, such as timers and sweeps. Each run has a
 * budget, because all tasks of a thread share one transaction, which must not time out. It does not
 * run at a fixed rate, because each punctuation causes a commit. For the stream thread.
 */
public final class WorkSchedule implements AutoCloseable {
  private static final long BEHIND_WAIT_MILLIS = 20;
  private static final long MIN_WAIT_MILLIS = 500;

  private final ProcessingContext context;
  private final Work work;
  private final long budgetNanos;
  private final long maxWaitMs;
  private final WorkSchedules all;
  private Cancellable punctuation;
  private long wakeMs = Timers.NEVER;

  /** The due time for which the last run has requested a commit; negative if it has not. */
  private long committingDueMs = -1;

  private boolean hadRecords;

  /** Rises only to committed due times, so it also holds after an aborted transaction. */
  private volatile long idleUntilMs;

  /** A processor's work. */
  public interface Work {
    /** When {@link #run} has something to do next: 0 for now, {@link Timers#NEVER} for never. */
    long dueMs(long nowMs);

    /** Does at least one step of the due work, and more while it may. */
    void run(long nowMs, BooleanSupplier mayContinue);

    /** Whether it has work that {@link #dueMs} has not shown yet. Called from any thread. */
    default boolean hasRequests() {
      return false;
    }
  }

  /**
   * Schedules the first run. A processor creates one in {@code init}, and closes it in {@code
   * close}.
   *
   * @param maxWait the longest time between two runs, for work that must be polled
   */
  public WorkSchedule(ProcessingContext context, Work work, Duration budget, Duration maxWait) {
    this.context = context;
    this.work = work;
    this.budgetNanos = budget.toNanos();
    this.maxWaitMs = maxWait.toMillis();
    this.all = WorkSchedules.of(context);
    all.members.add(this);
    wakeBy(context.currentSystemTimeMs() + BEHIND_WAIT_MILLIS);
  }

  /** Call it after each record, which may have made work due earlier. */
  public void recordProcessed() {
    hadRecords = true;
    long nowMs = context.currentSystemTimeMs();
    wakeBy(Math.max(nowMs + MIN_WAIT_MILLIS, observeDueMs(nowMs)));
  }

  /** Like {@link #recordProcessed}, and does the due work at once. */
  public void runAfterRecord(long nowMs) {
    hadRecords = true;
    run(nowMs);
  }

  private void run(long nowMs) {
    punctuation.cancel();
    wakeMs = Timers.NEVER;
    long before = observeDueMs(nowMs);
    if (before == committingDueMs && !hadRecords) {
      idleUntilMs = before;
    }
    long end = System.nanoTime() + budgetNanos;
    work.run(nowMs, () -> System.nanoTime() - end < 0);
    long dueMs = observeDueMs(nowMs);
    committingDueMs = -1;
    if (dueMs == 0) {
      wakeBy(nowMs + BEHIND_WAIT_MILLIS);
    } else if (dueMs > idleUntilMs) {
      if (!hadRecords) {
        // The thread commits before it punctuates again. If that fails, it closes the task.
        context.commit();
        committingDueMs = dueMs;
      }
      wakeBy(nowMs + MIN_WAIT_MILLIS);
    } else {
      wakeBy(Math.max(nowMs + MIN_WAIT_MILLIS, Math.min(dueMs, nowMs + maxWaitMs)));
    }
    hadRecords = false;
  }

  private long observeDueMs(long nowMs) {
    long dueMs = work.dueMs(nowMs);
    if (dueMs < idleUntilMs) {
      idleUntilMs = dueMs;
    }
    return dueMs;
  }

  private void wakeBy(long timeMs) {
    if (timeMs < wakeMs) {
      if (punctuation != null) {
        punctuation.cancel();
      }
      wakeMs = timeMs;
      Duration wait = Duration.ofMillis(Math.max(1, timeMs - context.currentSystemTimeMs()));
      punctuation = context.schedule(wait, PunctuationType.WALL_CLOCK_TIME, this::run);
    }
  }

  /** No work is due before this time, unless a record arrives. Called from any thread. */
  long idleUntilMs() {
    return work.hasRequests() ? 0 : idleUntilMs;
  }

  @Override
  public void close() {
    all.members.remove(this);
  }
}
