package io.byssus.client.calls;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Counts work that a closing client waits for. Thread-safe. */
public final class PendingWork {
  private final AtomicLong count = new AtomicLong();
  private final PendingWork parent;
  private volatile boolean awaited;

  /** The parent, unless it is null, counts this work too. */
  PendingWork(PendingWork parent) {
    this.parent = parent;
  }

  /** Records that a task has started. */
  public void add() {
    if (parent != null) {
      parent.add();
    }
    count.incrementAndGet();
  }

  /** Records that some tasks have ended. */
  public void remove(int tasks) {
    if (count.addAndGet(-tasks) == 0 && awaited) {
      synchronized (this) {
        notifyAll();
      }
    }
    if (parent != null) {
      parent.remove(tasks);
    }
  }

  /** Waits until all work has ended, or until a deadline of {@link System#nanoTime}. */
  synchronized void await(long deadline) throws InterruptedException {
    awaited = true;
    while (count.get() != 0) {
      long left = deadline - System.nanoTime();
      if (left <= 0) {
        return;
      }
      CallbackWait.run(() -> TimeUnit.NANOSECONDS.timedWait(this, left));
    }
  }
}
