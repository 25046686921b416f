package io.byssus.systemtests.moves;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.Consistency;
import io.byssus.client.IndeterminateException;
import io.byssus.client.Key;
import io.byssus.client.MultiGetResult;
import io.byssus.client.Namespace;
import io.byssus.client.ReadOptions;
import io.byssus.client.StoredRecord;
import io.byssus.client.WriteResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Callers that repeatedly write increasing numbers to their own keys, with the SDK's defaults. Each
 * key is compared with its last acknowledged write before it is overwritten, after it is written,
 * and at the end. Some keys are written only once, so that no later write can replace a lost
 * record.
 */
final class SteadyCalls implements AutoCloseable {
  private static final int CALLERS = 8;
  private static final int OVERWRITTEN_KEYS = 200;
  private static final int KEYS = OVERWRITTEN_KEYS + 50;
  private static final Duration PAUSE = Duration.ofMillis(10);
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final String ABSENT = "nothing";

  /** The number of keys of all callers. */
  static final long RECORDS = (long) CALLERS * KEYS;

  private final Namespace namespace;
  private final ExecutorService threads = Executors.newFixedThreadPool(CALLERS);
  private final List<Slot> slots = new ArrayList<>();
  private final List<Future<?>> callers = new ArrayList<>();
  private final AtomicLong numbers = new AtomicLong();
  private final ConcurrentLinkedQueue<String> failed = new ConcurrentLinkedQueue<>();
  private final ConcurrentLinkedQueue<Loss> lost = new ConcurrentLinkedQueue<>();
  private volatile ConcurrentLinkedQueue<Long> nanos = new ConcurrentLinkedQueue<>();
  private volatile boolean enough;

  /** When a key is compared. */
  enum Check {
    BEFORE_WRITE,
    AFTER_WRITE,
    AT_END
  }

  /** A read that returned none of the values that a key may have. */
  record Loss(Check check, Key key, String found, List<String> expected) {}

  /** One key, which only one thread uses at a time. */
  private final class Slot {
    private final Key key;
    private final boolean overwritten;

    /** The last acknowledged value, followed by those of later writes with an unknown outcome. */
    private final List<String> expected = new ArrayList<>(List.of(ABSENT));

    Slot(Key key, boolean overwritten) {
      this.key = key;
      this.overwritten = overwritten;
    }

    void visit() {
      if (read(Check.BEFORE_WRITE) && (overwritten || expected.contains(ABSENT))) {
        timed(this::write).ifPresent(written -> read(Check.AFTER_WRITE));
      }
    }

    private WriteResult write() {
      String value = Long.toString(numbers.incrementAndGet());
      try {
        WriteResult result = namespace.put(key, value);
        // An earlier write of the same client cannot take effect after this one.
        expected.clear();
        expected.add(value);
        return result;
      } catch (IndeterminateException e) {
        expected.add(value);
        throw e;
      }
    }

    /** Returns whether the read succeeded. */
    private boolean read(Check check) {
      Optional<Optional<StoredRecord>> result = timed(() -> namespace.get(key));
      result.ifPresent(found -> compare(check, found));
      return result.isPresent();
    }

    void compare(Check check, Optional<StoredRecord> record) {
      String found = record.map(StoredRecord::valueUtf8).orElse(ABSENT);
      if (!expected.contains(found)) {
        lost.add(new Loss(check, key, found, List.copyOf(expected)));
      }
    }
  }

  SteadyCalls(ByssusClient client, String name) {
    this.namespace = client.namespace(name);
    for (int caller = 0; caller < CALLERS; caller++) {
      for (int i = 0; i < KEYS; i++) {
        slots.add(new Slot(Key.of("caller-" + caller + "-" + i), i < OVERWRITTEN_KEYS));
      }
    }
  }

  /** Starts the callers, and returns when each has visited all its keys once. */
  void start() throws InterruptedException {
    enough = false;
    var firstPass = new CountDownLatch(slots.size());
    for (int from = 0; from < slots.size(); from += KEYS) {
      List<Slot> own = slots.subList(from, from + KEYS);
      callers.add(threads.submit(() -> call(own, firstPass)));
    }
    assertTrue(firstPass.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS), "every key is visited");
  }

  private Void call(List<Slot> own, CountDownLatch firstPass) throws InterruptedException {
    for (int i = 0; !enough; i++) {
      own.get(i % KEYS).visit();
      if (i < KEYS) {
        firstPass.countDown();
      }
      TimeUnit.NANOSECONDS.sleep(PAUSE.toNanos());
    }
    return null;
  }

  /** Stops the callers and compares every key. Fails if a key cannot be read. */
  void stopAndCompare() throws InterruptedException, ExecutionException, TimeoutException {
    stop();
    ReadOptions latest =
        ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE).withDeadline(TIMEOUT);
    for (int from = 0; from < slots.size(); from += KEYS) {
      List<Slot> own = slots.subList(from, from + KEYS);
      MultiGetResult read = namespace.multiGet(own.stream().map(slot -> slot.key).toList(), latest);
      assertEquals(Map.of(), read.failures());
      Map<Key, StoredRecord> found = read.records();
      own.forEach(slot -> slot.compare(Check.AT_END, Optional.ofNullable(found.get(slot.key))));
    }
  }

  private void stop() throws InterruptedException, ExecutionException, TimeoutException {
    enough = true;
    for (Future<?> caller : callers) {
      caller.get(1, TimeUnit.MINUTES);
    }
  }

  private interface Call<T> {
    T run();
  }

  private <T> Optional<T> timed(Call<T> call) {
    long begin = System.nanoTime();
    try {
      return Optional.of(call.run());
    } catch (ByssusClientException e) {
      failed.add(e.toString());
      return Optional.empty();
    } finally {
      nanos.add(System.nanoTime() - begin);
    }
  }

  /** Times of calls, in milliseconds. */
  record Times(int calls, double p99, double longest) {}

  /** The times of all calls since the last look. */
  Times times() {
    List<Long> all = new ArrayList<>(nanos);
    nanos = new ConcurrentLinkedQueue<>();
    Collections.sort(all);
    return all.isEmpty()
        ? new Times(0, 0, 0)
        : new Times(
            all.size(), all.get(all.size() * 99 / 100) / 1e6, all.get(all.size() - 1) / 1e6);
  }

  List<String> failed() {
    return List.copyOf(failed);
  }

  List<Loss> lost() {
    return List.copyOf(lost);
  }

  @Override
  public void close() throws InterruptedException, ExecutionException, TimeoutException {
    threads.shutdown();
    stop();
  }
}
