package io.byssus.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.testkit.Seed;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class BarrierRoundsTest {
  private final List<Runnable> appends = new ArrayList<>();
  private final List<Runnable> timers = new ArrayList<>();
  private final List<Runnable> acknowledgements = new ArrayList<>();
  private final BarrierRounds rounds = new BarrierRounds(appends::add, timers::add);
  private int requested;
  private int started;

  @Test
  void aBusyServerStartsItsNextBarriersTogether() {
    request(BarrierRounds.BUSY + 6);
    assertEquals(BarrierRounds.BUSY, started);

    acknowledgements.remove(0).run();
    request(1);
    assertEquals(BarrierRounds.BUSY, started);

    // The other half belongs to a slow broker.
    acknowledgements.remove(0).run();
    runAll(appends);
    assertEquals(requested, started);
  }

  @Test
  void barriersThatHangDelayTheOthersOnlyOnce() {
    request(BarrierRounds.BUSY + 1);
    runAll(timers);
    request(1);

    assertEquals(requested, started);
    assertEquals(List.of(), timers);
  }

  @Test
  void inAnyScheduleEachBarrierStartsOnceAndNeverWaitsWithoutATimer() {
    long seed = Seed.of("BarrierRoundsTest").value();
    Random random = new Random(seed);
    for (int step = 0; step < 20_000; step++) {
      int choice = random.nextInt(20);
      List<Runnable> tasks = choice == 19 ? timers : choice < 13 ? appends : acknowledgements;
      if (choice < 6) {
        request();
      } else if (!tasks.isEmpty()) {
        tasks.remove(random.nextInt(tasks.size())).run();
      }
      int waiting = requested - started - appends.size();
      assertTrue(waiting == 0 || (waiting > 0 && !timers.isEmpty() && !acknowledgements.isEmpty()));
    }
    runAll(timers);
    runAll(appends);
    assertEquals(requested, started);
  }

  private void request(int count) {
    for (int i = 0; i < count; i++) {
      request();
      runAll(appends);
    }
  }

  private void request() {
    requested++;
    rounds.execute(
        () -> {
          started++;
          CompletableFuture<Long> barrier = rounds.track(new CompletableFuture<>());
          acknowledgements.add(() -> barrier.complete(0L));
        });
  }

  private static void runAll(List<Runnable> tasks) {
    while (!tasks.isEmpty()) {
      tasks.remove(0).run();
    }
  }
}
