package io.byssus.engine.streams;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.testkit.RandomRuns;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class ExtraThreadsTest {
  private static final Duration CHECK = Duration.ofMillis(500);

  private final List<Application> applications = new ArrayList<>();
  private long nanos;
  private int limit;
  private ExtraThreads extra;

  private final class Application {
    final ExtraThreads.Share share = extra.join();

    /** The tasks that lag with a number of threads. */
    IntUnaryOperator lagging;

    int threads = 1;
    int changes;

    Application(int tasks) {
      lag(tasks);
      applications.add(this);
    }

    void lag(int tasks) {
      lagging = any -> tasks;
    }
  }

  private void start(int threads) {
    limit = threads;
    extra = new ExtraThreads(threads, () -> nanos);
    applications.clear();
  }

  private void pass(Duration time) {
    for (long i = 0; i < time.dividedBy(CHECK); i++) {
      nanos += CHECK.toNanos();
      for (Application one : applications) {
        int tasks = one.lagging.applyAsInt(one.threads);
        int next = one.share.update(tasks);
        assertTrue(next >= 1 && next <= Math.max(one.threads, tasks));
        one.changes += next == one.threads ? 0 : 1;
        one.threads = next;
      }
      assertTrue(applications.stream().mapToInt(one -> one.threads - 1).sum() <= limit);
    }
  }

  @Test
  void threadsDoubleUpToTheLaggingTasksAndAreReturned() {
    start(10);
    var application = new Application(6);
    for (int expected : new int[] {2, 4, 6, 6}) {
      pass(Duration.ofSeconds(6));
      assertEquals(expected, application.threads);
    }
    application.lag(0);
    for (int expected : new int[] {3, 2, 1}) {
      pass(ExtraThreads.MIN_HOLD);
      assertEquals(expected, application.threads);
    }
  }

  @Test
  void shortBurstsAndHotKeysGetNoThread() {
    start(10);
    var bursts = new Application(0);
    var hotKey = new Application(1);
    for (int i = 0; i < 20; i++) {
      bursts.lag(8);
      pass(Duration.ofSeconds(4));
      bursts.lag(0);
      pass(Duration.ofSeconds(3));
    }
    assertEquals(0, bursts.changes + hotKey.changes);
  }

  @Test
  void aLoadThatNeedsTwoThreadsLosesOneAtMostFourTimesAnHour() {
    start(10);
    var application = new Application(0);
    application.lagging = threads -> threads == 1 ? 4 : 0;
    pass(Duration.ofHours(1));
    application.changes = 0;
    pass(Duration.ofHours(10));
    assertTrue(application.changes <= 10 * 4 * 2, application.changes + " changes");
  }

  @Test
  void aThreadThatIsNotNeededGoesToAnApplicationThatWaits() {
    start(1);
    var first = new Application(4);
    pass(Duration.ofSeconds(6));
    var second = new Application(4);
    pass(Duration.ofMinutes(10));
    assertEquals(List.of(2, 1), List.of(first.threads, second.threads));
    first.lag(0);
    pass(ExtraThreads.CONTENDED_HOLD.plusSeconds(1));
    assertEquals(List.of(1, 2), List.of(first.threads, second.threads));
  }

  @Test
  void anIdleOrClosedApplicationReturnsItsThreadsAtOnce() {
    start(1);
    var first = new Application(4);
    var second = new Application(4);
    var third = new Application(4);
    pass(Duration.ofSeconds(6));
    first.lag(0);
    first.share.release();
    pass(CHECK);
    assertEquals(List.of(1, 2), List.of(first.threads, second.threads));
    second.share.close();
    applications.remove(second);
    pass(CHECK);
    assertEquals(2, third.threads);
  }

  @Test
  @Tag("random")
  void afterAnyHistoryASteadyLagGetsAStableAndFairDivision() {
    RandomRuns.of("extra threads", 20, 2_000).run(seed -> divide(seed.random()));
  }

  private void divide(RandomGenerator random) {
    start(random.nextInt(12));
    for (int i = 1 + random.nextInt(5); i > 0; i--) {
      new Application(0).lag(random.nextInt(10));
    }
    for (int i = 0; i < 30; i++) {
      applications.get(random.nextInt(applications.size())).lag(random.nextInt(10));
      pass(Duration.ofSeconds(random.nextInt(90)));
    }
    pass(ExtraThreads.MAX_HOLD.multipliedBy(5));
    applications.forEach(one -> one.changes = 0);
    pass(ExtraThreads.MAX_HOLD);
    int most = applications.stream().mapToInt(one -> one.threads).max().orElseThrow();
    int used = applications.stream().mapToInt(one -> one.threads - 1).sum();
    for (Application one : applications) {
      int tasks = one.lagging.applyAsInt(one.threads);
      assertEquals(0, one.changes);
      assertTrue(one.threads >= tasks || (used == limit && one.threads >= most - 1));
      assertTrue(one.threads <= Math.max(1, 2 * tasks - 1));
    }
  }
}
