package io.byssus.systemtests.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClientException;
import io.byssus.client.Consistency;
import io.byssus.client.ReadOptions;
import io.byssus.client.ScanAll;
import io.byssus.client.ScanAllCursor;
import io.byssus.client.StoredRecord;
import io.byssus.client.backups.BackupDescription;
import io.byssus.client.operations.OperationState;
import io.byssus.cluster.NodeRole;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.faults.JournaledLoad;
import io.byssus.testkit.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * An emptied, wrong or damaged store causes neither trimming nor a wrong replica. The backup status
 * names it, and backups and trimming resume after the repair.
 */
@Tag("slow")
final class StoreFaultsTest {
  private static final int SHARDS = 2;
  private static final String CONTROL_PLANE = "control-plane-1";
  private static final Duration PERIOD = Duration.ofSeconds(1);
  private static final Duration HISTORY = Duration.ofSeconds(6);

  /** Long enough for a snapshot to be taken, to become older than the history, and to be used. */
  private static final Duration OBSERVATION = HISTORY.plus(PERIOD.multipliedBy(4));

  private TestCluster cluster;
  private ClusterOperator operator;
  private JournaledLoad load;

  @Test
  void aFaultyStoreIsNamedAndCausesNoLoss() throws Exception {
    Seed seed = Seed.of("StoreFaultsTest");
    TestCluster.with(
        "store-faults",
        SHARDS,
        config ->
            ClusterOperator.withSchedule(
                    ClusterOperator.withDirectoryStore(
                        config
                            .withNodes(1, 2, 1)
                            .withEmbedded(NodeRole.KAFKA, NodeRole.DISPATCHER)),
                    PERIOD,
                    HISTORY)
                // Otherwise a server that is down would prevent trimming, whatever the store does.
                .withSetting(NodeRole.CONTROL_PLANE, "replace-after", "1s"),
        started -> {
          cluster = started;
          try (ClusterOperator connected = new ClusterOperator(cluster);
              JournaledLoad created = new JournaledLoad(cluster, "records", 200, 4_000, seed)) {
            operator = connected;
            load = created;
            load.start();
            operator.awaitTrimmed();
            anEmptiedStoreIsFilledAgain();
            theUploadsOfAServerWithAnotherStoreDoNotCount();
            aServerWithAnotherStoreBuildsNoReplica();
            aControlPlaneWithAnotherStoreTrimsNothing();
            aDamagedObjectIsNotInstalled();
            System.out.println(load);
          }
        });
  }

  private void anEmptiedStoreIsFilledAgain() throws Exception {
    for (int attempt = 1; !emptyTheStore(attempt); attempt++) {
      assertTrue(attempt < 5, "the missing objects were never reported within " + HISTORY);
    }
    // Only the store can rebuild the shards.
    operator.loseDisk("server-1");
    operator.loseDisk("server-2");
    operator.start("server-1");
    operator.startEmbedded("server-2");
    assertIntactAndContinue();
  }

  /** Returns false if the machine was too slow to check the log before trimming could resume. */
  private boolean emptyTheStore(int attempt) throws Exception {
    Path objects = objects();
    Instant before = Instant.now();
    Files.move(objects, cluster.directory().resolve("emptied-" + attempt));
    Instant emptied = Instant.now();

    operator.awaitFinding("object-damaged", "is missing");
    // Every snapshot that becomes old enough in this period is missing.
    boolean observed = operator.observeLogKept(emptied.minus(HISTORY), before.plus(HISTORY));

    operator.awaitTrimmed();
    operator.awaitHealthyBackups();
    return observed;
  }

  private void theUploadsOfAServerWithAnotherStoreDoNotCount() throws Exception {
    operator.kill("server-1");
    stopLastServer("server-2");
    Instant lastGoodUpload = Instant.now();
    useAnotherStore("server-2");
    cluster.processes().setEmbedded("server-2", false);
    operator.start("server-2");

    var finding = operator.awaitFinding("snapshot-failed", "the upload of server server-2");
    assertTrue(finding.needsAction() && finding.message().contains("same store settings"));
    operator.assertLogKept(lastGoodUpload, Instant.now().plus(OBSERVATION));
    assertTrue(lastBackup().started().isBefore(lastGoodUpload));

    operator.startEmbedded("server-1");
    operator.awaitTrimmed();
  }

  private void aServerWithAnotherStoreBuildsNoReplica() throws Exception {
    operator.loseDisk("server-2");
    operator.start("server-2");
    for (int shard = 0; shard < SHARDS; shard++) {
      operator.awaitHalted(shard, "server-2", "NEEDS_SNAPSHOT: .*another-store.* is missing.*");
    }
    operator.awaitFinding("floor-held", "the replica on server server-2 has halted");

    useTheRightStore("server-2");
    operator.awaitTrimmed();
    operator.awaitHealthyBackups();
    assertIntactAndContinue();
  }

  private void aControlPlaneWithAnotherStoreTrimsNothing() throws Exception {
    operator.awaitTrimmed();
    operator.kill(CONTROL_PLANE);
    Instant killed = Instant.now();
    useAnotherStore(CONTROL_PLANE);
    operator.start(CONTROL_PLANE);

    assertTrue(operator.awaitFinding("snapshot-failed", "same store settings").needsAction());
    operator.awaitFinding("object-damaged", "another-store");
    // The right store has snapshots that become old enough, but the leader cannot find them.
    operator.assertLogKept(killed.minus(HISTORY), Instant.now().plus(OBSERVATION));
    assertTrue(lastBackup().started().isBefore(killed));

    useTheRightStore(CONTROL_PLANE);
    operator.awaitTrimmed();
    operator.awaitHealthyBackups();
    assertIntactAndContinue();
  }

  private void aDamagedObjectIsNotInstalled() throws Exception {
    operator.loseDisk("server-2");
    // Without a running server, no new snapshot replaces the damaged ones.
    stopLastServer("server-1");
    flipAByteOfEveryDataFile(objects().resolve("shards").resolve("0"));
    operator.startEmbedded("server-2");

    operator.awaitHalted(0, "server-2", "NEEDS_SNAPSHOT: .*\\.sst is damaged.*");
    assertTrue(operator.awaitFinding("object-damaged", ".sst is damaged").needsAction());
    long start = operator.logStarts().get(0);
    String error =
        operator
            .awaitEnd(operator.client().backups().verify(0, true), OperationState.FAILED)
            .error();
    assertTrue(error.matches("(?s).*/shards/0/\\S+\\.sst is damaged.*"), error);
    assertThrows(
        ByssusClientException.class,
        () ->
            readEverything(
                ReadOptions.defaults().withConsistency(Consistency.EVENTUAL),
                record -> assertTrue(record.shard() != 0, "the damaged shard serves reads")));
    assertEquals(start, operator.logStarts().get(0));

    operator.start("server-1");
    operator.awaitTrimmed();
    operator.awaitHealthyBackups();
    operator.awaitSettled();
    load.assertIntact();
  }

  /**
   * Stops the only running server so that it can restart without a snapshot. The log is trimmed up
   * to the other server's snapshots, so this server must first apply and flush everything in them.
   */
  private void stopLastServer(String node) throws Exception {
    ReadOptions latest = ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE);
    readEverything(latest.withDeadline(ClusterOperator.TIMEOUT), record -> {});
    assertTrue(cluster.processes().stop(node, ClusterOperator.TIMEOUT));
  }

  private void readEverything(ReadOptions options, Consumer<StoredRecord> check) {
    try (ScanAllCursor all =
        operator.client().namespace("records").scanAll(ScanAll.defaults(), options)) {
      all.forEach(check);
    }
  }

  private void flipAByteOfEveryDataFile(Path folder) throws IOException {
    // The leader must not delete expired snapshots during the walk.
    cluster.processes().process(CONTROL_PLANE).suspend();
    try (Stream<Path> objects = Files.walk(folder)) {
      List<Path> files = objects.filter(file -> file.toString().endsWith(".sst")).toList();
      assertFalse(files.isEmpty());
      for (Path file : files) {
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);
      }
    } finally {
      cluster.processes().process(CONTROL_PLANE).resume();
    }
  }

  private void assertIntactAndContinue() throws InterruptedException {
    operator.awaitSettled();
    load.assertIntact();
    load.start();
  }

  private BackupDescription lastBackup() {
    return operator.client().backups().status().lastBackup().orElseThrow();
  }

  private Path objects() {
    return operator.store().resolve(operator.client().admin().describeCluster().id());
  }

  private void useAnotherStore(String node) throws IOException {
    Path store = Files.createDirectory(cluster.directory().resolve("another-store-of-" + node));
    cluster.processes().configure(node, Map.of("store", Map.of("url", store.toUri().toString())));
  }

  private void useTheRightStore(String node) throws IOException, InterruptedException {
    operator.kill(node);
    cluster.processes().configure(node, Map.of());
    operator.start(node);
  }
}
