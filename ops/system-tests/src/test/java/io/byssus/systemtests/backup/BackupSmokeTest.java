package io.byssus.systemtests.backup;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.backups.RecoveryPreference;
import io.byssus.client.operations.OperationDescription;
import io.byssus.cluster.NodeRole;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.faults.JournaledLoad;
import io.byssus.testkit.Seed;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The short form of {@link BackupsSurviveTest}. The cluster has one server, so after a trim only
 * the store can rebuild it.
 */
@Tag("slow")
final class BackupSmokeTest {
  private static final int SHARDS = 2;
  private static final Duration PERIOD = Duration.ofSeconds(1);

  @Test
  void noWriteIsLostByTrimmingALostDiskOrARecovery() throws Exception {
    Seed seed = Seed.of("BackupSmokeTest");
    TestCluster.with(
        "backup-smoke",
        SHARDS,
        config ->
            ClusterOperator.withSchedule(
                ClusterOperator.withDirectoryStore(
                    config.withNodes(1, 1, 1).withEmbedded(NodeRole.KAFKA, NodeRole.DISPATCHER)),
                PERIOD,
                PERIOD),
        cluster -> {
          try (ClusterOperator operator = new ClusterOperator(cluster);
              JournaledLoad load = new JournaledLoad(cluster, "records", 400, 1_000, seed)) {
            load.start();
            operator.awaitTrimmed();
            rebuildServer(operator, load);
            recoverLog(operator, load);
            assertNotEquals(TestCluster.WAL_TOPIC, cluster.logTopic());
            System.out.println(load);
          }
        });
  }

  private static void rebuildServer(ClusterOperator operator, JournaledLoad load) throws Exception {
    operator.loseDisk("server-1");
    operator.start("server-1");
    operator.awaitSettled();
    load.assertIntact();
    assertTrue(operator.downloads("server-1") >= SHARDS);
  }

  private static void recoverLog(ClusterOperator operator, JournaledLoad load) throws Exception {
    load.startWithoutSessions();
    OperationDescription recovery =
        operator.client().backups().recoverLog(RecoveryPreference.NONE, false);
    operator.await(recovery, now -> now.progress().total().isPresent());
    operator.kill("control-plane-1");
    operator.startEmbedded("control-plane-1");
    operator.awaitSuccess(recovery);
    operator.awaitSettled();
    load.awaitMore(100);
    load.assertIntact();
  }
}
