package io.byssus.storage;

import static io.byssus.storage.LogBuilder.NAMESPACE;
import static io.byssus.storage.LogBuilder.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Limits;
import io.byssus.proto.kv.v1.ReadChangesRequest;
import io.byssus.proto.kv.v1.ReadChangesResponse;
import io.byssus.proto.kv.v1.RecordChange;
import io.byssus.proto.kv.v1.RecordChangeKind;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.proto.log.v1.NamespaceRules;
import io.byssus.proto.log.v1.Operation;
import io.byssus.proto.log.v1.Tick;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The cases of retained changes that {@link ChangeModelTest} does not reach. */
class ChangesTest {
  private static final long RETENTION_MILLIS = 60_000;

  @TempDir Path directory;

  private static NamespaceRules.Builder retaining() {
    return TestShard.rules().setChangeRetentionMs(RETENTION_MILLIS);
  }

  private static List<RecordChange> changes(TestShard test, long after) {
    ReadChangesRequest.Builder request =
        ReadChangesRequest.newBuilder()
            .setNamespaceId(NAMESPACE)
            .setAfter(after)
            .setMaxBytes(Limits.MAX_CHUNK_BYTES);
    List<RecordChange> changes = new ArrayList<>();
    ReadChangesResponse page;
    do {
      page = test.shard().changes().changes(request.build());
      assertTrue(page.getSerializedSize() < Limits.MAX_ANSWER_BYTES);
      changes.addAll(page.getChangesList());
      request.setAfter(page.getPosition()).setSkip(page.getSkip());
    } while (!page.getCaughtUp());
    return changes;
  }

  private static Operation[] puts(int count, String sortKeyPrefix) {
    return IntStream.range(0, count)
        .mapToObj(i -> put(sortKeyPrefix + i, ""))
        .toArray(Operation[]::new);
  }

  @Test
  void anIdleShardRequestsTicksUntilAllExpirationsAreWrittenAndTrimmed() {
    try (TestShard test = new TestShard(directory, retaining().setDefaultTtlMs(1_000))) {
      for (int i = 0; i < 11; i++) {
        test.write("p" + i, puts(1_000, ""));
      }
      long written = test.shard().appliedPosition();
      test.tick(1_000);
      assertEquals(ChangeTable.EXPIRIES_PER_TICK, changes(test, written).size());
      test.removeAllEnded();
      test.restart();
      test.removeAllEnded();
      assertEquals(OptionalLong.of(test.log.nowMillis()), test.shard().nextDueMillis());

      test.tick(1);
      assertEquals(11_000, changes(test, written).size());
      assertEquals(
          OptionalLong.of(test.log.nowMillis() + RETENTION_MILLIS), test.shard().nextDueMillis());
      test.tick(RETENTION_MILLIS);
      assertEquals(OptionalLong.empty(), test.shard().nextDueMillis());
      assertEquals(
          ErrorCode.CHANGES_LOST,
          assertThrows(ByssusException.class, () -> changes(test, written)).code());
      test.removeAllEnded();
    }
    assertEquals(0, rows(ShardKeys.CHANGES_PREFIX) + rows(ShardKeys.DATA_PREFIX));
  }

  @Test
  void aRunOfTicksWithMoreChangesThanOneBatchHoldsIsAppliedCompletely() {
    try (TestShard test = new TestShard(directory, retaining().setDefaultTtlMs(1_000))) {
      for (int i = 0; i < 5; i++) {
        test.write("p".repeat(4_000) + i, puts(1_000, ""));
      }
      long written = test.shard().appliedPosition();
      for (int i = 0; i < 10; i++) {
        test.log.tick(1_000).append(LogRecord.newBuilder().setTick(Tick.getDefaultInstance()));
      }
      test.replay();
      assertEquals(test.log.entries().size(), test.shard().nextOffset());
      List<RecordChange> changes = changes(test, written);
      assertEquals(5_000, changes.stream().map(RecordChange::getKey).distinct().count());
      assertTrue(changes.stream().allMatch(c -> c.getKind() == RecordChangeKind.RECORD_EXPIRED));
    }
  }

  @Test
  void aReaderThatMissedNothingIsNotBehindTheRetention() {
    try (TestShard test = new TestShard(directory, retaining())) {
      test.write("a", put("", "1"));
      long seen = test.shard().appliedPosition();
      test.tick(10 * RETENTION_MILLIS);
      test.write("a", put("", "2"));
      assertEquals(1, changes(test, seen).size());
    }
  }

  @Test
  void theDigestCoversChangesThatTheRecordsNoLongerShow() {
    List<Long> digests = new ArrayList<>();
    for (String overwritten : List.of("x", "y")) {
      try (TestShard test = new TestShard(directory.resolve(overwritten), retaining())) {
        test.write("a", put("", overwritten));
        test.write("a", put("", "last"));
        digests.add(test.digest());
      }
    }
    assertNotEquals(digests.get(0), digests.get(1));
  }

  @Test
  void onlyAChangeOfItsNamespaceWakesAReaderAndADropLeavesNoRows() {
    try (TestShard test = new TestShard(directory, retaining())) {
      test.write("a", put("", "1"));
      CompletableFuture<Void> change = test.shard().changes().nextChange(NAMESPACE);
      test.write("absent", LogBuilder.delete(""));
      test.under(retaining().setNamespaceId(NAMESPACE + 1)).write("a", put("", "1"));
      test.under(TestShard.rules().setNamespaceId(NAMESPACE + 1).setVersion(2));
      test.write("a", put("", "2"));
      assertFalse(change.isDone());
      test.under(retaining()).write("a", put("", "2"));
      assertTrue(change.isDone());
      test.drop();
    }
    assertEquals(0, rows(ShardKeys.CHANGES_PREFIX) + rows(ShardKeys.WINDOWS_PREFIX));
  }

  private int rows(byte[] prefix) {
    List<byte[]> keys = new ArrayList<>();
    try (NodeStorage node = NodeStorage.withoutRemoval(StorageConfig.DEFAULT);
        ShardStore store = new ShardStore(directory, node)) {
      store.forEach(prefix, (key, value) -> keys.add(key));
    }
    return keys.size();
  }
}
