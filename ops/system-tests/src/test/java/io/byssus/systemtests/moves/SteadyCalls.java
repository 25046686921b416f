package io.byssus.systemtests.moves;

import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.StoredRecord;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Callers that write a number under a key of their own and read it back, again and again, with the
 * SDK as it comes. A call that fails, and a number that is not the last one, are kept.
 */
final class SteadyCalls implements AutoCloseable {
  private static final int CALLERS = 8;
  private static final int KEYS = 200;
  private static final Duration PAUSE = Duration.ofMillis(10);

  private final Namespace namespace;
  private final ExecutorService threads = Executors.newFixedThreadPool(CALLERS);
  private final List<Future<?>> callers = new ArrayList<>();
  private final ConcurrentLinkedQueue<String> failed = new ConcurrentLinkedQueue<>();
  private final ConcurrentLinkedQueue<String> lost = new ConcurrentLinkedQueue<>();
  private volatile ConcurrentLinkedQueue<Long> nanos = new ConcurrentLinkedQueue<>();
  private final AtomicInteger callersPastEveryKey = new AtomicInteger();
  private volatile boolean enough;

  SteadyCalls(ByssusClient client, String name) {
    this.namespace = client.namespace(name);
    for (int caller = 0; caller < CALLERS; caller++) {
      String id = "caller-" + caller;
      callers.add(threads.submit(() -> call(id)));
    }
  }

  private void call(String id) {
    long[] last = new long[KEYS];
    for (int i = 0; !enough; i++) {
      if (i == KEYS) {
        callersPastEveryKey.incrementAndGet();
      }
      int slot = i % KEYS;
      Key key = Key.of(id + "-" + slot);
      long number = i + 1;
      timed(() -> namespace.put(key, Long.toString(number).getBytes(StandardCharsets.UTF_8)))
          .ifPresent(written -> last[slot] = number);
      timed(() -> namespace.get(key))
          .ifPresent(
              found -> {
                String shown = found.map(SteadyCalls::text).orElse("nothing");
                if (last[slot] == number && !shown.equals(Long.toString(number))) {
                  lost.add(key + " holds " + shown + " after " + number + " was written");
                }
              });
      try {
        TimeUnit.NANOSECONDS.sleep(PAUSE.toNanos());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
    }
  }

  private static String text(StoredRecord record) {
    return new String(record.value(), StandardCharsets.UTF_8);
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

  boolean wroteEveryKey() {
    return callersPastEveryKey.get() == CALLERS;
  }

  List<String> failed() {
    return List.copyOf(failed);
  }

  List<String> lost() {
    return List.copyOf(lost);
  }

  @Override
  public void close() throws InterruptedException, ExecutionException, TimeoutException {
    enough = true;
    threads.shutdown();
    for (Future<?> caller : callers) {
      caller.get(1, TimeUnit.MINUTES);
    }
  }
}
