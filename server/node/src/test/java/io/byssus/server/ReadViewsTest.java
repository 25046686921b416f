package io.byssus.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.clustermap.ClusterImage;
import io.byssus.fakes.PlantedFault;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Position;
import io.byssus.proto.internal.v1.ShardKeyResults;
import io.byssus.proto.internal.v1.ShardKeys;
import io.byssus.proto.internal.v1.ShardView;
import io.byssus.proto.kv.v1.Consistency;
import io.byssus.proto.kv.v1.Key;
import io.byssus.proto.kv.v1.KeyResult;
import io.byssus.proto.log.v1.NamespaceRules;
import io.byssus.runtime.FaultPoint;
import io.byssus.storage.NameMarks;
import io.byssus.storage.NodeStorage;
import io.byssus.storage.Shard;
import io.byssus.storage.ShardIdentity;
import io.byssus.storage.StorageConfig;
import io.byssus.wal.HaltReason;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class ReadViewsTest {
  private static final ShardView LINEARIZABLE =
      ShardView.newBuilder().setConsistency(Consistency.LINEARIZABLE).build();
  private static final ShardView WITHIN_A_SECOND =
      ShardView.newBuilder().setConsistency(Consistency.BOUNDED).setMaxStalenessMs(1_000).build();

  @TempDir Path directory;
  private final AtomicLong nanos = new AtomicLong(1);

  /** At which look at the clock, counted from now, it leaps; 0 for never. */
  private final AtomicInteger passAtCall = new AtomicInteger();

  private AppliedReplica applied;
  private Barriers barriers;
  private ReadWaits waits;

  @BeforeEach
  void open() {
    applied = new AppliedReplica(directory, this::nanoTime);
    waits = new ReadWaits(1);
    barriers = new Barriers(new MarkAppender(() -> applied.wal, new SimpleMeterRegistry()));
  }

  @AfterEach
  void close() {
    waits.close();
    barriers.close();
    applied.close();
  }

  private ReadViews views() {
    return new ReadViews(waits, barriers, new ResultTimes(ClusterImage::empty, false, () -> 0));
  }

  private long nanoTime() {
    if (passAtCall.getAndUpdate(calls -> Math.max(0, calls - 1)) == 1) {
      pass(1_001);
    }
    return nanos.get();
  }

  private void pass(long millis) {
    nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(millis));
  }

  /** Waits until a barrier stands in the log at an offset, and applies it. */
  private void applyBarrier(long offset) {
    Awaitility.await().until(() -> !applied.wal.read(0, offset).isEmpty());
    applied.apply();
  }

  @Test
  void aHaltedReplicaServesOnlyReadsThatAllowIt() {
    ReadViews views = views();
    ShardView plain = ShardView.getDefaultInstance();
    ShardView allowing = plain.toBuilder().setAllowHalted(true).build();
    applied.replica.halted(HaltReason.STORAGE_FAILED, "no space");
    for (ShardView view : List.of(plain, WITHIN_A_SECOND, LINEARIZABLE)) {
      assertHalted(() -> views.atOnce(applied.replica, view));
      assertHalted(() -> views.await(applied.replica, view));
      assertHalted(() -> views.read(applied.replica, view, readable -> true));
    }
    assertTrue(views.atOnce(applied.replica, allowing).isPresent());
    assertTrue(views.read(applied.replica, allowing, readable -> true).join());
    assertTrue(views.readApplied(applied.replica, plain, shard -> true).join());
  }

  @Test
  void aReplicaWhoseLogIsRefusedServesAgainOnceTheLogIsAccepted() {
    ReadViews views = views();
    applied.replica.logRefused("another topic");
    assertHalted(() -> views.atOnce(applied.replica, ShardView.getDefaultInstance()));
    applied.replica.logAccepted();
    assertTrue(views.atOnce(applied.replica, ShardView.getDefaultInstance()).isPresent());
  }

  @Test
  void aReaderThatHasMissedTheLossOfTheNameIsRefused() {
    ShardView outdated =
        LINEARIZABLE.toBuilder()
            .setResolvedId(AppliedReplica.NAMESPACE)
            .setResolvedVersion(1)
            .build();
    applied.applyRules(NamespaceRules.newBuilder().setVersion(2));
    awaitBarrier(outdated).join();
    applied.applyRules(NamespaceRules.newBuilder().setVersion(3).setRetiredVersion(3));
    var failure = assertThrows(CompletionException.class, awaitBarrier(outdated)::join);
    assertEquals(
        ErrorCode.CONTROL_PLANE_UNAVAILABLE, ((ByssusException) failure.getCause()).code());
    awaitBarrier(outdated.toBuilder().setResolvedVersion(3).build()).join();
  }

  private CompletableFuture<ReadableReplica> awaitBarrier(ShardView view) {
    long end = applied.replica.nextOffset();
    CompletableFuture<ReadableReplica> read = views().await(applied.replica, view);
    applyBarrier(end);
    return read;
  }

  @Test
  void aWriteIsStoredAsFollowingTheStartOfALoad() {
    applied.put("p", "before", 1);
    applied.applyRules(NamespaceRules.newBuilder().setVersion(2).setWatchedVersion(2));
    assertEquals(0, applied.replica.open().marks(AppliedReplica.NAMESPACE).writtenVersion());
    // The writer still has the earlier rules.
    applied.delete("p", "before");
    applied.applyRules(NamespaceRules.newBuilder().setVersion(3).setWatchedVersion(3));
    applied.replica.close();
    try (var storage = new NodeStorage(StorageConfig.DEFAULT);
        Shard reopened =
            Shard.open(directory, new ShardIdentity("cluster", "kafka", "topic", 0), storage)) {
      assertEquals(new NameMarks(3, 0, 2), reopened.marks(AppliedReplica.NAMESPACE));
    }
  }

  private static void assertHalted(Executable read) {
    assertEquals(ErrorCode.REPLICA_HALTED, assertThrows(ByssusException.class, read).code());
  }

  @Test
  void aLinearizableReadWaitsForABarrierUnlessThatFaultIsPlanted() {
    long end = applied.replica.nextOffset();
    try (var unused = PlantedFault.inThisThread(FaultPoint.SKIP_BARRIERS)) {
      assertTrue(views().await(applied.replica, LINEARIZABLE).isDone());
    }
    assertTrue(applied.wal.read(0, end).isEmpty());

    CompletableFuture<ReadableReplica> read = views().await(applied.replica, LINEARIZABLE);
    assertFalse(read.isDone());
    applyBarrier(end);
    assertEquals(1, read.join().provenNanos().orElseThrow());
  }

  @Test
  void whatMemoryDoesNotTellIsReadByAThreadThatMayWait() {
    Thread here = Thread.currentThread();
    assertTrue(
        views()
            .readFromMemory(
                applied.replica,
                ShardView.getDefaultInstance(),
                Runnable::run,
                readable -> Optional.of(Thread.currentThread() == here),
                readable -> false)
            .join(),
        "memory tells it here");
    assertFalse(onReaderThread());
    assertTrue(
        views()
            .readFromMemory(
                applied.replica,
                ShardView.getDefaultInstance(),
                Runnable::run,
                readable -> Optional.empty(),
                readable -> onReaderThread())
            .join());
  }

  @Test
  void whoHasWaitedReadsMemoryWhereHeWantsTo() {
    long end = applied.replica.nextOffset();
    Queue<Runnable> later = new ConcurrentLinkedQueue<>();
    CompletableFuture<String> read =
        views()
            .readFromMemory(
                applied.replica,
                LINEARIZABLE,
                later::add,
                readable -> Optional.of("memory"),
                readable -> "disk");
    applyBarrier(end);
    assertFalse(read.isDone());
    later.remove().run();
    assertEquals("memory", read.join());
  }

  @Test
  void oneBarrierDoesForWhatIsThenReadFromTheDisk() {
    long end = applied.replica.nextOffset();
    CompletableFuture<Boolean> read =
        views()
            .readFromMemory(
                applied.replica,
                LINEARIZABLE,
                Runnable::run,
                readable -> Optional.empty(),
                readable -> onReaderThread());
    applyBarrier(end);
    assertTrue(read.join());
    assertTrue(applied.wal.read(0, end + 1).isEmpty());
  }

  @Test
  void aProofThatBecameTooOldWhileItWasWaitedForIsFollowedByAnother() {
    long end = applied.replica.nextOffset();
    CompletableFuture<ReadableReplica> read = views().await(applied.replica, WITHIN_A_SECOND);
    Awaitility.await().until(() -> !applied.wal.read(0, end).isEmpty());
    pass(1_001);
    applied.apply();
    applyBarrier(end + 1);
    assertEquals(nanos.get(), read.join().provenNanos().orElseThrow());
  }

  @Test
  void anAnswerThatTookLongerThanItsBoundIsReadAgain() {
    long end = applied.replica.nextOffset();
    AtomicInteger readings = new AtomicInteger();
    CompletableFuture<Integer> read =
        views()
            .read(
                applied.replica,
                WITHIN_A_SECOND,
                readable -> {
                  if (readings.incrementAndGet() == 1) {
                    pass(1_001);
                  }
                  return readings.get();
                });
    applyBarrier(end);
    applyBarrier(end + 1);
    assertEquals(2, read.join());
  }

  @Test
  void aReadingThatAlwaysOutlastsItsBoundIsGivenUp() {
    long end = applied.replica.nextOffset();
    AtomicInteger readings = new AtomicInteger();
    CompletableFuture<Integer> read =
        views()
            .read(
                applied.replica,
                WITHIN_A_SECOND,
                readable -> {
                  pass(1_001);
                  return readings.incrementAndGet();
                });
    for (int number = 0; number < ReadViews.MOST_READINGS; number++) {
      applyBarrier(end + number);
    }
    CompletionException failure =
        assertThrows(CompletionException.class, () -> read.orTimeout(30, TimeUnit.SECONDS).join());
    ByssusException error = assertInstanceOf(ByssusException.class, failure.getCause());
    assertEquals(ErrorCode.REPLICA_BEHIND, error.code());
    assertEquals(ReadViews.MOST_READINGS, readings.get());
  }

  @Test
  void aSessionIsLostThatWaitsWhileTheLogsIncarnationRises() {
    ShardView session = ShardView.newBuilder().setAtLeast(Position.pack(1, 50)).build();
    CompletableFuture<ReadableReplica> read = views().await(applied.replica, session);
    assertFalse(read.isDone());
    applied.startIncarnation(2);
    applied.apply();
    CompletionException failure = assertThrows(CompletionException.class, read::join);
    ByssusException error = assertInstanceOf(ByssusException.class, failure.getCause());
    assertEquals(ErrorCode.SESSION_LOST, error.code());
  }

  @Test
  void aPassThatIsReadAgainTakesNoRoomInAnAnswer() {
    applied.put("k", "", 100);
    applied.apply();
    long end = applied.replica.nextOffset();
    Key key = Key.newBuilder().setPartitionKey(ByteString.copyFromUtf8("k")).build();
    ShardKeys keys = ShardKeys.newBuilder().setView(WITHIN_A_SECOND).addKeys(key).build();
    CompletableFuture<List<ShardKeyResults>> read =
        new MultiRead<KeyResult, ShardKeyResults>(shard -> applied.replica, views(), 150)
            .run(List.of(new KeysOfShard(AppliedReplica.NAMESPACE, keys)));
    Awaitility.await().until(() -> !applied.wal.read(0, end).isEmpty());
    // The clock is read when the barrier has come, and when the first pass is over.
    passAtCall.set(2);
    applied.apply();
    applyBarrier(end + 1);
    KeyResult result = read.join().get(0).getResults(0);
    assertEquals(100, result.getRecord().getValue().size(), result::toString);
  }

  private static boolean onReaderThread() {
    return Thread.currentThread().getName().startsWith("reader");
  }
}
