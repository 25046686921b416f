package io.byssus.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class AwaitTest {
  private static final Duration SHORT = Duration.ofMillis(1);
  private static final Duration LONG = Duration.ofHours(1);

  private final AtomicInteger polls = new AtomicInteger();

  @Test
  void theFirstPollIsImmediateEvenWithoutTimeLeft() throws InterruptedException {
    assertTrue(Await.until(LONG, LONG, () -> true));
    assertTrue(Await.until(Duration.ZERO, LONG, () -> true));
    assertFalse(Await.until(LONG.negated(), LONG, () -> false));
  }

  @Test
  void returnsTheFirstAcceptedValue() throws InterruptedException {
    assertEquals(3, Await.value(Await.FOREVER, SHORT, polls::incrementAndGet, n -> n >= 3));
    assertEquals(
        Optional.of(5),
        Await.present(LONG, SHORT, () -> Optional.of(polls.incrementAndGet()).filter(n -> n > 4)));
  }

  @Test
  void theTimeoutShortensTheIntervalAndReturnsTheLastValue() throws InterruptedException {
    Duration timeout = Duration.ofMillis(50);
    long start = System.nanoTime();
    int last = Await.value(timeout, LONG, polls::incrementAndGet, n -> false);
    assertTrue(System.nanoTime() - start >= timeout.toNanos());
    assertEquals(polls.get(), last);
  }

  @Test
  void anExceptionOrAnInterruptEndsTheWait() {
    Await.Poll<Boolean, IOException> failing =
        () -> {
          throw new IOException("unreadable");
        };
    assertThrows(IOException.class, () -> Await.until(LONG, SHORT, failing));
    Thread.currentThread().interrupt();
    assertThrows(InterruptedException.class, () -> Await.until(LONG, Duration.ZERO, () -> false));
  }
}
