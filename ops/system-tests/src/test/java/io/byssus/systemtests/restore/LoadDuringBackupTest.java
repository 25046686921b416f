package io.byssus.systemtests.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.cli.ByssusMain;
import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.client.LoadOptions;
import io.byssus.client.LoadPath;
import io.byssus.client.NamespaceLoad;
import io.byssus.client.backups.RestoreSettings;
import io.byssus.client.backups.RestoredCluster;
import io.byssus.client.operations.OperationDescription;
import io.byssus.cluster.ClusterProcesses;
import io.byssus.cluster.NodeRole;
import io.byssus.cluster.ProcessesConfig;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.backup.ClusterOperator;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Restores a backup and the log after it, when a load from files ended during the backup. */
@Tag("slow")
@Timeout(480)
final class LoadDuringBackupTest {
  private static final int SHARDS = 2;
  private static final int RECORDS = 50;
  private static final String NAME = "tariffs";
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final List<String> NODES = List.of("control-plane-1", "server-1", "dispatcher-1");

  @Test
  void theRestoredClusterServesTheWholeEarlierTableAndCanLoadAgain() throws Exception {
    TestCluster.with(
        "load-during-backup",
        SHARDS,
        config ->
            config
                .withNodes(1, 1, 1)
                .withEmbedded(NodeRole.values())
                .withStore(Map.of("url", "file:" + config.directory().resolve("store"))),
        cluster -> {
          Path store = Files.createDirectories(cluster.directory().resolve("store"));
          Map<Key, String> before = loadBeforeAndDuringABackup(cluster, store);
          restore(cluster, store, before);
        });
  }

  private static void restore(TestCluster original, Path store, Map<Key, String> expected)
      throws Exception {
    Path directory = original.directory().resolve("restored");
    ProcessesConfig config =
        ProcessesConfig.usual(directory, ByssusMain.class.getName())
            .withNodes(1, 1, 1)
            .withEmbedded(NodeRole.values())
            .withStore(directory.resolve("store"));
    for (NodeRole role : List.of(NodeRole.CONTROL_PLANE, NodeRole.SERVER, NodeRole.DISPATCHER)) {
      config = config.withSetting(role, "kafka", Map.of("bootstrap", original.kafka()));
    }
    try (ClusterProcesses restored = new ClusterProcesses(config);
        ByssusClient client =
            ByssusClient.builder()
                .endpoints(restored.addresses(NodeRole.DISPATCHER))
                .adminDeadline(TIMEOUT)
                .readDeadline(TIMEOUT)
                .build()) {
      for (String node : NODES) {
        restored.start(node);
      }
      restored.awaitServing(NODES.get(0), TIMEOUT);
      var settings = new RestoreSettings("file:" + store, "new", 0, 1, 1, false, 2 * SHARDS);

      RestoredCluster result = client.backups().restore(settings, step -> {});

      String notes = String.join("\n", result.notes());
      assertTrue(result.logReplayed(), notes);
      assertEquals(expected, records(client));
      assertTrue(notes.contains("left out: " + NAME), notes);
      assertEquals(load(client, "after"), records(client));
    }
  }

  /** Returns the records of the first load. */
  private static Map<Key, String> loadBeforeAndDuringABackup(TestCluster cluster, Path store)
      throws Exception {
    try (ClusterOperator operator = new ClusterOperator(cluster)) {
      ByssusClient client = operator.client();
      client.admin().createNamespace(NAME);
      Map<Key, String> before = load(client, "before");
      operator.awaitHealthyBackups();
      // A directory in the place of its file keeps the backup running after its snapshots.
      Path backups = store.resolve(client.admin().describeCluster().id()).resolve("backups");
      Path obstacle = Files.createDirectory(backups.resolve("2"));
      OperationDescription backup = client.backups().create();
      assertEquals("2", backup.arguments().get("number"));
      Awaitility.await("the snapshots are uploaded")
          .atMost(TIMEOUT)
          .until(() -> client.operations().list(true), LoadDuringBackupTest::haveAllSnapshots);
      load(client, "during");
      Files.delete(obstacle);
      operator.awaitSuccess(backup);
      return before;
    }
  }

  private static boolean haveAllSnapshots(List<OperationDescription> running) {
    return running.stream()
        .anyMatch(each -> each.kind().equals("backup") && each.progress().done() == SHARDS);
  }

  private static Map<Key, String> load(ByssusClient client, String value) {
    Map<Key, String> records = new TreeMap<>();
    try (NamespaceLoad load =
        client.loads().start(NAME, LoadOptions.defaults().withPath(LoadPath.FILES))) {
      for (int i = 0; i < RECORDS; i++) {
        records.put(Key.of(value + i), value);
      }
      records.forEach(load::put);
      load.commit();
    }
    return records;
  }

  private static Map<Key, String> records(ByssusClient client) {
    Map<Key, String> found = new TreeMap<>();
    NamespaceHistory.scan(client.namespace(NAME))
        .forEach((key, record) -> found.put(key, record.valueUtf8()));
    return found;
  }
}
