package io.byssus.systemtests.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.client.LoadOptions;
import io.byssus.client.LoadPath;
import io.byssus.client.NamespaceLoad;
import io.byssus.client.ScanAll;
import io.byssus.client.ScanAllCursor;
import io.byssus.cluster.LocalBackupConfig;
import io.byssus.cluster.LocalCluster;
import io.byssus.cluster.LocalClusterConfig;
import io.byssus.cluster.NodeRole;
import io.byssus.runtime.DataDirectory;
import io.byssus.systemtests.TestCluster;
import io.byssus.testkit.Background;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Replicas and restores that reach the end of a load from files without having built it. */
@Tag("slow")
@Timeout(480)
final class LoadRecoveryTest {
  private static final int SHARDS = 2;
  private static final int ROWS = 200;
  private static final String LATE = "server-2";
  private static final List<String> GREEN = List.of("server-3", "server-4");

  @TempDir private Path folder;
  private TestCluster cluster;
  private ClusterOperator operator;
  private ByssusClient client;

  @Test
  void lateReplicasAndRestoresGetTheLoadedRecords() throws Exception {
    TestCluster.with(
        "load-recovery",
        SHARDS,
        config ->
            ClusterOperator.withSchedule(
                ClusterOperator.withDirectoryStore(config)
                    .withNodes(1, 2, 1)
                    .withEmbedded(NodeRole.values()),
                Duration.ofHours(1),
                Duration.ofHours(1)),
        started -> {
          try (ClusterOperator connected = new ClusterOperator(started)) {
            cluster = started;
            operator = connected;
            client = operator.client();
            client.admin().createNamespace("films");
            client.admin().createNamespace("scrap");
            operator.backUp();
            returningAndStandbyReplicasBuildAtTheMark();
            aLostPartIsReplacedByASnapshot();
            aPurgeFreesAReplicaThatLacksAPart();
            aPurgeFreesAReplicaThatLacksDiskSpaceAtTheMark();
            restoreIntoMoreShards(aBuildWaitsForDiskSpace());
          }
        });
  }

  private void returningAndStandbyReplicasBuildAtTheMark() throws Exception {
    stop(LATE);
    load(client, "films", "first");
    operator.start(LATE);
    for (String server : GREEN) {
      cluster.processes().add(server, NodeRole.SERVER);
      cluster.processes().configure(server, Map.of("pool", "green"));
    }
    operator.startEmbedded(GREEN.toArray(String[]::new));
    client.pools().add("green");
    ClusterOperator.await("both pools are ready")
        .until(() -> client.pools().list().stream().allMatch(pool -> pool.readyShards() == SHARDS));
    assertReplicasEqual();
    client.pools().retire("green", false);

    operator.awaitSuccess(client.backups().restoreNamespace("films", Instant.now(), "copy"));
    assertRecords(client, "copy", "first");
  }

  private void aLostPartIsReplacedByASnapshot() throws Exception {
    missLoadAndLoseItsParts("films");
    operator.backUp();
    assertReplicasEqual();
    assertRecords(client, "films", "second");
  }

  private void aPurgeFreesAReplicaThatLacksAPart() throws Exception {
    int id = missLoadAndLoseItsParts("scrap");
    client.admin().deleteNamespace("scrap");
    client.space().purge(List.of(id));
    assertReplicasEqual();
  }

  private void aPurgeFreesAReplicaThatLacksDiskSpaceAtTheMark() throws Exception {
    client.admin().createNamespace("bulky");
    stop(LATE);
    int id = load(client, "bulky", "large");
    cluster.processes().configure(LATE, Map.of("min-free-disk", "1000GiB"));
    operator.start(LATE);
    for (int shard = 0; shard < SHARDS; shard++) {
      operator.awaitHalted(shard, LATE, "STORAGE_FAILED: load " + id + " needs .* disk space .*");
    }
    client.admin().deleteNamespace("bulky");
    client.space().purge(List.of(id));
    assertReplicasEqual();
  }

  private int missLoadAndLoseItsParts(String namespace) throws Exception {
    stop(LATE);
    int id = load(client, namespace, "second");
    String clusterId = client.admin().describeCluster().id();
    DataDirectory.deleteTree(operator.store().resolve(Path.of(clusterId, "loads", "" + id)));
    operator.start(LATE);
    for (int shard = 0; shard < SHARDS; shard++) {
      operator.awaitHalted(shard, LATE, "NEEDS_SNAPSHOT: the parts of load " + id + " are .*");
    }
    return id;
  }

  /** Returns the URL of a backup that was taken during the build. */
  private String aBuildWaitsForDiskSpace() throws Exception {
    restart(LATE, Map.of("min-free-disk", "1000GiB"));
    CompletableFuture<Integer> loaded = Background.supply(() -> load(client, "films", "third"));
    ClusterOperator.await("the load names the server without space")
        .until(
            () ->
                client.operations().list().stream()
                    .map(each -> each.progress().step())
                    .anyMatch(step -> step.matches(".*" + LATE + ".* disk space .*")));
    long number = operator.backUp();
    assertRecords(client, "films", "second");
    restart(LATE, Map.of());
    loaded.get();
    assertReplicasEqual();
    assertRecords(client, "films", "third");
    return client.backups().list().stream()
        .filter(backup -> backup.number() == number)
        .findAny()
        .orElseThrow()
        .url();
  }

  private void restoreIntoMoreShards(String url) throws Exception {
    var config =
        new LocalClusterConfig(folder, OptionalInt.of(1), OptionalInt.of(2 * SHARDS), 0)
            .withBackups(
                new LocalBackupConfig(
                    Optional.empty(), false, Optional.empty(), Optional.empty(), Optional.of(url)));
    try (LocalCluster restored = LocalCluster.start(config);
        ByssusClient other =
            ByssusClient.builder()
                .endpoints(restored.endpoint())
                .readDeadline(ClusterOperator.TIMEOUT)
                .adminDeadline(ClusterOperator.TIMEOUT)
                .build()) {
      assertEquals(2 * SHARDS, other.admin().listShards().size());
      assertRecords(other, "films", "second");
      load(other, "films", "fourth");
      assertRecords(other, "films", "fourth");
    }
  }

  private void stop(String server) {
    assertTrue(cluster.processes().stop(server, ClusterOperator.TIMEOUT));
  }

  private void restart(String server, Map<String, ?> settings) throws Exception {
    stop(server);
    cluster.processes().configure(server, settings);
    operator.start(server);
    operator.awaitSettled();
  }

  private void assertReplicasEqual() throws InterruptedException {
    operator.awaitSettled();
    String result = operator.awaitSuccess(client.pools().compare()).result();
    assertTrue(result.contains(SHARDS + " equal, 0 different, 0 not fully compared"), result);
  }

  private static int load(ByssusClient client, String namespace, String value) {
    LoadOptions files = LoadOptions.defaults().withPath(LoadPath.FILES);
    try (NamespaceLoad load = client.loads().start(namespace, files)) {
      rows(value).forEach(load::put);
      load.commit();
      return load.staging().id();
    }
  }

  private static Map<Key, String> rows(String value) {
    Map<Key, String> rows = new HashMap<>();
    for (int i = 0; i < ROWS; i++) {
      rows.put(Key.of(value + i), value);
    }
    return rows;
  }

  private static void assertRecords(ByssusClient client, String namespace, String value) {
    Map<Key, String> found = new HashMap<>();
    try (ScanAllCursor all = client.namespace(namespace).scanAll(ScanAll.defaults())) {
      all.forEach(each -> found.put(each.key(), each.valueUtf8()));
    }
    assertEquals(rows(value), found);
  }
}
