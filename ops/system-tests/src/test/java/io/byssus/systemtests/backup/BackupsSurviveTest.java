package io.byssus.systemtests.backup;

import static io.byssus.systemtests.faults.Victim.DISPATCHER;
import static io.byssus.systemtests.faults.Victim.KAFKA;
import static io.byssus.systemtests.faults.Victim.LEADER;
import static io.byssus.systemtests.faults.Victim.REPLAYER;
import static io.byssus.systemtests.faults.Victim.SERVER;
import static io.byssus.systemtests.faults.Victim.STORE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.BackupsClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.Key;
import io.byssus.client.backups.RecoveryPreference;
import io.byssus.client.backups.RestoreSettings;
import io.byssus.client.operations.OperationDescription;
import io.byssus.cluster.NodeRole;
import io.byssus.cluster.ProcessesConfig;
import io.byssus.model.ErrorCode;
import io.byssus.systemtests.FaultSuite;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.backup.KillTally.Phase;
import io.byssus.systemtests.faults.JournaledLoad;
import io.byssus.testkit.Background;
import io.byssus.testkit.S3Process;
import io.byssus.testkit.Seed;
import io.byssus.testkit.Violation;
import io.byssus.testkit.Violations;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * No acknowledged write is lost and the replicas' digests are equal, while processes and the S3
 * server are killed during uploads, downloads, trimming, recoveries and restores.
 *
 * <p>{@code -Dseed=N} replays the plan of kills and the choices of the clients, but not the timing
 * of the processes.
 */
@ExtendWith(FaultSuite.class)
@Tag("faults")
final class BackupsSurviveTest {
  private static final String NAMESPACE = "survival";
  private static final int SHARDS = 6;
  private static final int MIN_KILLS = 30;
  private static final int MIN_CHANGES = 100_000;
  private static final int WRITES_PER_SECOND = 1_000;
  private static final int PARTITIONS = 10_000;
  private static final Duration PERIOD = Duration.ofSeconds(2);
  private static final Duration HISTORY = Duration.ofSeconds(4);

  /** The errors after which an operator repeats {@code init --from-backup}. */
  private static final Set<ErrorCode> TEMPORARY =
      Set.of(ErrorCode.LOG_UNAVAILABLE, ErrorCode.FORMAT_NOT_RAISED);

  @TempDir Path storeDirectory;

  private TestCluster cluster;
  private S3Process store;
  private ClusterOperator operator;
  private BackupsClient backups;
  private JournaledLoad load;
  private AimedKills kills;

  @Test
  void noAcknowledgedWriteIsLostWhateverIsKilled() throws Exception {
    Seed seed = Seed.of("BackupsSurviveTest");
    try (S3Process s3 = S3Process.start(storeDirectory)) {
      store = s3;
      String bucket = store.createBucket("backups");
      TestCluster.with(
          "backups-survive",
          SHARDS,
          config -> withS3(config.withNodes(3, 3, 2).withReplayers(1), bucket),
          started -> {
            cluster = started;
            try (ClusterOperator connected = new ClusterOperator(cluster);
                JournaledLoad created =
                    new JournaledLoad(
                        cluster, NAMESPACE, WRITES_PER_SECOND, PARTITIONS, seed.part(0))) {
              operator = connected;
              backups = operator.client().backups();
              load = created;
              kills = new AimedKills(cluster, operator, store, load, seed.part(1));
              run(seed);
            }
          });
    }
  }

  private ProcessesConfig withS3(ProcessesConfig config, String bucket) {
    return ClusterOperator.withSchedule(ClusterOperator.withShortLease(config), PERIOD, HISTORY)
        .withStore(
            Map.of(
                "url",
                bucket,
                "endpoint",
                store.endpoint(),
                "region",
                S3Process.REGION,
                "credentials-file",
                store.credentialsFile().toString()))
        .withProperty(NodeRole.CONTROL_PLANE, "aws.disableEc2Metadata", "true")
        .withProperty(NodeRole.SERVER, "aws.disableEc2Metadata", "true");
  }

  private void run(Seed seed) throws Exception {
    try {
      load.start();
      kills.during(
          Phase.FIRST_LOAD, () -> true, Map.of(SERVER, 1, DISPATCHER, 1, LEADER, 1, REPLAYER, 1));
      kills.duringUploads(Map.of(SERVER, 2, LEADER, 1, KAFKA, 1, STORE, 1));
      assertIntactAndContinue();
      operator.awaitTrimmed();
      kills.duringDownloads(Map.of(SERVER, 2, LEADER, 1, STORE, 1));
      assertIntactAndContinue();
      kills.afterTrims(Map.of(KAFKA, 1, LEADER, 1, SERVER, 1));
      killDuringAStoreOutage();
      killDuringNamespaceRestores();
      killDuringRecoveries();
      killDuringAClusterRestore();
    } finally {
      System.out.printf(
          "BackupsSurviveTest: seed %d, %d trims%n%s%n%s%n",
          seed.value(), kills.trims(), kills.tally(), load);
    }
    KillTally tally = kills.tally();
    FaultSuite.ran(seed.value(), tally.byVictim(), load.acknowledged(), 0);
    assertTrue(tally.total() >= MIN_KILLS && load.acknowledged() >= MIN_CHANGES);
    for (Phase phase : Phase.values()) {
      assertTrue(tally.in(phase) > 0, "no kill fell in the phase " + phase);
    }
  }

  private void killDuringAStoreOutage() throws Exception {
    operator.awaitTrimmed();
    store.stop();
    Instant stopped = Instant.now();
    kills.tally().add(Phase.STEADY, true, STORE);
    kills.during(Phase.STORE_OUTAGE, () -> true, Map.of(SERVER, 1, LEADER, 1));
    assertTrue(operator.awaitFinding("store-unavailable", "").needsAction());
    operator.assertLogKept(stopped.minus(HISTORY), Instant.now().plus(HISTORY));
    store.restart();
    operator.awaitTrimmed();
  }

  /** The first restore reads the log, and the others a backup of the same records. */
  private void killDuringNamespaceRestores() throws Exception {
    assertIntact();
    Map<Key, String> records = operator.records(NAMESPACE);
    long backup = operator.backUp();
    OperationDescription fromLog = backups.restoreNamespace(NAMESPACE, Instant.now(), "restored-0");
    load.start();
    AtomicInteger restores = new AtomicInteger();
    List<OperationDescription> ended =
        kills.duringOperations(
            Phase.NAMESPACE_RESTORE,
            () -> {
              int number = restores.getAndIncrement();
              return number == 0
                  ? fromLog
                  : backups.restoreNamespace(NAMESPACE, backup, "restored-" + number);
            },
            Map.of(SERVER, 1, LEADER, 1, DISPATCHER, 1, KAFKA, 1));
    operator.awaitSettled();
    for (OperationDescription restore : ended) {
      String into = restore.arguments().get("into");
      // assertEquals would print both maps.
      assertTrue(records.equals(operator.records(into)), into + " differs from its source");
    }
  }

  private void killDuringRecoveries() throws Exception {
    assertIntact();
    load.startWithoutSessions();
    kills.duringOperations(
        Phase.RECOVERY,
        () -> backups.recoverLog(RecoveryPreference.NONE, false),
        Map.of(LEADER, 2, SERVER, 2, KAFKA, 1, DISPATCHER, 1, REPLAYER, 1));
    assertIntactAndContinue();
  }

  private void killDuringAClusterRestore() throws Exception {
    load.awaitMore(MIN_CHANGES - load.acknowledged());
    assertIntact();
    long number = operator.backUp();
    String url =
        backups.list().stream()
            .filter(each -> each.number() == number)
            .findAny()
            .orElseThrow()
            .url();
    for (String node : cluster.processes().nodes()) {
      operator.loseDisk(node);
    }
    cluster.processes().startAll();

    AtomicBoolean copying = new AtomicBoolean();
    CompletableFuture<Void> restore = Background.run(() -> restoreCluster(url, copying));
    ClusterOperator.await("the restore has begun").until(() -> copying.get() || restore.isDone());
    kills.during(
        Phase.CLUSTER_RESTORE,
        () -> !restore.isDone(),
        Map.of(LEADER, 1, SERVER, 1, KAFKA, 1, DISPATCHER, 1));
    restore.get(ClusterOperator.TIMEOUT.toSeconds(), TimeUnit.SECONDS);

    assertIntactAndContinue();
    operator.awaitTrimmed();
    operator.awaitHealthyBackups();
    assertIntact();
  }

  private void restoreCluster(String url, AtomicBoolean copying) {
    RestoreSettings settings = new RestoreSettings(url, "", 0, 3, 1, false, 0);
    ClusterOperator.await("the cluster is restored")
        .atMost(ClusterOperator.TIMEOUT.multipliedBy(2))
        .ignoreExceptionsMatching(
            e -> e instanceof ByssusClientException c && TEMPORARY.contains(c.code()))
        .untilAsserted(
            () ->
                backups.restoreCluster(
                    settings,
                    progress -> copying.compareAndSet(false, progress.total().isPresent())));
  }

  private void assertIntact() throws InterruptedException {
    operator.awaitSettled();
    load.assertIntact();
  }

  private void assertIntactAndContinue() throws InterruptedException {
    assertIntact();
    load.start();
  }

  /** The same load and check fail if a server skips writes, and if others inherit its snapshots. */
  @Test
  void theCheckFindsAPlantedFault() throws Exception {
    Seed seed = Seed.of("BackupsSurviveTest, planted fault");
    TestCluster.with(
        "backups-planted-fault",
        2,
        config ->
            ClusterOperator.withSchedule(
                ClusterOperator.withDirectoryStore(config.withNodes(1, 2, 1)), PERIOD, HISTORY),
        started -> {
          try (ClusterOperator faulty = new ClusterOperator(started);
              JournaledLoad checked =
                  new JournaledLoad(started, NAMESPACE, WRITES_PER_SECOND, PARTITIONS, seed)) {
            faulty.kill("server-2");
            started.processes().start("server-2", Map.of("byssus.test.skip-every", "50"));
            faulty.awaitSettled();
            checked.startWithoutSessions();
            checked.awaitMore(2_000);
            Violations found = checked.check();
            long differences = found.count(Violation.COPIES_DIFFER);
            long losses = found.count(Violation.LOST);
            assertTrue(differences > 0 && losses > 0, found::toString);

            // Both servers are rebuilt from the faulty one's snapshots, so their digests are equal.
            faulty.loseDisk("server-1");
            faulty.backUp();
            faulty.loseDisk("server-2");
            faulty.start("server-1", "server-2");
            faulty.awaitSettled();
            checked.check();
            assertEquals(differences, found.count(Violation.COPIES_DIFFER), found::toString);
            assertTrue(found.count(Violation.LOST) > losses, found::toString);
          }
        });
  }
}
