package io.byssus.controlplane.backups;

import static io.byssus.controlplane.backups.TestLeader.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.controlplane.log.LogProvisioner;
import io.byssus.kafka.EmbeddedKafka;
import io.byssus.model.Formats;
import io.byssus.proto.admin.v1.RestoreClusterRequest;
import io.byssus.proto.internal.v1.BackupFile;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.proto.log.v1.Write;
import io.byssus.proto.log.v1.WriterStamp;
import io.byssus.snapshots.BackupSplit;
import io.byssus.snapshots.BackupUrl;
import io.byssus.snapshots.Progress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Each of the two shards has a snapshot up to offset 3, followed by two writes in the log. */
@Tag("slow")
@Timeout(180)
final class TailCopyTest {
  @TempDir static Path kafkaDirectory;
  private static EmbeddedKafka broker;
  private static LogProvisioner kafka;

  @TempDir Path directory;
  private TestLeader original;
  private Cluster cluster;
  private BackupFile.Builder file;
  private String url;
  private Progress progress = Progress.NONE;

  @BeforeAll
  static void startKafka() throws Exception {
    broker = EmbeddedKafka.start(kafkaDirectory);
    kafka = new LogProvisioner(broker.bootstrapServers(), Map.of(), Clock.systemUTC());
  }

  @AfterAll
  static void stopKafka() {
    broker.close();
  }

  @BeforeEach
  void backUpAndWrite() throws Exception {
    original = new TestLeader(directory);
    original.round("a");
    url = original.store.url();
    file = original.files().read(1).toBuilder();
    Cluster.Builder old = file.getStateBuilder().getMapBuilder().getClusterBuilder();
    old.setName("c" + UUID.randomUUID().toString().substring(0, 8)).setLogReplicationFactor(1);
    cluster = old.setLog(kafka.provision(old.build())).build();
    append(0, write(), write(), write(), write());
    append(1, write(), write(), write(), write());
    snapshot(0).setNextOffset(3).setClockMs(System.currentTimeMillis());
    snapshot(1).setNextOffset(3).setClockMs(System.currentTimeMillis());
  }

  @Test
  void theOriginsEndAtTheLogsEndAndTheLogIsUnchanged() throws Exception {
    TailResult result = copy();

    assertTrue(result.report().getComplete());
    assertContains("Replayed 4 writes", notes(result));
    assertEquals(List.of(5L, 5L), ends(result));
    original.objects(0).verify(result.file().getBackup().getSnapshots(0), true, Progress.NONE);
    try (ClusterLog log = new ClusterLog(kafka, cluster)) {
      assertEquals(List.of(new ClusterLog.Range(0, 5), new ClusterLog.Range(0, 5)), log.ranges());
      assertFalse(log.unseal());
    }
  }

  @Test
  void theUrlOfOneBackupIncludesTheLogOnlyWithTheSuffix() throws Exception {
    url = original.files().url(1);
    assertLeftOut(url + "+log");

    url += "+log";
    assertEquals(OptionalLong.of(1), TailCopy.backupUrl(url).number());
    assertEquals(List.of(5L, 5L), ends(copy()));
    assertEquals(BackupUrl.parse("file:/a+log"), TailCopy.backupUrl("file:/a+log"));
  }

  @Test
  void aShardIsReplayedOnlyWhileTheLogHasTheSnapshotsLastRecord() throws Exception {
    trim(Map.of(0, 2L, 1, 3L));

    assertPartial(List.of(5L, 3L), "shard 1: the log was trimmed");
  }

  @Test
  void aShardThatIsTrimmedDuringTheCopyIsNotReplayed() throws Exception {
    once(() -> trim(Map.of(1, 4L)));

    assertPartial(List.of(5L, 3L), "shard 1: the log was trimmed");
  }

  @Test
  void aLogWithAnotherHistoryIsNotReplayed() throws Exception {
    snapshot(0).setLeaderEpoch(4);
    assertPartial(List.of(3L, 5L), "shard 0: the log has lost records");

    snapshot(0).setLeaderEpoch(0).setClockMs(1);
    assertPartial(List.of(3L, 5L), "shard 0: the log has lost records");

    snapshot(1).setNextOffset(6);
    assertLeftOut("shards 0, 1: the log has lost records");
  }

  @Test
  void aSnapshotOfAnEarlierLogIsNotContinued() throws Exception {
    file.getStateBuilder().getMapBuilder().getClusterBuilder().setIncarnation(2);
    snapshot(0).setIncarnation(2);

    assertPartial(List.of(5L, 3L), "shard 1: the log was replaced during the backup");
  }

  @Test
  void theReplayEndsWhereReplicasHalt() throws Exception {
    append(0, write().setFormatVersion(Formats.HIGHEST + 1), write());
    append(1, LogRecord.newBuilder(), write().setRulesVersion(2), write());

    assertPartial(List.of(5L, 6L), "shard 0: the replay ends at a record of a newer release");
    assertPartial(List.of(5L, 6L), "shard 1: the replay ends at a record whose predecessors");
  }

  @Test
  void aLogThatARecoveryHasReplacedIsNotReplayed() throws Exception {
    BackupFile.Builder later = file.clone();
    later.getBackupBuilder().setNumber(2);
    later.getStateBuilder().getMapBuilder().getClusterBuilder().getLogBuilder().setTopicId("other");
    original.files().write(later.build());
    assertLeftOut("a recovery has replaced it");

    original.files().delete(2);
    kafka.provision(cluster.toBuilder().clearLog().setIncarnation(2).build());
    assertLeftOut("by " + cluster.getName() + ".wal.2");
  }

  @Test
  void aTopicOfTheSameNameIsNotReplayed() throws Exception {
    var log = file.getStateBuilder().getMapBuilder().getClusterBuilder().getLogBuilder();
    log.setTopicId("earlier");
    assertLeftOut("was deleted or recreated");

    log.setTopicId(cluster.getLog().getTopicId()).setKafkaClusterId("other");
    assertLeftOut("is in another Kafka cluster");
  }

  @Test
  void aRecoveryDuringTheCopyIsNoticed() throws Exception {
    once(() -> kafka.provision(cluster.toBuilder().clearLog().setIncarnation(2).build()));

    assertLeftOut("a recovery has replaced");
  }

  @Test
  void writesDuringTheCopyAreReported() throws Exception {
    assertFalse(notes(copy()).contains("still accepts writes"));
    once(() -> append(1, write()));

    TailResult result = copy();

    assertEquals(List.of(5L, 5L), ends(result));
    assertContains("The old cluster still accepts writes", notes(result));
  }

  @Test
  void aKafkaFailureIsRetriedInsteadOfLosingTheLog() throws Exception {
    once(
        () -> {
          throw new TimeoutException("a broker is down");
        });

    assertEquals(List.of(5L, 5L), ends(copy()));
  }

  @Test
  void aLogThatMayNotBeReadIsLeftOut() throws Exception {
    once(
        () -> {
          throw new TopicAuthorizationException("denied");
        });

    assertLeftOut("lacks Kafka's Read permission");
  }

  private interface Action {
    void run() throws Exception;
  }

  /** Runs an action when the first record has been copied. */
  private void once(Action action) {
    AtomicBoolean done = new AtomicBoolean();
    progress =
        records -> {
          try {
            if (!done.getAndSet(true)) {
              action.run();
            }
          } catch (RuntimeException e) {
            throw e;
          } catch (Exception e) {
            throw new IOException(e);
          }
        };
  }

  private TailResult copy() throws Exception {
    RestoreJob job =
        new RestoreJob(RestoreClusterRequest.newBuilder().setBackupUrl(url).build(), "new");
    return new TailCopy(
            kafka,
            original.files(),
            new BackupSplit(original.files(), 1),
            file.build(),
            job,
            progress)
        .run(directory.resolve("buffer"), 0);
  }

  private void assertLeftOut(String reason) throws Exception {
    TailResult result = copy();
    assertEquals(file.build(), result.file());
    assertFalse(result.report().getComplete());
    assertContains(reason, notes(result));
  }

  private void assertPartial(List<Long> ends, String problem) throws Exception {
    TailResult result = copy();
    assertEquals(ends, ends(result));
    assertFalse(result.report().getComplete());
    assertContains(problem, notes(result));
  }

  private static List<Long> ends(TailResult result) {
    return result.file().getBackup().getSnapshotsList().stream()
        .map(ShardSnapshot::getNextOffset)
        .toList();
  }

  private static String notes(TailResult result) {
    return String.join(" ", result.report().getNotesList());
  }

  private ShardSnapshot.Builder snapshot(int shard) {
    return file.getBackupBuilder().getSnapshotsBuilder(shard);
  }

  private void trim(Map<Integer, Long> before) {
    try (ClusterLog log = new ClusterLog(kafka, cluster)) {
      log.trim(before);
    }
  }

  private static LogRecord.Builder write() {
    return LogRecord.newBuilder()
        .setFormatVersion(Formats.FIRST)
        .setNamespaceId(1)
        .setRulesVersion(1)
        .setWriterTimeMs(System.currentTimeMillis())
        .setStamp(WriterStamp.getDefaultInstance())
        .setWrite(Write.getDefaultInstance());
  }

  private void append(int shard, LogRecord.Builder... records) throws Exception {
    try (Producer<byte[], byte[]> producer = kafka.producer(Map.of())) {
      for (LogRecord.Builder record : records) {
        byte[] value = record.build().toByteArray();
        producer.send(new ProducerRecord<>(cluster.getLog().getTopic(), shard, null, value)).get();
      }
    }
  }
}
