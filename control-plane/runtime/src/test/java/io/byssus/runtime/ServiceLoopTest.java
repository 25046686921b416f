package io.byssus.runtime;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class ServiceLoopTest {
  private static final Duration SHORT = Duration.ofMillis(1);
  private static final Duration LONG = Duration.ofHours(1);

  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
  private final Semaphore gate = new Semaphore(0);
  private final ServiceLoop.Builder builder =
      ServiceLoop.named("test-loop")
          .closeTimeout(LONG)
          .onFailure(failure -> events.add("failed: " + failure.getMessage()));
  private ServiceLoop loop;

  @AfterEach
  void close() {
    loop.close();
  }

  private void start(ServiceLoop.Step step) {
    loop = builder.build(step);
    loop.start();
  }

  private void blockingStep() throws InterruptedException {
    events.add("step");
    gate.acquire();
  }

  private void assertNoEvent() throws InterruptedException {
    assertNull(events.poll(50, TimeUnit.MILLISECONDS));
  }

  @Test
  void wakeUpsDuringAStepCauseExactlyOneMoreStep() throws InterruptedException {
    builder.interval(LONG);
    start(this::blockingStep);
    assertEquals("step", events.take());
    loop.wakeUp();
    loop.wakeUp();
    gate.release(10);
    assertEquals("step", events.take());
    assertNoEvent();
  }

  @Test
  void coalescedWakeUpsEndALongPauseButCannotMakeTheLoopSpin() throws InterruptedException {
    builder.interval(LONG).coalesceWakeUps();
    long start = System.nanoTime();
    start(
        () -> {
          events.add("step");
          loop.wakeUp();
        });

    for (int step = 0; step < 5; step++) {
      assertEquals("step", events.take());
    }
    Duration elapsed = Duration.ofNanos(System.nanoTime() - start);
    assertTrue(elapsed.compareTo(Duration.ofMillis(4 * 50)) >= 0, elapsed::toString);
  }

  @Test
  void theFirstStepWaitsForTheInitialDelay() throws InterruptedException {
    builder.initialDelay(LONG).interval(LONG);
    start(() -> events.add(Thread.currentThread().getName()));
    assertNoEvent();
    loop.wakeUp();
    assertEquals("test-loop", events.take());
  }

  @Test
  void aFailedStepIsRetriedAndASuccessClearsTheError() throws InterruptedException {
    builder.backoff(SHORT, SHORT).interval(LONG);
    start(
        () -> {
          switch (loop.lastError()) {
            case "" -> throw new ExecutionException(new IOException("disk"));
            case "disk" -> throw new NoClassDefFoundError("plug-in");
            default -> blockingStep();
          }
        });
    assertEquals("failed: disk", events.take());
    assertEquals("failed: plug-in", events.take());
    assertEquals("step", events.take());
    assertEquals("plug-in", loop.lastError());
    gate.release();
    await().until(() -> loop.lastError().isEmpty());
  }

  @Test
  void onlyCloseShortensTheBackoff() throws InterruptedException {
    builder.backoff(LONG, LONG);
    start(
        () -> {
          throw new IllegalStateException();
        });
    assertEquals("failed: null", events.take());
    loop.wakeUp();
    assertNoEvent();
    loop.close();
    assertEquals("java.lang.IllegalStateException", loop.lastError());
  }

  @Test
  void aFailureThatTheStepHandlesOutlastsTheStep() throws InterruptedException {
    builder.backoff(SHORT, SHORT);
    start(
        () -> {
          if (loop.lastError().isEmpty()) {
            loop.failed(new IOException("lagging"));
          } else {
            blockingStep();
          }
        });
    assertEquals("failed: lagging", events.take());
    assertEquals("step", events.take());
  }

  @Test
  void closeInterruptsTheStepButNotTheExitActionAndIsNoFailure() throws InterruptedException {
    builder.onExit(() -> events.add("interrupted: " + Thread.currentThread().isInterrupted()));
    start(
        () -> {
          try {
            blockingStep();
          } finally {
            Thread.currentThread().interrupt();
          }
        });
    assertEquals("step", events.take());
    loop.close();
    assertEquals(List.of("interrupted: false"), List.copyOf(events));
    assertEquals("", loop.lastError());
  }

  @Test
  void anUnblockActionReplacesTheInterrupt() throws InterruptedException {
    builder.unblockWith(gate::release);
    start(
        () -> {
          blockingStep();
          events.add("open: " + loop.pause(LONG));
        });
    assertEquals("step", events.take());
    loop.close();
    assertEquals(List.of("open: false"), List.copyOf(events));
  }

  @Test
  void closeGivesUpOnAStepThatHangs() throws InterruptedException {
    builder.unblockWith(() -> {}).closeTimeout(SHORT).onExit(() -> events.add("exit"));
    start(this::blockingStep);
    assertEquals("step", events.take());
    loop.close();
    assertTrue(events.isEmpty());
    gate.release();
    assertEquals("exit", events.take());
  }

  @Test
  void aStepMayCloseItsOwnLoop() throws InterruptedException {
    builder.onExit(() -> events.add("exit"));
    start(() -> loop.close());
    assertEquals("exit", events.take());
  }

  @Test
  void aFatalErrorIsReportedAndEndsTheLoop() throws InterruptedException {
    builder.onExit(() -> events.add("exit"));
    start(
        () -> {
          throw new StackOverflowError("deep");
        });
    assertEquals("failed: deep", events.take());
    assertEquals("exit", events.take());
    assertFalse(loop.isOpen());
  }
}
