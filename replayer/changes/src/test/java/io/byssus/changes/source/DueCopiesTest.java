package io.byssus.changes.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.changes.source.DueCopies.Due;
import io.byssus.tables.SnapshotRequest;
import io.byssus.tables.TableName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DueCopiesTest {
  private static final TableName A = new TableName("d", "a");
  private static final TableName B = new TableName("d", "b");

  private long nanos;
  private long offset;
  private CopyProgress progress = new CopyProgress(Map.of());
  private DueCopies due = new DueCopies(() -> nanos, progress);

  @Test
  void causesShareARequestUntilItsCopyStarts() {
    assertTrue(due.need(A, true));
    assertFalse(due.need(A, true));
    Due first = request(A);
    Due second = request(A);
    assertEquals(List.of(first, second), due.start(first));
    assertTrue(due.need(A, true));
  }

  @Test
  void aFailingTableIsOvertakenAndStaysDueForTheNextTask() {
    Due failing = request(A);
    Due other = request(B);
    due.start(failing);
    due.retry(failing, 0);
    assertEquals(Optional.of(other), due.next());
    assertEquals(0, due.done(due.start(other), 0));
    nanos += TimeUnit.SECONDS.toNanos(1);
    assertEquals(Optional.of(failing), due.next());
    assertEquals(2, due.done(due.start(failing), 0));
  }

  @Test
  void afterABurstARecurringCauseWaitsAMillisecondPerRowButAUserDoesNot() {
    due.done(due.start(request(A)), 1_000_000);
    due.need(A, true);
    Due burst = request(A);
    assertEquals(Optional.of(burst), due.next());
    due.done(due.start(burst), 5_000);
    due.need(A, true);
    Due recurring = request(A);
    nanos += TimeUnit.MILLISECONDS.toNanos(4_999);
    assertEquals(Optional.empty(), due.next());
    nanos += TimeUnit.MILLISECONDS.toNanos(1);
    assertEquals(Optional.of(recurring), due.next());

    due.done(due.start(recurring), 5_000);
    due.need(A, true);
    Due again = request(A);
    request(A);
    assertEquals(Optional.of(again), due.next());
  }

  @Test
  void aResumedCopyDoesNotSatisfyLaterCauses() {
    Due first = request(A);
    due.start(first);
    progress.advance(A, first.next(), List.of(0L), "7");
    restart(first);

    assertTrue(due.need(A, true));
    Due second = request(A);
    assertEquals(List.of(first), due.start(first));
    due.done(List.of(first), 0);
    assertEquals(Optional.of(second), due.next());
    assertEquals(Optional.empty(), progress.of(second));
  }

  @Test
  void aNewTaskDoesNotRepeatTheRequestsThatOvertookAFailingTable() {
    Due failing = request(A);
    Due other = request(B);
    due.done(due.start(other), 0);
    restart(failing, other);

    assertEquals(Optional.of(failing), due.next());
    assertEquals(2, due.done(due.start(failing), 0));
    assertEquals(Optional.empty(), due.next());
    assertEquals(Map.of(), progress.fields());
  }

  @Test
  void aCursorWithoutARequestDoesNotReplaceTheNextRequest() {
    progress.advance(A, 1, List.of(0L), "7");
    due.discard(A);
    assertTrue(due.need(A, false));
  }

  private void restart(Due... stored) {
    progress = new CopyProgress(progress.fields());
    due = new DueCopies(() -> nanos, progress);
    List.of(stored).forEach(due::add);
  }

  private Due request(TableName table) {
    var request = new Due(table, new SnapshotRequest(Optional.of(table), List.of()), ++offset);
    due.add(request);
    return request;
  }
}
