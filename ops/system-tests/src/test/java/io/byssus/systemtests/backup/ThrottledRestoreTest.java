package io.byssus.systemtests.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.BackupsClient;
import io.byssus.client.ByssusClient;
import io.byssus.client.InvalidRequestException;
import io.byssus.client.Key;
import io.byssus.client.RefusedException;
import io.byssus.client.backups.BackupDescription;
import io.byssus.client.backups.RecoveryPreference;
import io.byssus.client.backups.RestoreSettings;
import io.byssus.client.backups.RestoredCluster;
import io.byssus.client.operations.OperationState;
import io.byssus.cluster.NodeRole;
import io.byssus.systemtests.Directories;
import io.byssus.systemtests.TestCluster;
import io.byssus.testkit.Background;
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

/**
 * Restores a cluster and a namespace from a store that throttles every read of a data file. The
 * restored cluster then takes over the original, and a clone of it is fenced.
 */
@Tag("slow")
@Timeout(600)
final class ThrottledRestoreTest {
  private static final String LEADER = "control-plane-1";

  private static final List<String> NODES = List.of("dispatcher-1", "server-1", LEADER);

  /** More than the attempts of the AWS SDK. */
  private static final int REQUESTS_PER_READ = 6;

  @TempDir Path directory;
  private long earlier;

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
            s3.intercept((exchange, key) -> {});
            useAndDeleteEarlierBackups(cluster);
            fenceAClone(cluster);
          });
    }
  }

  private void backUpAndLoseDisks(TestCluster cluster) throws Exception {
    try (ClusterOperator operator = new ClusterOperator(cluster);
        ByssusClient client = cluster.client().build()) {
      client.admin().createNamespace("films");
      client.namespace("films").put(Key.of("1"), "Alien");
      client.admin().createNamespace("deleted");
      client.namespace("deleted").put(Key.of("2"), "Brazil");
      earlier = operator.backUp();
      client.admin().deleteNamespace("deleted");
      operator.backUp();
      client.namespace("films").put(Key.of("2"), "Brazil");
      for (String node : NODES) {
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
          if (exchange.getRequestMethod().equals("PUT") && key.contains("/tail-")) {
            copying.complete(null);
            stopped.await();
          } else if (exchange.getRequestMethod().equals("GET")
              && (key.endsWith(".sst") || key.endsWith("/CURRENT"))
              && reads.merge(key, 1, Integer::sum) % REQUESTS_PER_READ != 0) {
            FakeS3.reject(exchange, 503, "SlowDown");
          }
        });
    var settings = new RestoreSettings(FakeS3.URL, "restored", 0, 1, 1, false, 0);
    var backups = client.backups().withDeadline(ClusterOperator.TIMEOUT);
    var restore = Background.supply(() -> backups.restoreCluster(settings, step -> {}));

    CompletableFuture.anyOf(copying, restore).get();
    cluster.processes().stop(LEADER, ClusterOperator.TIMEOUT);
    stopped.countDown();
    cluster.processes().start(LEADER);

    String restored = restore.get();
    RestoredCluster repeated = backups.restore(settings, step -> {});
    assertEquals(restored, repeated.id());
    assertTrue(repeated.alreadyRestored());
    assertEquals("Alien", client.namespace("films").get(Key.of("1")).orElseThrow().valueUtf8());
    assertEquals("Brazil", client.namespace("films").get(Key.of("2")).orElseThrow().valueUtf8());
    try (ClusterOperator operator = new ClusterOperator(cluster)) {
      long id = backups.restoreNamespace("films", operator.backUp(), "copy").id();
      assertEquals(OperationState.SUCCEEDED, client.operations().await(id, step -> {}).state());
    }
  }

  private void useAndDeleteEarlierBackups(TestCluster cluster) {
    try (ClusterOperator operator = new ClusterOperator(cluster)) {
      BackupsClient backups = operator.client().backups();
      String url =
          ClusterOperator.await("the earlier backups are listed")
              .until(backups::listAll, all -> all.problems().isEmpty())
              .earlier()
              .stream()
              .filter(each -> each.number() == earlier)
              .findAny()
              .orElseThrow()
              .url();
      operator.awaitSuccess(backups.verifyEarlier(url, true));
      operator.awaitSuccess(backups.restoreEarlierNamespace("deleted", url, "found"));
      assertEquals(Map.of(Key.of("2"), "Brazil"), operator.records("found"));
      assertThrows(InvalidRequestException.class, () -> backups.deleteEarlier(url));

      operator.awaitSuccess(backups.takeOver(false));
      operator.awaitSuccess(backups.deleteEarlier(url));

      List<BackupDescription> left =
          ClusterOperator.await("the deleted backup is not listed")
              .until(
                  () -> backups.listAll().earlier(),
                  all -> all.stream().noneMatch(each -> each.url().equals(url)));
      operator.awaitSuccess(backups.verifyEarlier(left.get(left.size() - 1).url(), true));
    }
  }

  /** The clone runs after the original, because a member's address is part of its data. */
  private void fenceAClone(TestCluster cluster) throws Exception {
    try (ClusterOperator operator = new ClusterOperator(cluster)) {
      stop(cluster);
      for (String node : NODES) {
        Directories.copy(operator.data(node), directory.resolve(node));
      }
      operator.start(NODES.toArray(String[]::new));
      long unknownToTheClone = operator.backUp();
      stop(cluster);
      for (String node : NODES) {
        Directories.delete(operator.data(node));
        Directories.copy(directory.resolve(node), operator.data(node));
      }
      operator.start(NODES.toArray(String[]::new));

      BackupsClient backups = operator.client().backups();
      assertTrue(operator.awaitFinding("fenced", "byssus admin take-over").needsAction());
      assertFalse(operator.client().status().health().healthy());
      assertThrows(RefusedException.class, backups::create);
      assertThrows(RefusedException.class, () -> backups.delete(1));
      assertThrows(
          RefusedException.class, () -> backups.recoverLog(RecoveryPreference.NONE, false));

      operator.awaitSuccess(backups.takeOver(false));
      operator.backUp();
      operator.awaitHealthyBackups();
      operator.awaitSuccess(backups.verify(unknownToTheClone, true));
    }
  }

  private static void stop(TestCluster cluster) {
    NODES.forEach(node -> cluster.processes().stop(node, ClusterOperator.TIMEOUT));
  }
}
