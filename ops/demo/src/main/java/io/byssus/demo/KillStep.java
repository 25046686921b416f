package io.byssus.demo;

import io.byssus.client.ByssusClientException;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.cluster.ClusterProcesses;
import io.byssus.clustermap.Threads;
import io.byssus.runtime.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import java.util.random.RandomGenerator.SplittableGenerator;

/**
 * Kills a server while clients write and read. The writers number their writes of each record and
 * keep a {@link WriteJournal}; the readers know what they must see. Reads must all succeed, before
 * the kill and after it; writes may fail, and then are not counted as acknowledged.
 */
final class KillStep {
  private static final int WRITERS = 32;
  private static final int READERS = 16;
  private static final int RECORDS_PER_WRITER = 50;
  private static final Duration BEFORE = Duration.ofSeconds(3);
  private static final Duration AFTER = Duration.ofSeconds(5);
  private static final Duration POLL = Duration.ofMillis(50);

  private final DemoScreen screen;
  private final WriteJournal journal = new WriteJournal();
  private final Differences wrongReads = new Differences();
  private final AtomicLong failedWrites = new AtomicLong();
  private final Latencies writes = new Latencies();
  private final Latencies readsBefore = new Latencies();
  private final Latencies readsAfter = new Latencies();
  private volatile boolean killed;
  private volatile boolean ended;

  KillStep(DemoScreen screen) {
    this.screen = screen;
  }

  /** Runs the load with the kill in its midst; returns when the load has ended. */
  WriteJournal run(
      ClusterProcesses cluster,
      String victim,
      List<Row> rows,
      Namespace places,
      Namespace visits,
      SplittableGenerator random)
      throws InterruptedException {
    ExecutorService clients = Threads.pool("demo-load", WRITERS + READERS);
    List<Future<?>> running = new ArrayList<>();
    long begin = System.nanoTime();
    long killedAt;
    try {
      for (int writer = 0; writer < WRITERS; writer++) {
        List<Row> own =
            rows.subList(writer * RECORDS_PER_WRITER, (writer + 1) * RECORDS_PER_WRITER);
        running.add(clients.submit(() -> write(own, visits)));
      }
      for (int reader = 0; reader < READERS; reader++) {
        RandomGenerator choice = random.split();
        running.add(clients.submit(() -> read(rows, places, choice)));
      }
      letRun(BEFORE, readsBefore);
      cluster.process(victim).kill();
      killed = true;
      killedAt = System.nanoTime();
      screen.line(
          "killed " + victim + " with SIGKILL after " + writes.count() + " acknowledged writes");
      letRun(AFTER, readsAfter);
    } finally {
      ended = true;
      clients.shutdown();
    }
    Patience.join("a client that generates load", running);
    tell(killedAt - begin, System.nanoTime() - begin);
    return journal;
  }

  /** For so long, and on a slow machine until every reader has had an answer or nothing moves. */
  private static void letRun(Duration least, Latencies reads) throws InterruptedException {
    Await.pause(least);
    Await.until(Patience.STILL, POLL, () -> reads.count() >= READERS);
  }

  private void tell(long nanosBefore, long nanos) {
    wrongReads.mustBeNone("every read under load succeeds and matches the input file");
    if (readsAfter.count() == 0) {
      throw new CheckFailed("no read completed after the server was killed");
    }
    screen.measured("writes by " + WRITERS + " clients, before and after the kill", nanos, writes);
    screen.measured(
        "reads by " + READERS + " clients, before the server was killed", nanosBefore, readsBefore);
    screen.measured("reads after the server was killed", nanos - nanosBefore, readsAfter);
    screen.checked(
        "reads under load that match the input file", readsBefore.count() + readsAfter.count());
    screen.line(
        String.format(
            "all %,d reads after the kill succeeded (slowest: %s); in total, %,d writes were"
                + " acknowledged and %,d failed",
            readsAfter.count(), readsAfter.longest(), writes.count(), failedWrites.get()));
  }

  private void write(List<Row> own, Namespace visits) {
    for (int i = 0; !ended; i++) {
      Key key = own.get(i % own.size()).key();
      long number = journal.issue(key);
      long begin = System.nanoTime();
      try {
        visits.put(key, Long.toString(number));
        writes.record(System.nanoTime() - begin);
        journal.acknowledged(key, number);
      } catch (ByssusClientException e) {
        // Not acknowledged: the journal has it as issued, whatever became of it.
        failedWrites.incrementAndGet();
      }
    }
  }

  private void read(List<Row> rows, Namespace places, RandomGenerator choice) {
    while (!ended) {
      Row row = rows.get(choice.nextInt(rows.size()));
      Latencies phase = killed ? readsAfter : readsBefore;
      long begin = System.nanoTime();
      try {
        boolean equal = places.get(row.key()).map(Row::of).map(row::equals).orElse(false);
        phase.record(System.nanoTime() - begin);
        if (!equal) {
          wrongReads.add(row + " is missing or differs from the input file");
        }
      } catch (ByssusClientException e) {
        wrongReads.add(row + " cannot be read: " + e.getMessage());
      }
    }
  }
}
