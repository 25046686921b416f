package io.byssus.systemtests.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.Acknowledgement;
import io.byssus.client.ByssusClientException;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.ReadOptions;
import io.byssus.client.Session;
import io.byssus.client.SessionLostException;
import io.byssus.client.WriteOptions;
import io.byssus.client.WriteResult;
import io.byssus.client.backups.RecoveryPreference;
import io.byssus.client.operations.OperationDescription;
import io.byssus.client.operations.OperationState;
import io.byssus.cluster.NodeRole;
import io.byssus.model.ErrorCode;
import io.byssus.systemtests.Replicas;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.Topics;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replaces one cluster's log after each kind of loss, with a client that stays connected. */
@Tag("slow")
final class LogRecoveryTest {
  private static final String NAMESPACE = "records";
  private static final List<String> SERVERS = List.of("server-1", "server-2");

  /** The partition key of all writes that a log loses, so that the other shard is intact. */
  private static final String PARTITION = "damaged";

  private static final Key MARKER = Key.of(PARTITION, "marker");
  private static final int TAIL = 30;

  /** The log ends before the replicas' position after few writes, and beyond it after many. */
  private static final int FEW = 7;

  private static final int MANY = 2 * TAIL;
  private static final Pattern COUNTS =
      Pattern.compile(
          "has (\\d+) records that the log has lost, and the log has received (\\d+) writes since");
  private static final WriteOptions APPLIED =
      WriteOptions.defaults().withAcknowledgement(Acknowledgement.APPLIED);

  private final Map<Key, String> expected = new TreeMap<>();
  private TestCluster cluster;
  private ClusterOperator operator;
  private Namespace namespace;
  private int shard;
  private long highestVersion;
  private int batches;

  @Test
  void everyKindOfLossIsRecovered() throws Exception {
    TestCluster.with(
        "log-recovery",
        2,
        config ->
            ClusterOperator.withDirectoryStore(
                config.withNodes(1, 2, 1).withEmbedded(NodeRole.CONTROL_PLANE)),
        started -> {
          cluster = started;
          cluster.createNamespace(NAMESPACE);
          try (ClusterOperator connected = new ClusterOperator(cluster)) {
            operator = connected;
            namespace = operator.client().namespace(NAMESPACE);
            writeToAllShards();
            aCancelledRecoveryLeavesTheLogAsItWas();
            aLostTailComesBackFromTheReplicas();
            theLogWinsIfItIsPreferred();
            theReplicaWinsIfItIsPreferred();
            aDeletedTopicIsReplaced();
            anotherKafkaNeedsAConfirmation();
            theStoreAloneRebuildsTheRecoveredShards();
          }
        });
  }

  private void aCancelledRecoveryLeavesTheLogAsItWas() throws Exception {
    operator.kill("server-2");
    ClusterOperator.await("server-2 is down")
        .until(
            () ->
                operator.client().admin().listNodes().stream()
                    .anyMatch(node -> node.id().equals("server-2") && !node.up()));
    OperationDescription recovery = start(RecoveryPreference.NONE, false);
    operator.await(recovery, now -> now.progress().step().contains("waiting for server server-2"));
    WriteOptions soon = WriteOptions.defaults().withDeadline(Duration.ofSeconds(2));
    assertThrows(ByssusClientException.class, () -> namespace.put(MARKER, "sealed", soon));

    operator.client().operations().cancel(recovery.id());
    operator.awaitEnd(recovery, OperationState.CANCELLED);
    awaitWritable(APPLIED);
    expected.put(MARKER, "writable");
    operator.start("server-2");
    assertEquals(TestCluster.WAL_TOPIC, cluster.logTopic());
    assertRecords();
  }

  private void aLostTailComesBackFromTheReplicas() throws Exception {
    expected.putAll(loseTail(false));
    awaitHalted();
    String result = recover(RecoveryPreference.NONE, false);
    assertTrue(result.contains("the log had lost were kept in shard " + shard + "."), result);
  }

  private void theLogWinsIfItIsPreferred() throws Exception {
    // The newest snapshot also holds the lost writes, and must not be used.
    loseTail(true);
    expected.putAll(writeAfterLoss(FEW));
    awaitHalted();
    assertConflict(FEW);
    awaitWritable(WriteOptions.defaults());
    expected.put(MARKER, "writable");

    recover(RecoveryPreference.LOG, false);
    for (String server : SERVERS) {
      Path aside = operator.data(server).resolve("shards").resolve(shard + ".discarded-1");
      assertTrue(Files.isDirectory(aside), aside + " keeps the discarded writes");
    }
  }

  private void theReplicaWinsIfItIsPreferred() throws Exception {
    expected.putAll(loseTail(false));
    writeAfterLoss(MANY);
    awaitHalted();
    assertConflict(MANY);
    recover(RecoveryPreference.REPLICA, false);
  }

  private void aDeletedTopicIsReplaced() throws Exception {
    writeToAllShards();
    try (Topics topics = new Topics(cluster.kafka())) {
      topics.delete(cluster.logTopic());
    }
    recover(RecoveryPreference.NONE, false);
  }

  private void anotherKafkaNeedsAConfirmation() throws Exception {
    writeToAllShards();
    operator.loseDisk("kafka");
    operator.startEmbedded("kafka");
    String error =
        operator.awaitEnd(start(RecoveryPreference.NONE, false), OperationState.FAILED).error();
    assertTrue(error.contains("--log-is-gone"), error);
    recover(RecoveryPreference.NONE, true);
  }

  private void theStoreAloneRebuildsTheRecoveredShards() throws Exception {
    for (String server : SERVERS) {
      operator.loseDisk(server);
    }
    operator.startEmbedded(SERVERS.toArray(String[]::new));
    assertRecords();
    operator.awaitHealthyBackups();
  }

  private OperationDescription start(RecoveryPreference prefer, boolean logIsGone) {
    return operator.client().backups().recoverLog(prefer, logIsGone);
  }

  /** Runs a recovery, checks what holds after every recovery, and returns its result. */
  private String recover(RecoveryPreference prefer, boolean logIsGone) throws Exception {
    String topic = cluster.logTopic();
    Session old = Session.parse(operator.client().session().export());
    String result = operator.awaitSuccess(start(prefer, logIsGone)).result();
    System.out.println(result);
    assertNotEquals(topic, cluster.logTopic());
    assertRecords();

    ReadOptions inOld =
        ReadOptions.defaults().withConsistency(Consistency.SESSION).withSession(old);
    SessionLostException lost =
        assertThrows(SessionLostException.class, () -> namespace.get(MARKER, inOld));
    assertEquals(ErrorCode.SESSION_LOST, lost.code());
    assertEquals(expected.get(MARKER), namespace.get(MARKER, inOld).orElseThrow().valueUtf8());

    long before = highestVersion;
    expected.putAll(write(1, APPLIED));
    assertTrue(Long.compareUnsigned(highestVersion, before) > 0, "versions keep rising");
    return result;
  }

  private void assertConflict(int laterWrites) {
    String error =
        operator.awaitEnd(start(RecoveryPreference.NONE, false), OperationState.FAILED).error();
    System.out.println(error);
    Matcher counts = COUNTS.matcher(error);
    assertTrue(error.startsWith("shard " + shard + ": ") && counts.find(), error);
    // The tail also overwrites the marker.
    assertEquals(TAIL + 1, Integer.parseInt(counts.group(1)), error);
    assertEquals(laterWrites, Integer.parseInt(counts.group(2)), error);
    assertTrue(error.contains("--prefer replica") && error.contains("--prefer log"), error);
  }

  private void assertRecords() throws InterruptedException {
    operator.awaitSettled();
    assertEquals(expected, operator.records(NAMESPACE));
    assertEquals(expected.size(), Replicas.assertEqual(cluster));
  }

  /**
   * Writes records that both replicas apply, and restarts Kafka without them.
   *
   * @param backedUp whether a backup contains them
   * @return the lost writes
   */
  private Map<Key, String> loseTail(boolean backedUp) throws Exception {
    Path segment = newestSegment();
    long size = Files.size(segment);
    Map<Key, String> tail = write(TAIL, APPLIED);
    if (backedUp) {
      operator.backUp();
    }
    awaitAppliedEverywhere();
    operator.kill("kafka");
    try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
      assertTrue(file.size() > size);
      file.truncate(size);
    }
    operator.start("kafka");
    return tail;
  }

  /** A running dispatcher detects the loss and refuses writes, so this restarts it first. */
  private Map<Key, String> writeAfterLoss(int records) throws Exception {
    operator.kill("dispatcher-1");
    operator.start("dispatcher-1");
    return write(records, WriteOptions.defaults());
  }

  private Path newestSegment() throws IOException {
    Path partition =
        operator.data("kafka").resolve("logs").resolve(cluster.logTopic() + "-" + shard);
    try (Stream<Path> files = Files.list(partition)) {
      return files
          .filter(file -> file.toString().endsWith(".log"))
          .max(Path::compareTo)
          .orElseThrow();
    }
  }

  private void awaitAppliedEverywhere() {
    ClusterOperator.await("both replicas have applied all writes")
        .untilAsserted(() -> Replicas.assertEqual(cluster));
  }

  private void awaitHalted() {
    for (String server : SERVERS) {
      operator.awaitHalted(shard, server, "(EPOCH_CONTRADICTED|NEXT_OFFSET_GONE): .*");
    }
  }

  private void awaitWritable(WriteOptions options) {
    ClusterOperator.await("the log accepts writes")
        .ignoreExceptionsInstanceOf(ByssusClientException.class)
        .untilAsserted(() -> put(MARKER, "writable", options));
  }

  private void writeToAllShards() {
    for (int i = 0; i < 20; i++) {
      Key key = Key.of("partition-" + i, "batch-" + batches);
      namespace.put(key, "value " + i, APPLIED);
      expected.put(key, "value " + i);
    }
    expected.putAll(write(1, APPLIED));
  }

  /** Writes new records to one shard and returns them; applied writes also overwrite the marker. */
  private Map<Key, String> write(int records, WriteOptions options) {
    String batch = "batch-" + ++batches;
    Map<Key, String> written = new TreeMap<>();
    for (int i = 0; i < records; i++) {
      written.put(Key.of(PARTITION, batch + "-" + i), "value " + i);
    }
    if (options == APPLIED) {
      written.put(MARKER, batch);
    }
    written.forEach((key, value) -> put(key, value, options));
    return written;
  }

  private void put(Key key, String value, WriteOptions options) {
    WriteResult result = namespace.put(key, value, options.withDeadline(Duration.ofSeconds(30)));
    shard = result.shard();
    long version = result.version().orElse(result.position().packed());
    if (Long.compareUnsigned(version, highestVersion) > 0) {
      highestVersion = version;
    }
  }
}
