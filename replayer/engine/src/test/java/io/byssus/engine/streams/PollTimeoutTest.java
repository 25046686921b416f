package io.byssus.engine.streams;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class PollTimeoutTest {
  private static final Duration USUAL = Duration.ofMillis(100);

  private final PollTimeout timeout = new PollTimeout();

  @Test
  void pollsAreShortOnlyUntilTheCommitIsDue() {
    long due = StreamsSettings.COMMIT_INTERVAL.toNanos();
    assertEquals(USUAL, timeout.of(USUAL, 0));
    timeout.received(0);
    assertEquals(PollTimeout.SHORT, timeout.of(USUAL, due));
    assertEquals(USUAL, timeout.of(USUAL, due + 1));
  }

  @Test
  void aThreadThatAwaitsARebalanceDoesNotSpin() {
    assertEquals(PollTimeout.SHORT, timeout.of(Duration.ZERO, 0));
  }
}
