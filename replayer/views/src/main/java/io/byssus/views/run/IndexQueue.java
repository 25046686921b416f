package io.byssus.views.run;

import io.byssus.views.pipeline.RowIndexer.Changes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Indexes what waits of all partitions in common rounds, which share their reads and writes. Rounds
 * run side by side only when they are full. Each begins with a linearizable read, so replicas that
 * lag slow the writing down. Thread-safe.
 */
final class IndexQueue {
  /** So many rows fill a round. */
  static final int ROWS = 2_000;

  private final Consumer<List<Changes>> indexer;
  private final Executor threads;
  private final int mostRounds;
  private final RoundPace pace = new RoundPace();

  // Guarded by this. A partition has one batch at a time, which bounds the queue.
  private final Deque<Waiting> waiting = new ArrayDeque<>();
  private int waitingRows;
  private int running;

  private record Waiting(Changes changes, CompletableFuture<Void> indexed) {}

  IndexQueue(Consumer<List<Changes>> indexer, Executor threads, int mostRounds) {
    this.indexer = indexer;
    this.threads = threads;
    this.mostRounds = mostRounds;
  }

  /** Completes when their documents are notified; fails if their round does. */
  synchronized CompletableFuture<Void> add(Changes changes) {
    var added = new Waiting(changes, new CompletableFuture<>());
    waiting.add(added);
    waitingRows += changes.latest().size();
    if (running == 0 || (waitingRows >= ROWS && running < mostRounds)) {
      threads.execute(this::work);
      running++;
    }
    return added.indexed;
  }

  /** Starts no round while an action runs, so that the batches that it adds share one. */
  synchronized void together(Runnable action) {
    action.run();
  }

  private void work() {
    for (List<Waiting> round = next(); !round.isEmpty(); round = next()) {
      try {
        indexer.accept(round.stream().map(Waiting::changes).toList());
        round.forEach(batch -> batch.indexed.complete(null));
      } catch (RuntimeException | Error e) {
        round.forEach(batch -> batch.indexed.completeExceptionally(e));
      }
    }
  }

  /** The next round; empty: this thread is not needed any more. */
  private List<Waiting> next() {
    if (!isFull()) {
      pace.await();
    }
    return take();
  }

  private synchronized boolean isFull() {
    return waitingRows >= ROWS;
  }

  private synchronized List<Waiting> take() {
    if (waiting.isEmpty() || (running > 1 && !isFull())) {
      running--;
      return List.of();
    }
    List<Waiting> round = new ArrayList<>();
    int before = waitingRows;
    while (!waiting.isEmpty() && before - waitingRows < ROWS) {
      waitingRows -= waiting.peek().changes.latest().size();
      round.add(waiting.remove());
    }
    pace.begin();
    return Collections.unmodifiableList(round);
  }
}
