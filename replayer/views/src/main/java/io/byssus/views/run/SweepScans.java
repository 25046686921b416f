package io.byssus.views.run;

import io.byssus.engine.feed.Sweep;
import io.byssus.keys.RowKey;
import io.byssus.views.rows.KeyScan;
import io.byssus.views.rows.RowTarget;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;

/**
 * Lets the sweeps of all tables and partitions share scans of the mirrored rows. A sweep joins only
 * a scan that starts after it, because a running one may have missed its rows. Thread-safe.
 */
final class SweepScans implements RowTarget.OldRows {
  private final Consumer<Consumer<Set<KeyScan.Row>>> scan;
  private final Executor threads;

  private final BlockingQueue<Request> waiting = new LinkedBlockingQueue<>();

  SweepScans(Consumer<Consumer<Set<KeyScan.Row>>> scan, Executor threads) {
    this.scan = scan;
    this.threads = threads;
  }

  @Override
  public void list(int table, Sweep sweep, Consumer<Collection<RowKey>> reader) {
    var request = new Request(table, sweep.until(), reader);
    waiting.add(request);
    threads.execute(this::scanOnce);
    request.done.join();
  }

  private synchronized void scanOnce() {
    List<Request> requests = new ArrayList<>();
    if (waiting.drainTo(requests) == 0) {
      return;
    }
    try {
      scan.accept(
          rows -> {
            requests.forEach(request -> request.collect(rows));
            deliver(requests, IndexQueue.ROWS);
          });
      deliver(requests, 1);
      requests.forEach(request -> request.done.complete(null));
    } catch (RuntimeException | Error e) {
      requests.forEach(request -> request.done.completeExceptionally(e));
    }
  }

  /** Runs the readers concurrently, so that their deletions share a round of indexing. */
  private void deliver(List<Request> requests, int minRows) {
    CompletableFuture.allOf(
            requests.stream()
                .filter(request -> request.found.size() >= minRows)
                .map(request -> CompletableFuture.runAsync(request::deliver, threads))
                .toArray(CompletableFuture[]::new))
        .join();
  }

  private static final class Request {
    final CompletableFuture<Void> done = new CompletableFuture<>();
    final List<RowKey> found = new ArrayList<>();
    private final int table;
    private final long until;
    private final Consumer<Collection<RowKey>> reader;

    Request(int table, long until, Consumer<Collection<RowKey>> reader) {
      this.table = table;
      this.until = until;
      this.reader = reader;
    }

    void collect(Set<KeyScan.Row> rows) {
      rows.stream()
          .filter(row -> row.id().table() == table && row.version() <= until)
          .forEach(row -> found.add(row.id().key()));
    }

    void deliver() {
      try {
        if (!done.isDone()) {
          reader.accept(List.copyOf(found));
        }
      } catch (RuntimeException e) {
        done.completeExceptionally(e);
      }
      found.clear();
    }
  }
}
