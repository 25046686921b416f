package io.byssus.mergequeue.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.proto.mergequeue.v1.Action;
import io.byssus.proto.mergequeue.v1.Step;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class LeaseTableTest {
  private static final Action CHECK = action("a", 1);
  private static final Action PUSH = action("b", 0);

  private final LeaseTable table = new LeaseTable();
  private long now = 1_000;

  private static Action action(String name, int attempt) {
    return Action.newBuilder().addLine(Step.newBuilder().setName(name)).setAttempt(attempt).build();
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      now += TimeUnit.SECONDS.toNanos(1);
      assertEquals(List.of(), table.expire(now));
    }
  }

  private void begin() {
    table.follow(List.of(), 0, now);
    table.follow(List.of(PUSH, CHECK), 0, now);
  }

  @Test
  void aCandidateThatBecomesTheTipIsCheckedAsTheTip() {
    Action candidate = CHECK.toBuilder().addLine(0, Step.newBuilder().setName("old tip")).build();
    table.follow(List.of(), 0, now);
    table.follow(List.of(candidate), 0, now);
    assertEquals(Optional.of(candidate), table.lease("w1", true, now));
    table.follow(List.of(CHECK), 0, now);
    assertFalse(table.renew("w1", candidate, now));
    assertEquals(Optional.of(CHECK), table.lease("w2", true, now));
  }

  @Test
  void eachActionIsGivenToOneWorker() {
    begin();
    assertEquals(Optional.of(CHECK), table.lease("w1", true, now));
    assertEquals(Optional.empty(), table.lease("w2", true, now));
    assertEquals(Optional.of(PUSH), table.lease("w2", false, now));
    assertFalse(table.renew("w2", CHECK, now));
  }

  @Test
  void aCheckWhoseWorkerIsSilentIsLostAndAPushIsGivenToAnother() {
    begin();
    table.lease("w1", true, now);
    table.lease("w1", false, now);
    assertTrue(table.renew("w1", CHECK, now));
    assertTrue(table.renew("w1", PUSH, now));
    pass(7);
    now += TimeUnit.SECONDS.toNanos(1);
    assertEquals(List.of(CHECK), table.expire(now));
    assertEquals(Optional.empty(), table.lease("w2", true, now));
    assertEquals(Optional.of(PUSH), table.lease("w2", false, now));
  }

  /** Somebody else has pushed a part of it. */
  @Test
  void aPushFromAnotherCommitOnIsAnotherPush() {
    Action longer = PUSH.toBuilder().addLine(0, Step.newBuilder().setCommit("1")).build();
    Action shorter = PUSH.toBuilder().addLine(0, Step.newBuilder().setCommit("2")).build();
    table.follow(List.of(longer), 0, now);
    table.follow(List.of(shorter), 0, now);
    assertEquals(Optional.of(shorter), table.lease("w1", false, now));
  }

  /** Its answer was lost: nobody ever began. */
  @Test
  void aLeaseThatWasNeverRenewedIsNoLostWorker() {
    begin();
    table.lease("w1", true, now);
    pass(8);
    assertEquals(Optional.of(CHECK), table.lease("w2", true, now));
  }

  @Test
  void afterAFailOverWorkersTakeTheirLeasesAlong() {
    table.follow(List.of(CHECK), 0, now);
    assertEquals(Optional.empty(), table.lease("w2", true, now));
    assertTrue(table.renew("w1", CHECK, now));
    pass(5);
    assertTrue(table.renew("w1", CHECK, now));
    pass(5);
    assertEquals(Optional.empty(), table.lease("w2", true, now));
  }

  @Test
  void aPauseOfTheTableEndsNoLease() {
    begin();
    table.lease("w1", true, now);
    assertTrue(table.renew("w1", CHECK, now));
    now += TimeUnit.MINUTES.toNanos(1);
    assertEquals(List.of(), table.expire(now));
    assertTrue(table.renew("w1", CHECK, now));
  }

  @Test
  void whatIsWantedNoMoreIsStopped() {
    begin();
    table.lease("w1", true, now);
    table.follow(List.of(PUSH), 0, now);
    assertFalse(table.renew("w1", CHECK, now));
  }
}
