package io.byssus.systemtests.capture;

import io.byssus.systemtests.Retryable;
import io.byssus.systemtests.capture.Store.Write;
import io.byssus.testkit.Seed;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/**
 * Inserts, updates, deletes and moves the rows of a {@link Store}. Each write is retried until it
 * is acknowledged, so the writer's own record of the rows equals the table.
 */
final class StoreWriter {
  private static final int BATCH = 40;
  private static final Duration WRITE_TIMEOUT = Duration.ofMinutes(6);

  private final Store store;
  private final int ids;
  private final RandomGenerator random;
  private final Map<Integer, Long> rows = new HashMap<>();

  /** The write with the number n is at index n - 1. */
  private final List<Write> writes = new ArrayList<>();

  /** Fills the table with half of the ids. */
  StoreWriter(Store store, int rows, Seed seed) {
    this.store = store;
    this.ids = 2 * rows;
    this.random = seed.random();
    for (int first = 1; first <= rows; first += BATCH) {
      int end = Math.min(rows + 1, first + BATCH);
      apply(IntStream.range(first, end).mapToObj(id -> new Write(0, id, id)).toList());
    }
  }

  Store store() {
    return store;
  }

  /** Writes at no more than the given rate. */
  Void run(int perSecond, BooleanSupplier enough) throws InterruptedException {
    while (!enough.getAsBoolean()) {
      long next = System.nanoTime() + TimeUnit.SECONDS.toNanos(BATCH) / perSecond;
      apply(batch());
      TimeUnit.NANOSECONDS.sleep(next - System.nanoTime());
    }
    return null;
  }

  private synchronized List<Write> batch() {
    List<Write> batch = new ArrayList<>();
    Set<Integer> used = new HashSet<>();
    while (batch.size() < BATCH) {
      int id = 1 + random.nextInt(ids);
      int other = 1 + random.nextInt(ids);
      long n = writes.size() + batch.size() + 1L;
      if (!used.add(id)) {
        continue;
      }
      if (!rows.containsKey(id) || random.nextInt(4) == 0) {
        batch.add(new Write(0, id, n));
      } else {
        boolean moves = random.nextBoolean() && !rows.containsKey(other) && used.add(other);
        batch.add(new Write(id, moves ? other : 0, n));
      }
    }
    return batch;
  }

  private void apply(List<Write> batch) {
    Awaitility.await("a write to " + store.name())
        .atMost(WRITE_TIMEOUT)
        .pollDelay(Duration.ZERO)
        .pollInSameThread()
        .ignoreExceptionsMatching(
            e -> Retryable.isTransient(e) || e instanceof SQLException || e instanceof IOException)
        .until(
            () -> {
              store.write(batch);
              return true;
            });
    synchronized (this) {
      for (Write write : batch) {
        rows.remove(write.from());
        if (write.to() != 0) {
          rows.put(write.to(), write.n());
        }
      }
      writes.addAll(batch);
    }
  }

  /** The number of the last acknowledged write. */
  synchronized int written() {
    return writes.size();
  }

  /** The highest number of a write that may have been sent. */
  int sent() {
    return written() + BATCH;
  }

  /** The acknowledged writes, in the order of their numbers. */
  synchronized List<Write> writes() {
    return List.copyOf(writes);
  }

  /** The number of each row, by its id. */
  synchronized Map<Integer, Long> rows() {
    return Map.copyOf(rows);
  }
}
