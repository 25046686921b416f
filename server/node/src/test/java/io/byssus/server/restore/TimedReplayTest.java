package io.byssus.server.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.model.ByssusException;
import io.byssus.proto.log.v1.IncarnationStart;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.proto.log.v1.NamespaceDrop;
import io.byssus.proto.log.v1.Tick;
import io.byssus.storage.NodeStorage;
import io.byssus.storage.Shard;
import io.byssus.storage.ShardIdentity;
import io.byssus.storage.StorageConfig;
import io.byssus.wal.LogEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The copy ends with offset 1, in leader epoch 3, at 200 ms. The restored time is 500 ms. */
@Timeout(30)
class TimedReplayTest {
  private static final LogEntry LAST = tick(1, 3, 200);

  private final NodeStorage storage = new NodeStorage(StorageConfig.DEFAULT);
  private Shard copy;
  private TimedReplay replay;
  private long room = Long.MAX_VALUE;

  @BeforeEach
  void open(@TempDir Path directory) {
    copy = Shard.open(directory, new ShardIdentity("cluster", "kafka", "topic", 0), storage);
    LogRecord.Builder start =
        LogRecord.newBuilder()
            .setIncarnationStart(
                IncarnationStart.newBuilder().setClusterId("cluster").setIncarnation(1));
    copy.apply(List.of(entry(0, 3, 100, start), LAST));
    replay = new TimedReplay(0, copy, Instant.ofEpochMilli(500), () -> room);
  }

  @AfterEach
  void close() {
    copy.close();
    storage.close();
  }

  @Test
  void theReplayIncludesTheRestoredTimeAndStopsAtTheFirstLaterRecord() throws Exception {
    assertEquals(1, replay.nextOffset());

    replay.apply(List.of(LAST, tick(2, 3, 500), tick(3, 4, 501), tick(4, 5, 499)));
    replay.apply(List.of(tick(5, 5, 499)));
    replay.await(step -> {});

    assertEquals(3, copy.nextOffset());
  }

  @Test
  void theReplayEndsAtTheEndOfTheLogAndNotBefore() throws Exception {
    replay.apply(List.of(LAST));
    replay.logEnd(4, System.nanoTime());
    replay.apply(List.of(tick(2, 3, 300)));
    replay.apply(List.of(tick(3, 3, 400)));
    replay.await(step -> {});

    assertEquals(4, copy.nextOffset());
  }

  @Test
  void anotherEpochOfTheLastRecordFailsTheReplayEvenIfNoRecordFollows() {
    replay.logEnd(2, System.nanoTime());
    replay.apply(List.of(tick(1, 4, 200)));

    assertFails("offset 1 has leader epoch 3 in the snapshot and 4 in the log");
  }

  @Test
  void aLogThatEndsBeforeTheSnapshotFailsTheReplay() {
    replay.logEnd(1, System.nanoTime());

    assertFails("the log ends at offset 1, but the snapshot ends at offset 2");
  }

  @Test
  void aSnapshotWithALaterRecordFailsTheReplay() {
    replay.apply(List.of(tick(1, 3, 501)));

    assertFails("the snapshot contains a record of 1970-01-01T00:00:00.501Z");
  }

  @Test
  void theReplayStopsAtMinFreeDiskWithAFailureThatIsRetried() {
    replay.apply(List.of(LAST, tick(2, 3, 300)));
    room = 0;
    replay.apply(List.of(tick(3, 3, 400)));

    assertThrows(IOException.class, () -> replay.await(step -> {}));
    assertEquals(3, copy.nextOffset());
  }

  @Test
  void anotherLogFailsTheReplay() {
    replay.logRefused("the topic was recreated");

    assertFails("LOG_NOT_OURS: the topic was recreated");
  }

  @Test
  void aRestoreRefusesACopyThatHasAppliedTheDropOfItsNamespace() throws Exception {
    LogRecord.Builder drop =
        LogRecord.newBuilder()
            .setNamespaceId(7)
            .setNamespaceDrop(NamespaceDrop.getDefaultInstance());
    Optional<Instant> at = Optional.of(Instant.ofEpochMilli(500));
    var request = new RestoreRequest(1, "ledger", 7, "copy", 8, at, 0, Optional.empty());
    NamespaceRestore.requireRecords(request, 0, copy);

    replay.apply(List.of(LAST, entry(2, 3, 499, drop), tick(3, 3, 501)));
    replay.await(step -> {});

    String message =
        assertThrows(ByssusException.class, () -> NamespaceRestore.requireRecords(request, 0, copy))
            .getMessage();
    assertTrue(message.contains("already removed namespace 'ledger'"), message);
  }

  private void assertFails(String reason) {
    String message =
        assertThrows(ByssusException.class, () -> replay.await(step -> {})).getMessage();
    assertTrue(message.contains(reason), message);
    assertEquals(2, copy.nextOffset());
  }

  private static LogEntry tick(long offset, int epoch, long millis) {
    return entry(offset, epoch, millis, LogRecord.newBuilder().setTick(Tick.getDefaultInstance()));
  }

  private static LogEntry entry(long offset, int epoch, long millis, LogRecord.Builder record) {
    byte[] bytes = record.setFormatVersion(1).setWriterTimeMs(millis).build().toByteArray();
    return new LogEntry(offset, epoch, millis, bytes);
  }
}
