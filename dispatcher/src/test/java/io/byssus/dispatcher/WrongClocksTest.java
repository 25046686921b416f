package io.byssus.dispatcher;

import static io.byssus.dispatcher.TestCluster.await;
import static io.byssus.dispatcher.TestCluster.putRequest;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.model.ErrorCode;
import io.byssus.proto.internal.v1.OutcomeKind;
import io.byssus.proto.kv.v1.KvServiceGrpc;
import io.byssus.proto.kv.v1.ResolveRequest;
import io.byssus.proto.kv.v1.WriteResponse;
import io.byssus.proto.log.v1.Lifetime;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.proto.log.v1.Tick;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Writes through a real dispatcher while its machine's clock, the log's or a shard's is wrong. */
@Tag("integration")
class WrongClocksTest {
  private static final long MINUTE = Duration.ofMinutes(1).toMillis();
  private static final long DAY = Duration.ofDays(1).toMillis();

  private TestCluster cluster;

  @BeforeEach
  void start() throws Exception {
    cluster = new TestCluster(1);
  }

  @AfterEach
  void stop() throws Exception {
    cluster.close();
  }

  private LogRecord last(int shard) throws Exception {
    List<LogRecord> log = cluster.log(shard);
    return log.get(log.size() - 1);
  }

  private WriteResponse putWithin(Duration limit) {
    return await()
        .atMost(limit)
        .ignoreExceptionsMatching(
            TestCluster.errors(
                ErrorCode.LOG_UNAVAILABLE, ErrorCode.WRITE_EXPIRED, ErrorCode.INDETERMINATE))
        .until(() -> cluster.put("de", "berlin", "1"), written -> written.getPosition() != 0);
  }

  @Test
  void aMachineThatIsSlowOrFastStampsDatesAndAnswersByTheLogsTime() throws Exception {
    for (long ahead : new long[] {-10 * MINUTE, DAY, -DAY}) {
      cluster.clockAheadMillis.set(ahead);
      int shard = putWithin(Duration.ofSeconds(5)).getShard();
      long now = System.currentTimeMillis();
      assertEquals(now, last(shard).getWriterTimeMs(), MINUTE);
      assertEquals(now + 5 * MINUTE, last(shard).getStamp().getAcceptUntilMs(), MINUTE);
      long resolved =
          cluster
              .kv()
              .resolve(ResolveRequest.newBuilder().setNamespace(TestCluster.NAMESPACE).build())
              .getDispatcherTimeMs();
      assertEquals(now, resolved, MINUTE);
    }
  }

  @Test
  void whereTheShardsMayBePastAcceptUntilAReplicaIsAskedBeforeTheWriteIsAcknowledged()
      throws Exception {
    cluster.wal.hold();
    PendingWrite applied = PendingWrite.of(cluster, putRequest("de", "a", "1"));
    await().until(() -> cluster.logged() == 1);
    long tomorrow = System.currentTimeMillis() + DAY;
    cluster.server(1).reports().holdTimes(tomorrow, tomorrow);
    await().until(() -> told() >= tomorrow);
    cluster.wal.release();
    assertTrue(applied.value().getPosition() != 0);

    cluster.wal.hold();
    PendingWrite unknown = PendingWrite.of(cluster, putRequest("de", "b", "1"));
    await().until(() -> cluster.logged() == 2);
    cluster.server(1).reports().holdTimes(tomorrow + DAY, tomorrow + DAY);
    cluster.server(1).answerOutcomesWith(OutcomeKind.OUTCOME_KIND_UNSPECIFIED);
    await().until(() -> told() >= tomorrow + DAY);
    cluster.wal.release();
    assertEquals(ErrorCode.INDETERMINATE, unknown.error().code());
  }

  @Test
  void whereNoServerIsHeardTheLogSaysWhetherAWriteCameInTime() throws Exception {
    cluster.server(1).hang(true);
    await().until(() -> !cluster.wal.clock().knowsAllShards());
    assertTrue(cluster.put("de", "a", "1").getPosition() != 0);
    assertTrue(cluster.wal.clock().knowsAllShards(), "the log was asked");

    await().until(() -> !cluster.wal.clock().knowsAllShards());
    // All clocks step forward, somebody else writes, and they step back.
    cluster.logAheadMillis.set(DAY);
    cluster.wal.appendRaw(
        0, LogRecord.newBuilder().setTick(Tick.getDefaultInstance()).build().toByteArray());
    cluster.logAheadMillis.set(0);
    // Not retried: a second write would be stamped with the new time, and succeed.
    var kv = KvServiceGrpc.newBlockingStub(cluster.channel());
    assertEquals(
        ErrorCode.INDETERMINATE,
        TestCluster.failure(() -> kv.put(putRequest("de", "b", "1"))).code());
  }

  private long told() {
    return cluster
        .kv()
        .resolve(ResolveRequest.newBuilder().setNamespace(TestCluster.NAMESPACE).build())
        .getDispatcherTimeMs();
  }

  @Test
  void writesGoOnUnderStampsThatTheShardsTakeAfterTheyWereADayAhead() throws Exception {
    long tomorrow = System.currentTimeMillis() + DAY;
    cluster.server(1).reports().holdTimes(tomorrow, 0);
    await().until(() -> told() >= tomorrow);
    LogRecord record = last(cluster.put("de", "a", "1").getShard());
    assertTrue(record.getStamp().getAcceptUntilMs() >= tomorrow + 5 * MINUTE);
    assertEquals(System.currentTimeMillis(), record.getWriterTimeMs(), MINUTE);
  }

  @Test
  void aRecordThatLivesUntilAMomentLivesAsLongWhereTheShardClockIsPastIt() throws Exception {
    long now = System.currentTimeMillis();
    Lifetime anHour = Lifetime.newBuilder().setExpiresMs(now + 60 * MINUTE).build();
    assertEquals(anHour, putWith(anHour), "as it is, where all clocks are right");
    cluster.server(1).reports().holdTimes(now + DAY, 0);
    await().until(() -> told() >= now + DAY);
    assertEquals(60 * MINUTE, putWith(anHour).getTtlMs(), MINUTE);
    Lifetime over = Lifetime.newBuilder().setExpiresMs(now - MINUTE).build();
    assertEquals(over, putWith(over), "it is over by every clock");
  }

  private Lifetime putWith(Lifetime lifetime) throws Exception {
    int shard =
        cluster
            .kv()
            .put(putRequest("de", "a", "1").toBuilder().setLifetime(lifetime).build())
            .getShard();
    return last(shard).getWrite().getOperations(0).getLifetime();
  }
}
