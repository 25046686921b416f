package io.byssus.systemtests.counting;

import static io.byssus.systemtests.counting.Action.LOSE_LOG;
import static io.byssus.systemtests.counting.Action.NEW_LOGIN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.systemtests.counting.Change.Kind;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The check of {@link EveryChangeTest} finds planted faults. */
final class TallyTest {
  private static final List<Change> JOURNAL =
      List.of(
          change(1, 7, Kind.INSERT, NEW_LOGIN),
          change(2, 7, Kind.UPDATE, NEW_LOGIN),
          change(3, 7, Kind.DELETE, NEW_LOGIN),
          change(4, 8, Kind.INSERT, LOSE_LOG),
          change(5, 8, Kind.UPDATE, LOSE_LOG));

  @Test
  void keysMayOvertakeEachOther() {
    Tally tally = tally(inbox(4, 1, 2, 5, 3));
    assertEquals(List.of(), tally.problems());
    assertEquals(
        Map.of(NEW_LOGIN, new Counts(3, 3, 0, 0), LOSE_LOG, new Counts(2, 2, 0, 0)),
        tally.counts());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5})
  void theLossOfAnyChangeIsFound(int lost) {
    Tally tally =
        tally(inbox(JOURNAL.stream().mapToInt(Change::number).filter(n -> n != lost).toArray()));
    assertEquals(1, tally.total().lost());
    assertProblem("1 lost in " + JOURNAL.get(lost - 1).action(), tally);
  }

  @Test
  void anOlderStateAfterANewerOneIsFound() {
    assertProblem("1 out of order", tally(inbox(2, 1, 3, 4, 5)));
    assertProblem("1 out of order", tally(inbox(1, 3, 2, 4, 5)));
    assertProblem(
        "1 out of order", Tally.of(JOURNAL, inbox(1, 2, 3, 4, 5, 4), Set.of(), c -> true));
  }

  @Test
  void anInventedChangeIsFound() {
    Inbox inbox = inbox(1, 2, 3, 4, 5);
    inbox.add(new RowState(8, RowState.DELETED));
    assertProblem("1 never committed", tally(inbox));
  }

  @Test
  void aRepetitionIsCountedAndIsAProblemUnlessItIsAllowed() {
    Inbox inbox = inbox(1, 2, 2, 3, 4, 5);
    assertProblem("1 repeated in NEW_LOGIN", tally(inbox));
    Tally allowed = Tally.of(JOURNAL, inbox, Set.of(), change -> true);
    assertEquals(List.of(), allowed.problems());
    assertEquals(new Counts(5, 5, 1, 0), allowed.total());
  }

  @Test
  void aChangeThatTheReceiverMustIgnoreIsLost() {
    Inbox inbox = inbox(1, 2, 3, 5);
    inbox.addIgnored(JOURNAL.get(3).state());
    assertProblem("1 lost in LOSE_LOG", tally(inbox));
  }

  @Test
  void aWarningExcusesOnlyItsPeriodAndOnlyIfTheActionMayMissChanges() {
    MissedPeriod period =
        MissedPeriod.in("missed from 1970-01-01T00:00:00Z to 1970-01-01T00:00:04.5Z").orElseThrow();
    Tally tally = Tally.of(JOURNAL, inbox(1, 3), Set.of(period), change -> false);
    assertEquals(
        Map.of(NEW_LOGIN, new Counts(3, 2, 0, 0), LOSE_LOG, new Counts(2, 0, 0, 1)),
        tally.counts());
    assertEquals(Optional.empty(), MissedPeriod.in("changes may not have been sent"));
  }

  @Test
  void onlyAWebhookMayMissTheDeletionOfARowThatWasInsertedInAGap() {
    List<Change> journal =
        List.of(
            change(1, 7, Kind.INSERT, LOSE_LOG),
            change(2, 8, Kind.UPDATE, LOSE_LOG),
            change(3, 7, Kind.DELETE, LOSE_LOG),
            change(4, 8, Kind.DELETE, LOSE_LOG));
    var gap =
        Set.of(
            MissedPeriod.in("from 1970-01-01T00:00:00Z to 1970-01-01T00:00:02.5Z").orElseThrow());
    assertProblem(
        "1 lost in LOSE_LOG: [row 8", Tally.of(journal, new Inbox(), gap, c -> false, true));
    assertProblem("2 lost", Tally.of(journal, new Inbox(), gap, c -> false, false));
  }

  private static void assertProblem(String start, Tally tally) {
    assertEquals(1, tally.problems().size(), tally::toString);
    assertTrue(tally.problems().get(0).startsWith(start), tally::toString);
  }

  private static Tally tally(Inbox inbox) {
    return Tally.of(JOURNAL, inbox, Set.of(), change -> false);
  }

  private static Inbox inbox(int... numbers) {
    var inbox = new Inbox();
    for (int number : numbers) {
      inbox.add(JOURNAL.get(number - 1).state());
    }
    return inbox;
  }

  private static Change change(int number, int key, Kind kind, Action action) {
    Instant time = Instant.ofEpochSecond(number);
    return new Change(number, key, kind, action, time, time);
  }
}
