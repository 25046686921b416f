package io.byssus.changes.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.changes.source.DueCopies.Due;
import io.byssus.keys.TableName;
import io.byssus.tables.SnapshotRequest;
import io.byssus.tables.StaleColumns;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
    assertTrue(due.need(A, StaleColumns.ALL, true));
    assertFalse(due.need(A, StaleColumns.ALL, true));
    Due first = request(A);
    Due second = request(A);
    assertEquals(List.of(first, second), due.start(first));
    assertTrue(due.need(A, StaleColumns.ALL, true));
  }

  @Test
  void aPreferredTableInterruptsTheFirstSnapshotOfAnother() {
    progress.loading(true);
    Due large = request(A);
    Due needed = request(B);
    due.start(large);
    nanos += DueCopies.TURN.toNanos();
    assertFalse(due.endTurn());
    due.order().prefer(B);
    assertTrue(due.endTurn());
    assertEquals(Optional.of(needed), due.next());
    List<Due> satisfied = due.start(needed);
    nanos += DueCopies.TURN.toNanos();
    assertFalse(due.endTurn());
    assertEquals(0, due.done(satisfied));
    assertEquals(Optional.of(large), due.next());
  }

  @Test
  void noTableIsPreferredAfterTheFirstSnapshot() {
    progress.loading(true);
    due.order().prefer(B);
    progress.loading(false);
    Due first = request(A);
    request(B);
    assertEquals(Optional.of(first), due.next());
  }

  @Test
  void aFailingTableIsOvertakenAndStaysDueForTheNextTask() {
    Due failing = request(A);
    Due other = request(B);
    due.start(failing);
    due.retry(failing, 0);
    assertEquals(Optional.of(other), due.next());
    assertEquals(0, due.done(due.start(other)));
    nanos += TimeUnit.SECONDS.toNanos(1);
    assertEquals(Optional.of(failing), due.next());
    assertEquals(2, due.done(due.start(failing)));
  }

  @Test
  void afterABurstARecurringCauseWaitsAMillisecondPerRowButAUserDoesNot() {
    due.done(due.start(request(A)));
    due.charge(A, 1_000_000);
    due.need(A, StaleColumns.ALL, true);
    Due burst = request(A);
    assertEquals(Optional.of(burst), due.next());
    due.done(due.start(burst));
    due.charge(A, 5_000);
    due.need(A, StaleColumns.ALL, true);
    Due recurring = request(A);
    nanos += TimeUnit.MILLISECONDS.toNanos(4_999);
    assertEquals(Optional.empty(), due.next());
    nanos += TimeUnit.MILLISECONDS.toNanos(1);
    assertEquals(Optional.of(recurring), due.next());

    due.done(due.start(recurring));
    due.charge(A, 5_000);
    due.need(A, StaleColumns.ALL, true);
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

    assertTrue(due.need(A, StaleColumns.ALL, true));
    Due second = request(A);
    assertEquals(List.of(first), due.start(first));
    due.done(List.of(first));
    assertEquals(Optional.of(second), due.next());
    assertEquals(Optional.empty(), progress.of(second));
  }

  @Test
  void aNewTaskDoesNotRepeatTheRequestsThatOvertookAFailingTable() {
    Due failing = request(A);
    Due other = request(B);
    due.done(due.start(other));
    restart(failing, other);

    assertEquals(Optional.of(failing), due.next());
    assertEquals(2, due.done(due.start(failing)));
    assertEquals(Optional.empty(), due.next());
    assertEquals(Map.of(), progress.fields());
  }

  @Test
  void aCursorWithoutARequestDoesNotReplaceTheNextRequest() {
    progress.advance(A, 1, List.of(0L), "7");
    due.discard(A);
    assertTrue(due.need(A, StaleColumns.ALL, false));
  }

  @Test
  void cascadesShareACopyAndTooManyGiveWayToTheWholeTable() {
    for (int i = 0; i < DueCopies.MAX_WAITING_KEYS; i++) {
      cascade(A, "" + i);
    }
    assertFalse(due.needRows(A, new SnapshotRequest(Optional.of(A), List.of("more"))));
    for (int done = 0; done < DueCopies.MAX_WAITING_KEYS; done += SnapshotRequest.MAX_KEYS) {
      assertTrue(due.isSuspect(A));
      assertEquals(done + SnapshotRequest.MAX_KEYS, due.done(due.start(due.next().orElseThrow())));
    }
    assertFalse(due.isSuspect(A));
  }

  @Test
  void cascadesAndACopyOfAWholeTableTakeTurns() {
    Due whole = request(A);
    due.start(whole);
    progress.advance(A, whole.next(), List.of(0L), "7");
    Due early = cascade(B, "1");
    assertFalse(due.endTurn());
    nanos += DueCopies.TURN.toNanos();
    assertTrue(due.endTurn());
    assertEquals(Optional.of(early), due.next());

    List<Due> running = due.start(early);
    Due late = cascade(B, "2");
    due.done(running);
    assertEquals(Optional.of(whole), due.next());
    request(new TableName("d", "c"));
    Due last = cascade(A, "3");
    due.done(due.start(whole));
    due.done(due.start(late));
    assertEquals(Optional.of(last), due.next());
  }

  @Test
  void theCopyAfterAMigrationTakesTurnsAndKeepsItsCauseAcrossARestart() {
    var added = new StaleColumns(false, Set.of("c"), Set.of());
    due.need(A, added, false);
    Due migration = request(A);
    Due other = request(B);
    restart(migration, other);
    due.restoreStale();
    assertEquals(List.of(added, StaleColumns.NONE), List.of(due.stale(A), due.stale(B)));
    for (Due expected : List.of(migration, other, migration)) {
      assertEquals(Optional.of(expected), due.next());
      due.start(expected);
      nanos += DueCopies.TURN.toNanos();
      assertTrue(due.endTurn());
    }
  }

  private Due cascade(TableName table, String key) {
    var request = new SnapshotRequest(Optional.of(table), List.of(key));
    assertTrue(due.needRows(table, request));
    var cascade = new Due(table, request, ++offset, RequestReader.CASCADE);
    due.add(cascade);
    return cascade;
  }

  private void restart(Due... stored) {
    progress = new CopyProgress(progress.fields());
    due = new DueCopies(() -> nanos, progress);
    List.of(stored).forEach(due::add);
  }

  private Due request(TableName table) {
    var request = new Due(table, new SnapshotRequest(Optional.of(table), List.of()), ++offset, "");
    due.add(request);
    return request;
  }
}
