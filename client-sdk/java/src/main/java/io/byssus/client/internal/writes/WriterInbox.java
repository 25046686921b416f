package io.byssus.client.internal.writes;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Collects the tasks of the {@link WriterLoop} and runs them in batches on its thread, and holds
 * its one timer. The bounds on open writes and on a stream's unread responses bound the tasks.
 */
final class WriterInbox {
  private final ScheduledExecutorService thread;
  private final LongSupplier nanoTime;
  private final Consumer<List<Runnable>> step;
  private final Runnable onAlarm;

  // Guarded by this.
  private List<Runnable> tasks = new ArrayList<>();
  private boolean scheduled;
  private boolean closed;

  // Confined to the loop's thread.
  private Future<?> alarm;
  private long alarmAt;

  /**
   * Creates an empty inbox.
   *
   * @param step runs a batch of tasks
   * @param onAlarm the task that {@link #alarmBy} posts
   */
  WriterInbox(
      ScheduledExecutorService thread,
      LongSupplier nanoTime,
      Consumer<List<Runnable>> step,
      Runnable onAlarm) {
    this.thread = thread;
    this.nanoTime = nanoTime;
    this.step = step;
    this.onAlarm = onAlarm;
  }

  /** Adds a task, from any thread. Returns false if the inbox is closed. */
  boolean post(Runnable task) {
    return add(task, false);
  }

  /** Adds the last task, from any thread. */
  void close(Runnable last) {
    add(last, true);
  }

  private boolean add(Runnable task, boolean last) {
    synchronized (this) {
      if (closed) {
        return false;
      }
      closed = last;
      tasks.add(task);
      if (scheduled) {
        return true;
      }
      scheduled = true;
    }
    try {
      thread.execute(this::drain);
    } catch (RejectedExecutionException e) {
      // The client was closed meanwhile and its thread has ended; the last task must still run.
      drain();
    }
    return true;
  }

  private void drain() {
    List<Runnable> batch;
    synchronized (this) {
      batch = tasks;
      tasks = new ArrayList<>();
      scheduled = false;
    }
    step.accept(batch);
  }

  /** Makes the alarm fire no later than this time. For the loop's thread. */
  void alarmBy(long time) {
    if (alarm != null && alarmAt - time <= 0) {
      return;
    }
    if (alarm != null) {
      alarm.cancel(false);
    }
    alarmAt = time;
    try {
      alarm = thread.schedule(this::ring, time - nanoTime.getAsLong(), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      // The client is closed, and the last task ends every write.
      alarm = null;
    }
  }

  /** Runs a step at this time, even if there is no task. */
  void stepAt(long time) {
    try {
      thread.schedule(() -> post(() -> {}), time - nanoTime.getAsLong(), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      // The client is closed, and the last task ends every write.
    }
  }

  private void ring() {
    post(
        () -> {
          if (alarm != null) {
            alarm.cancel(false);
            alarm = null;
          }
          onAlarm.run();
        });
  }
}
