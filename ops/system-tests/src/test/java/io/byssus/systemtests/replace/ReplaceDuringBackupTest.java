package io.byssus.systemtests.replace;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.client.NamespaceLoad;
import io.byssus.client.WriterOptions;
import io.byssus.client.admin.NamespaceDescription;
import io.byssus.client.backups.BackupDescription;
import io.byssus.client.operations.OperationState;
import io.byssus.cluster.LocalBackupConfig;
import io.byssus.cluster.LocalCluster;
import io.byssus.cluster.LocalClusterConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Restores of a namespace that was replaced before and during a backup. */
@Tag("slow")
@Timeout(480)
final class ReplaceDuringBackupTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Key KEY = Key.of("tea");

  @TempDir private Path folder;

  @Test
  void aRestoreServesTheTableThatHadTheNameWhenTheBackupBegan() throws Exception {
    String url;
    try (LocalCluster cluster = LocalCluster.start(config("source"));
        ByssusClient client = connect(cluster)) {
      client.admin().createNamespace("tariffs");
      replace(client, "before");
      Instant before = Instant.now();
      // Without its store, the backup keeps running.
      Path store = folder.resolve("source").resolve("store");
      Files.move(store, folder.resolve("away"));
      long backup = client.backups().create().id();
      replace(client, "during");
      replace(client, "during again");
      Files.move(folder.resolve("away"), store);
      awaitSuccess(client, backup);
      List<BackupDescription> backups = client.backups().list();
      url = backups.stream().filter(each -> !each.scheduled()).findFirst().orElseThrow().url();

      awaitSuccess(client, client.backups().restoreNamespace("tariffs", before, "earlier").id());
      assertEquals("before", client.namespace("earlier").get(KEY).orElseThrow().valueUtf8());
    }

    var fromBackup =
        new LocalBackupConfig(
            Optional.empty(), false, Optional.empty(), Optional.empty(), Optional.of(url));
    try (LocalCluster cluster = LocalCluster.start(config("restored").withBackups(fromBackup));
        ByssusClient client = connect(cluster)) {
      assertEquals("before", client.namespace("tariffs").get(KEY).orElseThrow().valueUtf8());
      assertEquals(
          List.of("tariffs"),
          client.admin().listNamespaces().stream().map(NamespaceDescription::name).toList());
      replace(client, "after");
      client.loads().rollBack("tariffs");
      assertEquals("before", client.namespace("tariffs").get(KEY).orElseThrow().valueUtf8());
    }
  }

  private LocalClusterConfig config(String name) {
    return new LocalClusterConfig(folder.resolve(name), OptionalInt.of(1), OptionalInt.of(2), 0);
  }

  private static ByssusClient connect(LocalCluster cluster) {
    return ByssusClient.builder()
        .endpoints(cluster.endpoint())
        .readDeadline(TIMEOUT)
        .writeDeadline(TIMEOUT)
        .adminDeadline(TIMEOUT)
        .build();
  }

  private static void awaitSuccess(ByssusClient client, long operation) {
    var ended = client.operations().await(operation, progress -> {});
    assertEquals(OperationState.SUCCEEDED, ended.state(), ended::toString);
  }

  private static void replace(ByssusClient client, String value) {
    try (NamespaceLoad load = client.loads().start("tariffs")) {
      load.writer(WriterOptions.defaults()).put(KEY, value);
      load.commit();
    }
  }
}
