package io.byssus.clustermap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(30)
class ThreadsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  @Test
  void threadsAreDaemonsAndNumberedIfThereCanBeSeveral() throws Exception {
    assertThread("100%", Threads.pool("100%", 1));
    assertThread("pool-0", Threads.pool("pool", 2));
    assertThread("task-0", Threads.perTask("task"));
    assertThread("timer", Threads.scheduler("timer", 1));
  }

  private static void assertThread(String name, ExecutorService executor) throws Exception {
    Thread thread = executor.submit(Thread::currentThread).get();
    assertEquals(name, thread.getName());
    assertTrue(thread.isDaemon());
    assertTrue(Threads.drain(name, executor, TIMEOUT));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3})
  void aFullPoolRejectsTasksAndStopInterruptsTheRunningOnes(int maxQueued) {
    ExecutorService pool = Threads.pool("full", 2, maxQueued);
    for (int task = 0; task < 2 + maxQueued; task++) {
      var unused = pool.submit(() -> new CountDownLatch(1).await(1, TimeUnit.HOURS));
    }
    assertThrows(RejectedExecutionException.class, () -> pool.execute(() -> {}));
    assertTrue(Threads.stop("full", pool, TIMEOUT));
  }

  @Test
  void drainRunsQueuedTasks() throws Exception {
    ExecutorService pool = Threads.pool("drained", 1);
    Semaphore gate = new Semaphore(0);
    pool.execute(gate::acquireUninterruptibly);
    Future<String> queued = pool.submit(() -> "ran");
    assertFalse(Threads.drain("drained", pool, Duration.ofMillis(1)));
    gate.release();
    assertTrue(Threads.drain("drained", pool, TIMEOUT));
    assertEquals("ran", queued.get());
  }

  @Test
  void aSchedulerDropsCancelledTasksAndDoesNotWaitForDelayedOnes() {
    var timer = Threads.scheduler("timer", 1);
    timer.schedule(() -> {}, 1, TimeUnit.HOURS).cancel(false);
    assertEquals(0, timer.getQueue().size());
    Future<?> delayed = timer.schedule(() -> {}, 1, TimeUnit.HOURS);
    assertTrue(Threads.drain("timer", timer, TIMEOUT));
    assertTrue(delayed.isCancelled());
  }

  @Test
  void joinEndsAtItsTimeoutOrAnInterruptAndKeepsTheInterruptStatus() {
    Semaphore gate = new Semaphore(0);
    Thread thread = Threads.start("blocked", gate::acquireUninterruptibly);
    assertFalse(Threads.join(thread, Duration.ofMillis(1)));
    Thread.currentThread().interrupt();
    assertFalse(Threads.join(thread, TIMEOUT));
    assertTrue(Thread.interrupted());
    gate.release();
    assertTrue(Threads.join(thread, TIMEOUT));
  }
}
