package io.byssus.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.Key;
import io.byssus.cluster.ClusterProcesses;
import io.byssus.cluster.NodeRole;
import io.byssus.model.ErrorCode;
import io.byssus.model.Formats;
import io.byssus.systemtests.backup.ClusterOperator;
import io.byssus.testkit.TestJvm;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** From the previous release to this one, process by process, while clients write. */
@Tag("slow")
final class RollingUpgradeTest {
  private static final String PRESENT = TestJvm.classPath();
  private static final Duration LIMIT = Duration.ofSeconds(120);
  private static final int COUNTERS = 8;

  /** One node of each role, as on one host. */
  private static final List<String> DOWNGRADED =
      List.of("control-plane-2", "server-1", "dispatcher-1");

  private static final Duration BACKUP_PERIOD = Duration.ofSeconds(1);

  /** Writers that never pause take most of two cores from the processes that restart. */
  private Duration writePause = Duration.ofMillis(50);

  /** The nodes that have a process of their own after their upgrade. */
  private Predicate<String> ownProcess = DOWNGRADED::contains;

  @Test
  void nothingIsLostAndThereIsAWayBackUntilTheUpgradeIsFinished(@TempDir Path store)
      throws Exception {
    run(store);
  }

  @Test
  @Tag("faults")
  void theUpgradeAlsoHoldsUnderWritersThatNeverPause(@TempDir Path store) throws Exception {
    writePause = Duration.ZERO;
    ownProcess = node -> true;
    run(store);
  }

  /** Every call sends the same increment with the same idempotency key. */
  private static void assertIncrementCountsOnce(TestCluster cluster) throws Exception {
    String url = cluster.processes().httpUrl("dispatcher-1");
    HttpRequest increment =
        HttpRequest.newBuilder(URI.create(url + "/v1/namespaces/counted/records/once?increment=5"))
            .header("Idempotency-Key", "once")
            .timeout(LIMIT)
            .POST(HttpRequest.BodyPublishers.noBody())
            .build();
    HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    assertEquals("5", http.send(increment, HttpResponse.BodyHandlers.ofString()).body().strip());
  }

  private static void assertAServerRecoversFromTheStore(ClusterOperator operator) throws Exception {
    operator.awaitTrimmed();
    operator.awaitHealthyBackups();
    operator.loseDisk("server-1");
    operator.startEmbedded("server-1");
    operator.awaitSettled();
  }

  /** Upgrades a cluster, partly downgrades it, upgrades it again and finishes the upgrade. */
  private void run(Path store) throws Exception {
    String released = ReleasedBuild.classPath("e542dc98");
    TestCluster.with(
        "upgrade",
        8,
        config ->
            config
                .withNodes(3, 3, 2)
                .withEmbedded(NodeRole.KAFKA)
                .withClassPath(released)
                .withHttp()
                .withStore(Map.of("url", store.toUri().toString()))
                .withBackups(BACKUP_PERIOD.multipliedBy(5), BACKUP_PERIOD),
        cluster -> {
          cluster.createNamespace("counted");
          cluster.createNamespace("deleted");
          List<CountingWriter> counters = new ArrayList<>();
          AtomicBoolean stop = new AtomicBoolean();
          try (ByssusClient client =
                  cluster.client().writeDeadline(LIMIT).adminDeadline(LIMIT).build();
              ClusterOperator operator = new ClusterOperator(cluster)) {
            for (int i = 0; i < 200; i++) {
              client.namespace("counted").put(Key.of("in-every-shard-" + i), "value");
            }
            int deleted = client.admin().describeNamespace("deleted").id();
            client.admin().deleteNamespace("deleted");
            for (int i = 0; i < COUNTERS; i++) {
              counters.add(
                  CountingWriter.single(
                      client.namespace("counted"), "counter-" + i, writePause, stop));
            }
            counters.add(CountingWriter.streamed(client.namespace("counted"), writePause, stop));
            counters.forEach(Thread::start);
            try {
              operator.awaitHealthyBackups();
              assertIncrementCountsOnce(cluster);
              upgrade(cluster, released, client);
              assertAServerRecoversFromTheStore(operator);
              assertIncrementCountsOnce(cluster);
              finish(cluster.processes(), released, client, deleted);
              operator.awaitHealthyBackups();
              assertIncrementCountsOnce(cluster);
            } finally {
              stop.set(true);
            }
            for (CountingWriter counter : counters) {
              counter.check(LIMIT);
            }
          }
          Replicas.assertEqual(cluster);
        });
  }

  private void upgrade(TestCluster cluster, String released, ByssusClient client) throws Exception {
    ClusterProcesses processes = cluster.processes();
    for (NodeRole role : List.of(NodeRole.SERVER, NodeRole.CONTROL_PLANE, NodeRole.DISPATCHER)) {
      for (String node : processes.nodes(role)) {
        restart(processes, List.of(node), PRESENT);
      }
    }
    restart(processes, DOWNGRADED, released);
    try (ByssusClient upgraded = cluster.clientOf("dispatcher-2")) {
      // A node can serve from its map on disk before its first heartbeat reports its release.
      Awaitility.await("the refusal names every process of the old release")
          .atMost(LIMIT)
          .pollDelay(Duration.ZERO)
          .untilAsserted(() -> assertFinishIsRefused(upgraded, DOWNGRADED));
    }
    assertEquals(Formats.OLDEST_RUNNING, client.admin().describeCluster().format());

    restart(processes, DOWNGRADED, PRESENT);
  }

  private static void assertFinishIsRefused(ByssusClient client, List<String> old) {
    ByssusClientException early =
        assertThrows(ByssusClientException.class, () -> client.admin().finishUpgrade());
    assertEquals(ErrorCode.FORMAT_NOT_RAISED, early.code(), early.getMessage());
    old.forEach(node -> assertTrue(early.getMessage().contains(node), early.getMessage()));
  }

  private void finish(
      ClusterProcesses processes, String released, ByssusClient client, int deletedNamespace)
      throws Exception {
    Awaitility.await("every process is of the new release")
        .atMost(LIMIT)
        .ignoreExceptionsMatching(
            e -> e instanceof ByssusClientException c && c.code() == ErrorCode.FORMAT_NOT_RAISED)
        .until(() -> client.admin().finishUpgrade() == Formats.HIGHEST);
    assertEquals("deleted", client.admin().undeleteNamespace(deletedNamespace).name());

    stop(processes, "dispatcher-2");
    processes.runFrom("dispatcher-2", released);
    processes.setEmbedded("dispatcher-2", false);
    processes.start("dispatcher-2");
    Awaitility.await("a process of the old release is refused")
        .atMost(LIMIT)
        .until(() -> processes.process("dispatcher-2").logTail(50).contains("upgrade it"));
    restart(processes, List.of("dispatcher-2"), PRESENT);
  }

  private void restart(ClusterProcesses processes, List<String> nodes, String classPath)
      throws Exception {
    for (String node : nodes) {
      stop(processes, node);
      processes.runFrom(node, classPath);
      processes.setEmbedded(node, classPath.equals(PRESENT) && !ownProcess.test(node));
      processes.start(node);
    }
    processes.awaitServing(nodes, LIMIT);
  }

  private static void stop(ClusterProcesses processes, String node) {
    assertTrue(processes.stop(node, Duration.ofSeconds(30)), node + " ends by itself");
  }
}
