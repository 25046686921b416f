package io.byssus.systemtests.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.client.backups.RestoreSettings;
import io.byssus.client.operations.OperationState;
import io.byssus.cluster.NodeRole;
import io.byssus.systemtests.Directories;
import io.byssus.systemtests.TestCluster;
import io.byssus.testkit.FakeS3;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Restores a cluster and a namespace from a store that throttles every read of a data file. */
@Tag("slow")
@Timeout(600)
final class ThrottledRestoreTest {
  private static final String LEADER = "control-plane-1";

  /** More than the attempts of the AWS SDK. */
  private static final int REQUESTS_PER_READ = 6;

  @TempDir Path directory;

  @Test
  void restoresFinishDespiteThrottlingAndARestartOfTheLeader() throws Exception {
    try (FakeS3 s3 = new FakeS3()) {
      Map<String, String> store =
          Map.of(
              "url",
              FakeS3.URL,
              "endpoint",
              s3.endpoint(),
              "credentials-file",
              FakeS3.credentialsFile(directory).toString());
      TestCluster.with(
          "throttled-restore",
          2,
          config -> config.withNodes(1, 1, 1).withEmbedded(NodeRole.values()).withStore(store),
          cluster -> {
            backUpAndLoseDisks(cluster);
            try (ByssusClient client = cluster.client().build()) {
              restore(cluster, client, s3);
            }
          });
    }
  }

  private static void backUpAndLoseDisks(TestCluster cluster) throws Exception {
    try (ClusterOperator operator = new ClusterOperator(cluster);
        ByssusClient client = cluster.client().build()) {
      client.admin().createNamespace("films");
      client.namespace("films").put(Key.of("1"), "Alien");
      operator.backUp();
      for (String node : List.of("dispatcher-1", "server-1", LEADER)) {
        cluster.processes().stop(node, ClusterOperator.TIMEOUT);
        Path data = cluster.directory().resolve(node).resolve("data");
        Directories.delete(data);
        Files.createDirectory(data);
      }
      for (String node : List.of(LEADER, "server-1", "dispatcher-1")) {
        cluster.processes().start(node);
      }
    }
  }

  private static void restore(TestCluster cluster, ByssusClient client, FakeS3 s3)
      throws Exception {
    Map<String, Integer> reads = new ConcurrentHashMap<>();
    var copying = new CompletableFuture<Void>();
    var stopped = new CountDownLatch(1);
    s3.intercept(
        (exchange, key) -> {
          if (exchange.getRequestMethod().equals("PUT") && key.endsWith("/manifest")) {
            copying.complete(null);
            stopped.await();
          } else if (exchange.getRequestMethod().equals("GET")
              && (key.endsWith(".sst") || key.endsWith("/CURRENT"))
              && reads.merge(key, 1, Integer::sum) % REQUESTS_PER_READ != 0) {
            FakeS3.reject(exchange, 503, "SlowDown");
          }
        });
    var settings = new RestoreSettings(FakeS3.URL, "restored", 0, 1, 1, false);
    var backups = client.backups().withDeadline(ClusterOperator.TIMEOUT);
    var restore = CompletableFuture.supplyAsync(() -> backups.restoreCluster(settings, step -> {}));

    CompletableFuture.anyOf(copying, restore).get();
    cluster.processes().stop(LEADER, ClusterOperator.TIMEOUT);
    stopped.countDown();
    cluster.processes().start(LEADER);

    assertEquals(restore.get(), backups.restoreCluster(settings, step -> {}));
    assertEquals("Alien", client.namespace("films").get(Key.of("1")).orElseThrow().valueUtf8());
    try (ClusterOperator operator = new ClusterOperator(cluster)) {
      long id = backups.restoreNamespace("films", operator.backUp(), "copy").id();
      assertEquals(OperationState.SUCCEEDED, client.operations().await(id, step -> {}).state());
    }
  }
}
