package io.byssus.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.clustermap.ClusterImage;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Position;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.proto.internal.v1.HeartbeatResponse;
import io.byssus.proto.internal.v1.ShardView;
import io.byssus.proto.kv.v1.Consistency;
import io.byssus.proto.log.v1.IncarnationStart;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.storage.NodeStorage;
import io.byssus.storage.Shard;
import io.byssus.storage.ShardIdentity;
import io.byssus.storage.StorageConfig;
import io.byssus.wal.HaltReason;
import io.byssus.wal.LogEntry;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicaTest {
  @TempDir Path directory;
  private final AtomicLong nanos = new AtomicLong(1);
  private Instant wallClock = Instant.parse("2026-11-21T10:00:00Z");
  private NodeStorage storage;
  private Replica replica;

  @BeforeEach
  void open() {
    storage = new NodeStorage(StorageConfig.DEFAULT);
    replica = newReplica();
  }

  private Replica newReplica() {
    InstantSource clock = () -> wallClock;
    return new Replica(3, 1, nanos::get, clock.withZone(ZoneOffset.UTC), () -> {});
  }

  @AfterEach
  void close() {
    replica.close();
    storage.close();
  }

  private void openShard() {
    replica.opened(
        Shard.open(directory, new ShardIdentity("cluster", "kafka", "topic", 3), storage));
  }

  /** The process ends in good order and starts again after some time by this machine's clock. */
  private void restartAfter(Duration away) {
    replica.close();
    wallClock = wallClock.plus(away);
    nanos.set(1);
    replica = newReplica();
    openShard();
  }

  private void pass(Duration time) {
    wallClock = wallClock.plus(time);
    nanos.addAndGet(time.toNanos());
  }

  private void applyStart() {
    replica.apply(
        List.of(
            new LogEntry(
                0,
                0,
                1,
                LogRecord.newBuilder()
                    .setFormatVersion(1)
                    .setIncarnationStart(
                        IncarnationStart.newBuilder().setClusterId("cluster").setIncarnation(1))
                    .build()
                    .toByteArray())));
  }

  @Test
  void untilItsShardIsOpenItSaysThatItIsNotHere() {
    assertEquals(ReplicaState.OPENING, replica.state());
    assertEquals(
        ErrorCode.SHARD_NOT_HERE, assertThrows(ByssusException.class, replica::open).code());
  }

  @Test
  void oneWhoseShardDoesNotOpenDoesNotCountAsWhole() {
    assertFalse(replica.report().getBuilding(), "it may open yet");
    replica.halted(HaltReason.STORAGE_FAILED, "the disk is broken");
    assertTrue(replica.report().getBuilding());
  }

  @Test
  void aReplicaWithDataWhoseNextOffsetIsGoneSaysSo() {
    openShard();
    applyStart();
    replica.halted(HaltReason.NEXT_OFFSET_GONE, "the log starts at 50");
    assertTrue(replica.report().getHaltReason().startsWith("NEXT_OFFSET_GONE: "));
  }

  @Test
  void aDamagedReplicaServesNothingAndKeepsItsReason() {
    openShard();
    applyStart();
    replica.halted(HaltReason.STORAGE_FAILED, "no space");
    replica.halted(HaltReason.FILE_DAMAGED, "CURRENT is missing");
    replica.halted(HaltReason.STORAGE_FAILED, "the shard must be reopened");
    assertEquals("FILE_DAMAGED: CURRENT is missing", replica.report().getHaltReason());
    assertTrue(replica.report().getBuilding(), "readers must not use it as a last resort");
    ByssusException refusal =
        assertThrows(ByssusException.class, () -> ReplicaReadiness.checkWhole(replica));
    assertEquals(ErrorCode.REPLICA_HALTED, refusal.code());
    assertTrue(refusal.getMessage().endsWith("CURRENT is missing"), refusal.getMessage());
  }

  @Test
  void damageDoesNotHideThatAReplicaHasOutlivedItsLog() {
    openShard();
    applyStart();
    replica.halted(HaltReason.NEXT_OFFSET_GONE, "the log ends at 0");
    replica.halted(HaltReason.FILE_DAMAGED, "000012.sst is missing");
    assertTrue(replica.report().getHaltReason().startsWith("NEXT_OFFSET_GONE: "));
  }

  @Test
  void aHaltedReplicaGoesOnAnsweringAndTellsThoseWhoWait() {
    openShard();
    applyStart();
    CompletableFuture<Void> waiting = replica.await(Position.pack(1, 5)).done();
    replica.halted(HaltReason.NEWER_FORMAT, "offset 1");
    assertTrue(waiting.isCompletedExceptionally());
    assertTrue(replica.await(Position.pack(1, 0)).done().isDone());
    assertEquals(
        Optional.empty(), replica.open().get(1, ByteString.copyFromUtf8("x"), ByteString.EMPTY));
  }

  @Test
  void aRefusedLogHaltsItUntilTheLogIsTheRightOneAgain() {
    openShard();
    replica.logRefused("another topic");
    assertTrue(replica.report().getHaltReason().startsWith("LOG_NOT_OURS: "));
    replica.logAccepted();
    assertEquals("", replica.report().getHaltReason());
    replica.logEnd(0, nanos.get());
    assertEquals(ReplicaState.CAUGHT_UP, replica.state());
  }

  @Test
  void aReaderIsEndedWhenTheReplicaClosesAndAtOnceWhereItHas() {
    AtomicInteger ended = new AtomicInteger();
    replica.readers().begin(ended::incrementAndGet);
    assertEquals(0, ended.get());
    replica.close();
    assertEquals(1, ended.get());
    replica.readers().begin(ended::incrementAndGet);
    assertEquals(2, ended.get());
  }

  @Test
  void aCopyThatIsBeingBuiltAnswersNobodyUntilItWasAtTheLogsEnd() {
    openShard();
    assertBeingBuilt();
    replica.logEnd(2, nanos.get());
    applyStart();
    assertBeingBuilt();
    assertTrue(replica.report().getBuilding());
    restartAfter(Duration.ofSeconds(5));
    assertBeingBuilt();
    replica.logEnd(1, nanos.get());
    ReplicaReadiness.checkWhole(replica);
    assertFalse(replica.report().getBuilding());
  }

  private void assertBeingBuilt() {
    assertEquals(
        ErrorCode.SHARD_NOT_HERE,
        assertThrows(ByssusException.class, () -> ReplicaReadiness.checkWhole(replica)).code());
  }

  @Test
  void aCopyThatHaltsBeforeItWasWholeNamesThatReason() {
    openShard();
    applyStart();
    replica.halted(HaltReason.NEWER_FORMAT, "offset 1");
    assertEquals(
        ErrorCode.REPLICA_HALTED,
        assertThrows(ByssusException.class, () -> ReplicaReadiness.checkWhole(replica)).code());
  }

  @Test
  void afterARestartItIsAsOldAsItsDataUntilItIsAtTheLogsEndAgain() {
    openShard();
    applyStart();
    replica.logEnd(1, nanos.get());
    pass(Duration.ofMillis(400));
    assertEquals(400, replica.ageMillis());
    restartAfter(Duration.ofMinutes(10));
    pass(Duration.ofSeconds(2));
    ReplicaReadiness.checkWhole(replica);
    assertEquals(602_400, replica.ageMillis());
    assertEquals(602_400, replica.context(0, replica.atEndNanos()).getAgeMs());
    assertEquals(2_000, replica.report().getBehindMs());
    assertEquals(ReplicaState.CATCHING_UP, replica.state());
    replica.logEnd(1, nanos.get());
    assertEquals(0, replica.ageMillis());
    assertEquals(ReplicaState.CAUGHT_UP, replica.state());
  }

  @Test
  void aReopenedReplicaServesOnlyEventualReadsUntilItHasCaughtUpOnce() {
    ShardView session = ShardView.newBuilder().setConsistency(Consistency.SESSION).build();
    openShard();
    replica.logEnd(0, nanos.get());
    restartAfter(Duration.ofSeconds(1));
    ReadViews.checkReadable(
        replica, ShardView.newBuilder().setConsistency(Consistency.EVENTUAL).build());
    assertEquals(ErrorCode.SHARD_NOT_HERE, refusal(session));
    replica.logEnd(1, nanos.get());
    assertEquals(ErrorCode.SHARD_NOT_HERE, refusal(session));
    applyStart();
    ReadViews.checkReadable(replica, session);
    // A later outage of the log does not end the reads.
    pass(Duration.ofHours(1));
    ReadViews.checkReadable(replica, session);

    restartAfter(Duration.ofSeconds(1));
    replica.halted(HaltReason.STORAGE_FAILED, "no space");
    assertEquals(
        ErrorCode.REPLICA_HALTED, refusal(session.toBuilder().setAllowHalted(true).build()));
  }

  private ErrorCode refusal(ShardView view) {
    return assertThrows(ByssusException.class, () -> ReadViews.checkReadable(replica, view)).code();
  }

  @Test
  void anAnswerIsAsOldAsTheReplicaWasWhenTheReadingBegan() {
    openShard();
    replica.logEnd(0, nanos.get());
    pass(Duration.ofSeconds(5));
    var results = new ResultTimes(ClusterImage::empty, false, () -> 20_000);
    var times = HeartbeatResponse.newBuilder().putResultsAsOfMs(7, 12_000);
    results.accept(times.build(), nanos.get() - Duration.ofSeconds(6).toNanos());
    results.accept(
        times.putResultsAsOfMs(7, 19_000).putResultsAsOfMs(8, 19_000).build(), nanos.get());
    ReadableReplica.Held held = new ReadableReplica(replica, OptionalLong.empty(), results).held();
    // The replica catches up while it is being read.
    applyStart();
    replica.logEnd(1, nanos.get());
    assertEquals(0, replica.ageMillis());
    assertEquals(5_000, held.context(7, Stream::empty).getAgeMs());
    // It may have lacked the writes that the second report covers.
    assertEquals(8_000, held.context(7, Stream::empty).getResultAgeMs());
    assertFalse(held.context(8, Stream::empty).hasResultAgeMs());
    var caughtUp = new ReadableReplica(replica, OptionalLong.empty(), results).held();
    assertEquals(1_000, caughtUp.context(7, Stream::empty).getResultAgeMs());
    assertFalse(caughtUp.context(9, Stream::empty).hasResultAgeMs());
  }

  @Test
  void whereThisMachinesClockWasSetBackItCountsAsOldAsCanBe() {
    openShard();
    applyStart();
    replica.logEnd(1, nanos.get());
    restartAfter(Duration.ofHours(-1));
    assertTrue(replica.ageMillis() > Duration.ofDays(365).toMillis());
  }
}
