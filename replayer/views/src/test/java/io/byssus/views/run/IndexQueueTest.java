package io.byssus.views.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.keys.RowKey;
import io.byssus.views.pipeline.RowId;
import io.byssus.views.pipeline.RowIndexer.Changes;
import io.byssus.views.pipeline.RowState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class IndexQueueTest {
  private final List<Runnable> started = new ArrayList<>();

  private static Changes rows(int count) {
    var row = new RowState(new RowId(0, new RowKey("1", "")), 1, Optional.empty());
    return new Changes(Collections.nCopies(count, row), List.of(), false);
  }

  @Test
  void smallBatchesShareOneRound() {
    List<Integer> rounds = new ArrayList<>();
    var queue = new IndexQueue(round -> rounds.add(round.size()), started::add, 4);
    var all = CompletableFuture.allOf(queue.add(rows(1)), queue.add(rows(0)), queue.add(rows(5)));
    assertFalse(all.isDone());

    started.forEach(Runnable::run);
    assertEquals(List.of(3), rounds);
    assertTrue(all.isDone());
  }

  @Test
  void fullRoundsRunSideBySideUpToTheLimitAndOneThatFailsStopsNoOther() {
    var calls = new AtomicInteger();
    var queue =
        new IndexQueue(
            round -> {
              if (calls.incrementAndGet() == 1) {
                throw new IllegalStateException("a read timed out");
              }
            },
            started::add,
            2);
    List<CompletableFuture<Void>> batches =
        Stream.of(IndexQueue.ROWS, IndexQueue.ROWS, IndexQueue.ROWS, 1)
            .map(count -> queue.add(rows(count)))
            .toList();
    assertEquals(2, started.size());

    started.forEach(Runnable::run);
    assertTrue(batches.stream().allMatch(CompletableFuture::isDone));
    assertEquals(
        List.of(true, false, false, false),
        batches.stream().map(CompletableFuture::isCompletedExceptionally).toList());
  }
}
