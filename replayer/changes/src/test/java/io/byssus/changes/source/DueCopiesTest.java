package io.byssus.changes.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.changes.source.DueCopies.Due;
import io.byssus.tables.SnapshotRequest;
import io.byssus.tables.TableName;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DueCopiesTest {
  private static final TableName A = new TableName("d", "a");
  private static final TableName B = new TableName("d", "b");

  private long nanos;
  private long offset;
  private final DueCopies due = new DueCopies(() -> nanos);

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

  private Due request(TableName table) {
    var request = new Due(table, new SnapshotRequest(Optional.of(table), List.of()), ++offset);
    due.add(request);
    return request;
  }
}
