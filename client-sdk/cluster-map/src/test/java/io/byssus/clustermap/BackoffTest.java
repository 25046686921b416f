package io.byssus.clustermap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.testkit.Seed;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class BackoffTest {
  @Test
  void theBoundDoublesUpToTheMaximumAndRestartsAfterAReset() {
    Backoff backoff = Backoff.withoutJitter(Duration.ofNanos(20), Duration.ofNanos(100));
    assertEquals(
        List.of(20L, 40L, 80L, 100L, 100L),
        LongStream.generate(backoff::nextNanos).limit(5).boxed().toList());
    backoff.reset();
    assertEquals(20, backoff.nextNanos());
  }

  @Test
  void delaysCoverTheUpperHalfOfTheBound() {
    long seed = Seed.of("BackoffTest").value();
    Backoff backoff = new Backoff(Duration.ofNanos(8), Duration.ofNanos(8), new Random(seed));
    assertEquals(
        List.of(4L, 5L, 6L, 7L, 8L),
        LongStream.generate(backoff::nextNanos).limit(1_000).distinct().sorted().boxed().toList(),
        "seed " + seed);
  }

  @Test
  void anUnlimitedMaximumDoesNotOverflow() {
    Backoff backoff = new Backoff(Duration.ofDays(1), ChronoUnit.FOREVER.getDuration());
    for (int attempt = 0; attempt < 100; attempt++) {
      assertTrue(backoff.nextNanos() >= Duration.ofHours(12).toNanos());
    }
  }

  @Test
  void aSleepEndsAtTheCallersDeadline() throws InterruptedException {
    Backoff backoff = Backoff.withoutJitter(Duration.ofHours(1), Duration.ofDays(1));
    backoff.sleepAtMost(1_000);
    backoff.sleepAtMost(-1);
    assertEquals(Duration.ofHours(4).toNanos(), backoff.nextNanos());
  }
}
