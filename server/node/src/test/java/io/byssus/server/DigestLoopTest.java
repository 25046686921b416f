package io.byssus.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.proto.internal.v1.DigestReport;
import io.byssus.proto.internal.v1.DigestTask;
import io.byssus.proto.internal.v1.HeartbeatRequest;
import io.byssus.proto.internal.v1.HeartbeatResponse;
import io.byssus.storage.NodeStorage;
import io.byssus.storage.Shard;
import io.byssus.storage.ShardDump;
import io.byssus.storage.ShardIdentity;
import io.byssus.storage.StorageConfig;
import io.byssus.wal.LogEntry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class DigestLoopTest {
  private static final DigestTask PREPARE = DigestTask.newBuilder().setId(7).build();
  private static final DigestTask STARTED = PREPARE.toBuilder().setStarted(true).build();

  private long now;
  private AppliedReplica applied;
  private MarkAppender marks;
  private DigestLoop loop;

  @BeforeEach
  void open(@TempDir Path directory) {
    applied = new AppliedReplica(directory, () -> now);
    marks = new MarkAppender(() -> applied.wal, new SimpleMeterRegistry());
    loop = new DigestLoop(shard -> applied.replica, marks, () -> now);
  }

  @AfterEach
  void close() {
    applied.close();
  }

  private DigestReport exchange(DigestTask task) {
    loop.answered(HeartbeatResponse.newBuilder().addDigestTasks(task).build());
    loop.step();
    HeartbeatRequest.Builder heartbeat = HeartbeatRequest.newBuilder();
    loop.report(heartbeat);
    return heartbeat.getDigestReports(0);
  }

  @Test
  void theDigestIsThatOfTheFirstRecordWithTheIdInTheMiddleOfABatch(@TempDir Path other) {
    exchange(PREPARE);
    marks.digest(0, 6).join();
    applied.put("before", "", 10);
    exchange(STARTED.toBuilder().setAppend(true).build());
    List<LogEntry> upToRecord = applied.wal.read(0, 0);
    applied.put("after", "", 10);
    marks.digest(0, 7).join();
    applied.apply();
    DigestReport report = exchange(STARTED);
    assertEquals(upToRecord.size() + 2, applied.replica.nextOffset());
    try (NodeStorage storage = new NodeStorage(StorageConfig.DEFAULT);
        Shard shard =
            Shard.open(other, new ShardIdentity("cluster", "kafka", "topic", 0), storage)) {
      shard.apply(upToRecord);
      try (ShardDump dump = shard.dump()) {
        assertEquals(
            DigestReport.newBuilder()
                .setId(7)
                .setPosition(dump.position())
                .setDigest(dump.digest())
                .build(),
            report);
      }
    }
  }

  @Test
  void aServerThatMissedThePreparationComputesNoDigest() {
    assertEquals("restarted during the comparison", exchange(STARTED).getError());
    marks.digest(0, 7).join();
    applied.apply();
    assertEquals(0, exchange(STARTED).getPosition());
  }

  @Test
  void aLaggingReplicaGivesUp() {
    exchange(PREPARE);
    now += DigestLoop.RECORD_TIMEOUT.toNanos() + 1;
    assertTrue(exchange(STARTED).getError().startsWith("did not reach"));
  }

  @Test
  @Timeout(30)
  void aViewThatWaitsToBeHashedDoesNotKeepItsReplicaOpen() {
    exchange(PREPARE);
    marks.digest(0, 7).join();
    applied.apply();
    applied.replica.close();
    assertEquals("closed its replica during the comparison", exchange(STARTED).getError());
  }
}
