package io.byssus.views.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.byssus.clustermap.Threads;
import io.byssus.engine.feed.Sweep;
import io.byssus.keys.RowKey;
import io.byssus.runtime.Await;
import io.byssus.views.pipeline.RowId;
import io.byssus.views.rows.KeyScan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class SweepScansTest {
  private static KeyScan.Row row(int table, String key, long version) {
    return new KeyScan.Row(new RowId(table, new RowKey(key, "")), version);
  }

  @Test
  void sweepsThatArriveDuringAScanShareTheNextOne() throws InterruptedException {
    var scans = new AtomicInteger();
    var proceed = new CompletableFuture<Void>();
    var sweeps =
        new SweepScans(
            reader -> {
              scans.incrementAndGet();
              reader.accept(Set.of(row(0, "a", 5), row(1, "b", 5)));
              proceed.join();
              reader.accept(Set.of(row(1, "newer", 6), row(2, "c", 1)));
            },
            task -> Threads.start("scan", task));
    Set<String> found = ConcurrentHashMap.newKeySet();
    List<Thread> callers = new ArrayList<>();
    for (int table : List.of(0, 1, 2)) {
      Thread caller =
          Threads.start(
              "sweep",
              () ->
                  sweeps.list(
                      table,
                      new Sweep(5, List.of()),
                      keys -> keys.forEach(key -> found.add(table + key.partitionKey()))));
      callers.add(caller);
      Await.until(
          Await.FOREVER,
          Duration.ofMillis(1),
          () -> scans.get() == 1 && caller.getState() == Thread.State.WAITING);
    }
    proceed.complete(null);
    for (Thread caller : callers) {
      caller.join();
    }

    assertEquals(Set.of("0a", "1b", "2c"), found);
    assertEquals(2, scans.get());
  }

  @Test
  void aFailedDeletionFailsTheSweep() {
    var sweeps = new SweepScans(reader -> reader.accept(Set.of(row(0, "a", 1))), Runnable::run);
    assertThrows(
        CompletionException.class,
        () ->
            sweeps.list(
                0,
                new Sweep(5, List.of()),
                keys -> {
                  throw new IllegalStateException();
                }));
  }
}
