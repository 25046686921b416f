package io.byssus.clustermap;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and stops threads and executors. Every thread is a named daemon. An executor starts its
 * threads on demand and names them {@code name-0}, {@code name-1}, and so on, or {@code name} if it
 * has only one.
 */
public final class Threads {
  private static final Logger log = LoggerFactory.getLogger(Threads.class);
  private static final long IDLE_SECONDS = 60;

  private Threads() {}

  /** Returns a thread that is not started yet. */
  public static Thread unstarted(String name, Runnable task) {
    return factory(name, 1).newThread(task);
  }

  /** Starts a thread and returns it. */
  public static Thread start(String name, Runnable task) {
    Thread thread = unstarted(name, task);
    thread.start();
    return thread;
  }

  /** A pool with an unbounded queue, for callers that bound the number of their tasks. */
  public static ThreadPoolExecutor pool(String name, int threads) {
    return pool(name, threads, Integer.MAX_VALUE);
  }

  /**
   * A pool that rejects a task if all threads are busy and {@code maxQueued} tasks are waiting
   * (which may be 0). Threads end after a minute without work.
   */
  public static ThreadPoolExecutor pool(String name, int threads, int maxQueued) {
    var pool =
        new ThreadPoolExecutor(
            maxQueued == 0 ? 0 : threads,
            threads,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            maxQueued == 0 ? new SynchronousQueue<>() : new LinkedBlockingQueue<>(maxQueued),
            factory(name, threads));
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  /** A pool that runs every task at once, for callers that bound the number of their tasks. */
  public static ExecutorService perTask(String name) {
    return Executors.newCachedThreadPool(factory(name, Integer.MAX_VALUE));
  }

  /** A scheduler that drops a task when it is cancelled, and all delayed tasks at shutdown. */
  public static ScheduledThreadPoolExecutor scheduler(String name, int threads) {
    var scheduler = new ScheduledThreadPoolExecutor(threads, factory(name, threads));
    // Most deadlines are cancelled, and would otherwise stay queued until they are due.
    scheduler.setRemoveOnCancelPolicy(true);
    scheduler.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    return scheduler;
  }

  /** Lets the queued tasks of an executor finish, and waits for them. See {@link #join}. */
  public static boolean drain(String name, ExecutorService executor, Duration timeout) {
    executor.shutdown();
    return awaitEnd(
        name, timeout, () -> executor.awaitTermination(timeout.toNanos(), TimeUnit.NANOSECONDS));
  }

  /** Drops queued tasks, interrupts running ones, and waits for them. See {@link #join}. */
  public static boolean stop(String name, ExecutorService executor, Duration timeout) {
    executor.shutdownNow();
    return drain(name, executor, timeout);
  }

  /**
   * Waits for a thread to end, and logs a warning at the timeout. If the caller is interrupted, the
   * wait ends and the interrupt status stays set.
   *
   * @return whether the thread has ended
   */
  public static boolean join(Thread thread, Duration timeout) {
    return awaitEnd(
        thread.getName(),
        timeout,
        () -> {
          TimeUnit.NANOSECONDS.timedJoin(thread, TimeUnit.NANOSECONDS.convert(timeout));
          return !thread.isAlive();
        });
  }

  private interface End {
    boolean await() throws InterruptedException;
  }

  private static boolean awaitEnd(String name, Duration timeout, End end) {
    try {
      if (end.await()) {
        return true;
      }
      log.warn("Thread {} did not stop within {} ms; continuing", name, timeout.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return false;
  }

  private static ThreadFactory factory(String name, int threads) {
    String format = name.replace("%", "%%") + (threads == 1 ? "" : "-%d");
    return new ThreadFactoryBuilder().setNameFormat(format).setDaemon(true).build();
  }
}
