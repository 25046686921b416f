package io.byssus.systemtests;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.cluster.ClusterProcesses;
import io.byssus.cluster.NodeRole;
import io.byssus.testkit.SmallDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An operator frees one of three replicas' servers, which the others' backlog has filled. */
@Tag("slow")
@Timeout(400)
final class ReclaimSpaceTest {
  private static final String SMALL = "server-1";
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int VALUE_BYTES = 256 << 10;

  @TempDir private Path folder;
  private final SplittableRandom random = new SplittableRandom(1);
  private String endpoint;

  @Test
  void aHaltedServerIsFreedAndEndsEqualToTheOthers() throws Exception {
    try (SmallDisk disk = SmallDisk.mount(folder.resolve("disk"), 40)) {
      Map<String, String> store = Map.of("url", folder.toUri() + "store");
      Files.createDirectory(folder.resolve("store"));
      TestCluster.with(
          "reclaim",
          3,
          shape ->
              shape
                  .withNodes(1, 3, 1)
                  .withStore(store)
                  .withSetting(NodeRole.SERVER, "storage", Map.of("memtables", "16MiB"))
                  .withEmbeddedExcept(SMALL),
          cluster -> {
            try (ByssusClient client = cluster.client().build()) {
              run(cluster.processes(), client, disk);
            }
          });
    }
  }

  private void run(ClusterProcesses processes, ByssusClient client, SmallDisk disk)
      throws Exception {
    endpoint = processes.addresses(NodeRole.DISPATCHER).get(0);
    processes.destroy(SMALL);
    processes.configure(SMALL, Map.of("data", disk.path().resolve("data").toString()));
    processes.start(SMALL);
    processes.awaitServing(SMALL, TIMEOUT);
    client.admin().setReplicas(3);
    awaitCaughtUp();
    write(client, "other", 0, 4);
    write(client, "bulk", 0, 1);
    Instant beforeTheLoad = Instant.now();
    write(client, "bulk", 1, 90);
    await().atMost(TIMEOUT).until(() -> shards().contains("STORAGE_FAILED"));
    processes.stop(SMALL, TIMEOUT);
    disk.fill();
    processes.start(SMALL);
    processes.awaitServing(SMALL, TIMEOUT);

    byssus("n\n", "admin namespaces delete bulk --now").expect(1, "cannot be undone");
    byssus("", "admin namespaces delete bulk --now").expect(2, "--yes is required");
    byssus("y\n", "admin namespaces delete bulk --now").expect(0, "purged 1 namespace");
    byssus("", "admin namespaces undelete bulk").expect(3);
    awaitCaughtUp();
    byssus("", "admin compare").expect(0);
    disk.free();

    write(client, "records", 0, 12);
    awaitCaughtUp();
    disk.fill();
    write(client, "records", 12, 18);
    await()
        .atMost(TIMEOUT)
        .until(
            () -> {
              write(client, "records", 0, 1);
              return shards().contains("STORAGE_FAILED");
            });
    for (int i = 0; i < 18 * 4; i++) {
      client.namespace("records").delete(Key.of("k" + i));
    }
    byssus("", "admin compact --yes").expect(0, "freed about");
    awaitCaughtUp();
    byssus("", "admin compare").expect(0);
    await()
        .atMost(TIMEOUT)
        .until(() -> client.space().usage().servers().get(0).reserveBytes() == 4 << 20);

    var restore = client.backups().restoreNamespace("bulk", beforeTheLoad, "restored");
    client.operations().await(restore.id(), step -> {});
    assertEquals(
        VALUE_BYTES, client.namespace("restored").get(Key.of("k3")).orElseThrow().value().length);
  }

  /** Writes the records of a range of mebibytes, and creates the namespace if it is missing. */
  private void write(ByssusClient client, String name, int fromMib, int toMib) {
    if (client.admin().listNamespaces().stream().noneMatch(each -> each.name().equals(name))) {
      client.admin().createNamespace(name);
    }
    Namespace namespace = client.namespace(name);
    for (int i = fromMib * 4; i < toMib * 4; i++) {
      byte[] value = new byte[VALUE_BYTES];
      random.nextBytes(value);
      namespace.put(Key.of("k" + i), value);
    }
  }

  private String shards() {
    return byssus("", "admin shards").out();
  }

  private void awaitCaughtUp() {
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(
            () -> {
              String shards = shards();
              assertEquals(
                  9, shards.lines().filter(line -> line.contains("caught-up")).count(), shards);
            });
  }

  private CommandResult byssus(String input, String line) {
    List<String> arguments = new ArrayList<>(List.of(line.split(" ")));
    arguments.addAll(List.of("--endpoint", endpoint));
    return CommandResult.run(arguments, input);
  }
}
