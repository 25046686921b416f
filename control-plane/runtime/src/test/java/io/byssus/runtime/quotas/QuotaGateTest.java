package io.byssus.runtime.quotas;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.sun.management.ThreadMXBean;
import io.byssus.clustermap.ClusterImage;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.GrpcErrors;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.admin.v1.Quota;
import io.byssus.proto.internal.v1.ClusterMap;
import io.byssus.proto.internal.v1.HeartbeatRequest;
import io.byssus.proto.internal.v1.HeartbeatResponse;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.QuotaShare;
import io.byssus.proto.log.v1.NamespaceRules;
import io.byssus.runtime.access.CallerName;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class QuotaGateTest {
  private static final int ID = 7;
  private static final String APP = "app";
  private static final long LISTENS = TimeUnit.SECONDS.toNanos(5);

  private final AtomicLong nanos = new AtomicLong();
  private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1);
  private Quota quota = Quota.newBuilder().setUnitsPerSecond(200).build();
  private final QuotaGate gate =
      new QuotaGate(
          this::map, NodeRole.DISPATCHER, timer, nanos::get, new SplittableRandom(1), 100);

  @AfterEach
  void stop() {
    timer.shutdownNow();
  }

  /** Two dispatchers, so that each has 100 of 200 units a second until it gets another share. */
  private ClusterImage map() {
    return ClusterImage.of(
        ClusterMap.newBuilder()
            .addNodes(dispatcher("a"))
            .addNodes(dispatcher("b"))
            .addNamespaces(entry())
            .build());
  }

  private static Node dispatcher(String id) {
    return Node.newBuilder().setNodeId(id).setRole(NodeRole.DISPATCHER).setUp(true).build();
  }

  private NamespaceEntry entry() {
    return NamespaceEntry.newBuilder()
        .setRules(NamespaceRules.newBuilder().setNamespaceId(ID).setName("places"))
        .setQuota(quota)
        .build();
  }

  private boolean enters(long units) {
    return gate.enter(entry(), APP, units, LISTENS).isDone();
  }

  @Test
  void whatIsSavedGoesAtOnceAndTheRestWaitsInLine() throws Exception {
    assertTrue(enters(200), "two seconds of the share are saved");
    CompletableFuture<Void> first = gate.enter(entry(), APP, 50, LISTENS);
    CompletableFuture<Void> second = gate.enter(entry(), APP, 1, LISTENS);
    assertFalse(first.isDone() || second.isDone());
    nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(20));
    first.get(5, TimeUnit.SECONDS);
    assertFalse(second.isDone(), "what was let in is paid back first");
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
    second.get(5, TimeUnit.SECONDS);
  }

  @Test
  void whoWouldWaitForLongIsToldWhenToComeAgain() {
    enters(200);
    enters(500);
    ByssusException refusal =
        (ByssusException)
            assertThrows(
                    CompletionException.class, () -> gate.enter(entry(), APP, 1, LISTENS).join())
                .getCause();
    assertEquals(ErrorCode.OVERLOADED, refusal.code());
    long after = Long.parseLong(refusal.metadata().get(GrpcErrors.RETRY_AFTER_MS));
    assertTrue(after >= 2_500 && after <= 7_500, "about five seconds: " + after);
    assertFalse(gate.goOn(entry(), APP, 1).isDone(), "what has begun waits, and is not refused");
  }

  @Test
  void aShareThatWasToldHoldsForTwoHeartbeats() throws Exception {
    enters(200);
    HeartbeatRequest.Builder heartbeat = HeartbeatRequest.newBuilder();
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
    gate.report(heartbeat);
    assertEquals(200, heartbeat.getQuotaDemands(0).getAskedPerSecond());
    gate.answered(
        HeartbeatResponse.newBuilder()
            .setLeaseMs(6_000)
            .addQuotaShares(QuotaShare.newBuilder().setNamespaceId(ID).setUnitsPerSecond(190))
            .build());
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(2));
    assertSaved(380);
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(3));
    gate.report(HeartbeatRequest.newBuilder());
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(60));
    assertSaved(200);
  }

  /** That so many units go at once, and the next one waits until a moment later. */
  private void assertSaved(long units) throws Exception {
    assertTrue(enters(units));
    CompletableFuture<Void> next = gate.enter(entry(), APP, 1, LISTENS);
    assertFalse(next.isDone());
    nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(20));
    next.get(5, TimeUnit.SECONDS);
  }

  @Test
  void whereCallsAreOnlyCountedNobodyWaits() {
    quota = quota.toBuilder().setCountOnly(true).build();
    assertTrue(enters(1_000) && enters(1_000));
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
    HeartbeatRequest.Builder heartbeat = HeartbeatRequest.newBuilder();
    gate.report(heartbeat);
    assertEquals(2_000, heartbeat.getQuotaDemands(0).getAskedPerSecond());
  }

  @Test
  void whatWasOnlyCountedIsNotOwedOnceTheQuotaHolds() {
    quota = quota.toBuilder().setCountOnly(true).build();
    assertTrue(enters(1_000_000));
    gate.payMore(entry(), APP, 1_000_000);
    quota = quota.toBuilder().setCountOnly(false).build();
    assertTrue(gate.enter(entry(), APP, 1, LISTENS).isDone());
    gate.enter(entry(), APP, 1, LISTENS).join();
  }

  @Test
  void whoListensForAShortTimeDoesNotWaitInVain() {
    enters(200);
    gate.goOn(entry(), APP, 50);
    assertTrue(
        gate.enter(entry(), APP, 1, LISTENS / 10).isCompletedExceptionally(), "0.5 of 0.5 s");
    assertFalse(gate.enter(entry(), APP, 1, LISTENS).isDone());
  }

  @Test
  void whoseCallerHasGoneIsNotLetIn() throws Exception {
    enters(200);
    CompletableFuture<Void> call = gate.enter(entry(), APP, 1, LISTENS);
    assertFalse(call.isDone());
    gate.payMore(entry(), APP, 1_000);
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(3));
    assertEquals(
        ErrorCode.OVERLOADED,
        ((ByssusException)
                assertThrows(ExecutionException.class, () -> call.get(5, TimeUnit.SECONDS))
                    .getCause())
            .code());
  }

  @Test
  void whoWaitsByAnOldLimitGoesOnByTheNewOne() throws Exception {
    enters(200);
    gate.payMore(entry(), APP, 100_000);
    CompletableFuture<Void> waits = gate.goOn(entry(), APP, 1);
    gate.answered(
        HeartbeatResponse.newBuilder()
            .setLeaseMs(6_000)
            .addQuotaShares(QuotaShare.newBuilder().setNamespaceId(ID).setUnitsPerSecond(200_000))
            .build());
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
    waits.get(5, TimeUnit.SECONDS);
  }

  @Test
  void nobodyWaitsForAQuotaThatWasLifted() throws Exception {
    enters(200);
    gate.payMore(entry(), APP, 100_000);
    CompletableFuture<Void> waits = gate.goOn(entry(), APP, 1);
    quota = Quota.getDefaultInstance();
    gate.report(HeartbeatRequest.newBuilder());
    waits.get(5, TimeUnit.SECONDS);
  }

  @Test
  void whoIsSilentForAMomentStillOwesWhatItTook() {
    enters(200);
    gate.payMore(entry(), APP, 1_000);
    gate.report(HeartbeatRequest.newBuilder());
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
    gate.report(HeartbeatRequest.newBuilder());
    assertTrue(gate.enter(entry(), APP, 1, LISTENS).isCompletedExceptionally());
  }

  @Test
  void withoutAQuotaNothingIsCounted() {
    quota = Quota.getDefaultInstance();
    assertSame(QuotaGate.OPEN, gate.enter(entry(), APP, 1_000_000, LISTENS));
    HeartbeatRequest.Builder heartbeat = HeartbeatRequest.newBuilder();
    gate.report(heartbeat);
    assertEquals(0, heartbeat.getQuotaDemandsCount());
  }

  @Test
  void aLargeRequestDelaysOnlyItsOwnCaller() {
    assertTrue(enters(100_000));
    assertTrue(gate.enter(entry(), APP, 1, LISTENS).isCompletedExceptionally());
    assertSame(QuotaGate.OPEN, gate.enter(entry(), "other", 1, LISTENS));
  }

  @Test
  void newNamesShareOneAccountWhenTheTableIsFull() {
    for (int i = 0; i < 20_000; i++) {
      gate.payMore(entry(), "name-" + i, 1);
      nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(10));
    }
    var heartbeat = HeartbeatRequest.newBuilder();
    gate.report(heartbeat);

    assertEquals(CallerAccounts.MAX_ACCOUNTS, heartbeat.getQuotaDemands(0).getCallersCount(), 1);
    assertEquals(100, heartbeat.getQuotaDemands(0).getAskedPerSecond());
  }

  @Test
  void aRequestWithoutAQuotaAllocatesNothing() {
    quota = Quota.getDefaultInstance();
    NamespaceEntry free = entry();
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long allocated = 0;
    for (int round = 0; round < 2; round++) {
      long before = threads.getCurrentThreadAllocatedBytes();
      for (int i = 0; i < 100_000; i++) {
        String caller = CallerName.current();
        gate.requests().write(ID, caller, ByteString.EMPTY, 100);
        assertSame(QuotaGate.OPEN, gate.enter(free, caller, 1, LISTENS));
      }
      allocated = threads.getCurrentThreadAllocatedBytes() - before;
    }
    assertTrue(allocated < 100_000, allocated + " bytes for 100,000 requests");
  }

  @Test
  void unitsAreRoundedUp() {
    assertEquals(1, QuotaGate.readUnits(0));
    assertEquals(1, QuotaGate.readUnits(4_096));
    assertEquals(2, QuotaGate.readUnits(4_097));
    assertEquals(2, QuotaGate.writeUnits(1_025));
  }

  @Test
  void failuresAndThrottledRequestsAreCountedUnlessCountingIsOff() {
    enters(200);
    enters(500);
    gate.requests().read(ID, APP, ByteString.EMPTY, 10, 1, false);
    var unused =
        gate.requests()
            .read(
                ID,
                APP,
                ByteString.EMPTY,
                () -> CompletableFuture.<Quota>failedFuture(new IllegalStateException()));
    gate.requests().writeFailed(ID);
    gate.requests().enable(false);
    gate.requests().writeFailed(ID);

    var heartbeat = HeartbeatRequest.newBuilder();
    gate.report(heartbeat);

    var counts = heartbeat.getNamespaceCounts(0);
    assertEquals(
        List.of(2L, 1L, 1L, 1L),
        List.of(
            counts.getReads().getRequests(),
            counts.getReads().getFailed(),
            counts.getWrites().getFailed(),
            counts.getThrottled()));
  }
}
