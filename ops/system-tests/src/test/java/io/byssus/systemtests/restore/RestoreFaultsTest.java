package io.byssus.systemtests.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.admin.NamespaceSettings;
import io.byssus.client.admin.Quota;
import io.byssus.client.operations.OperationDescription;
import io.byssus.client.operations.OperationState;
import io.byssus.cluster.ClusterProcesses;
import io.byssus.cluster.NodeRole;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.restore.NamespaceHistory.Moment;
import io.byssus.testkit.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Restores a namespace while processes are killed and the object store fails. */
@Tag("slow")
@Timeout(900)
final class RestoreFaultsTest {
  private static final int SHARDS = 3;
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** Slows a restore down to several seconds per shard. */
  private static final Quota SLOW = new Quota(1_000, false, 0);

  private TestCluster cluster;
  private ByssusClient client;
  private Path store;
  private Moment moment;

  @Test
  void aRestoreSurvivesOutagesAndFailsOnlyForPermanentFaults() throws Exception {
    Seed seed = Seed.of("RestoreFaultsTest");
    TestCluster.with(
        "restore-faults",
        SHARDS,
        config ->
            config
                .withNodes(1, 2, 1)
                .withSetting(NodeRole.CONTROL_PLANE, "lease", "3s")
                .withStore(Map.of("url", "file:" + config.directory().resolve("store"))),
        started -> {
          cluster = started;
          store = Files.createDirectory(cluster.directory().resolve("store"));
          try (ByssusClient opened =
              cluster.client().readDeadline(TIMEOUT).writeDeadline(TIMEOUT).build()) {
            client = opened;
            NamespaceHistory history =
                new NamespaceHistory(
                    client, NamespaceSettings.of("source").withMaxVersions(3), seed.random());
            history.write(20_000, 10_000);
            assertEquals(OperationState.SUCCEEDED, end(client.backups().create()).state());
            moment = history.write(2_000, 10_000);
            history.write(2_000, 10_000);

            aKilledServerIsReplaced();
            outagesAreRetried();
            aCancelledRestoreStopsAndDeletesItsFiles();
            aLaterNamespaceWithTheNameIsNotWritten();
            aDamagedObjectIsNamed();
          }
        });
  }

  private void aKilledServerIsReplaced() throws Exception {
    // The last shard takes only seconds, so a restore can finish while this JVM is stalled.
    OperationDescription restore;
    int attempts = 0;
    do {
      restore = awaitOrEnd(startSlowly("killed-" + attempts), now -> now.progress().done() >= 2);
      attempts++;
    } while (restore.state() == OperationState.SUCCEEDED && attempts < 3);
    assertEquals(OperationState.RUNNING, restore.state(), restore.toString());
    String server = restore.nodeId();
    Awaitility.await().until(() -> Files.exists(workDirectory(server)));

    cluster.processes().process(server).kill();
    await(restore, now -> !now.nodeId().isEmpty() && !now.nodeId().equals(server));
    client.admin().setQuota(restore.arguments().get("into"), Quota.NONE);
    restart(server);

    moment.assertRestoredBy(client, restore);
    assertTrue(end(restore).result().contains("an earlier run"), "the restore has resumed");
    assertFalse(Files.exists(workDirectory(server)));
  }

  private void outagesAreRetried() throws Exception {
    ClusterProcesses processes = cluster.processes();
    OperationDescription restore = startWithoutStore("outages");
    client.admin().setQuota("outages", SLOW);
    processes.process("kafka").kill();
    repairStore();
    await(restore, now -> now.progress().step().contains("Kafka has been unavailable"));
    restart("kafka");

    await(restore, now -> now.progress().step().contains("writing"));
    processes.process("dispatcher-1").kill();
    processes.process("control-plane-1").kill();
    restart("control-plane-1");
    restart("dispatcher-1");
    client.admin().setQuota("outages", Quota.NONE);

    moment.assertRestoredBy(client, restore);
  }

  private void aCancelledRestoreStopsAndDeletesItsFiles() throws IOException {
    OperationDescription restore = startWithoutStore("cancelled");
    client.admin().setQuota("cancelled", new Quota(10, false, 0));
    repairStore();
    String server = await(restore, now -> now.progress().step().contains("writing")).nodeId();
    assertTrue(Files.exists(workDirectory(server)));

    client.operations().cancel(restore.id());

    Awaitility.await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> !Files.exists(workDirectory(server)));
  }

  private void aLaterNamespaceWithTheNameIsNotWritten() throws IOException {
    OperationDescription restore = startWithoutStore("replaced");
    client.admin().deleteNamespace("replaced");
    client.admin().createNamespace("replaced");
    repairStore();

    String error = end(restore).error();

    assertTrue(error.contains("was deleted"), error);
    assertFalse(error.contains("can be deleted"), error);
    assertEquals(Map.of(), NamespaceHistory.scan(client.namespace("replaced")));
  }

  private void aDamagedObjectIsNamed() throws IOException {
    try (Stream<Path> objects =
        Files.walk(store.resolve(client.admin().describeCluster().id()).resolve("shards"))) {
      for (Path file :
          objects.filter(path -> path.toString().matches(".*/shards/1/.*sst")).toList()) {
        byte[] bytes = Files.readAllBytes(file);
        bytes[0] ^= 1;
        Files.write(file, bytes);
      }
    }

    String error = end(start("damaged")).error();

    assertTrue(error.matches("object file:.*/shards/1/.*\\.sst is damaged: .*"), error);
    assertTrue(error.endsWith("namespace 'damaged' is incomplete and can be deleted"), error);
  }

  private OperationDescription start(String into) {
    return client.backups().restoreNamespace(moment.namespace(), moment.time(), into);
  }

  private OperationDescription startSlowly(String into) throws IOException {
    OperationDescription restore = startWithoutStore(into);
    client.admin().setQuota(into, SLOW);
    repairStore();
    return restore;
  }

  /** Starts a restore, and returns when it reports that the store is unavailable. */
  private OperationDescription startWithoutStore(String into) throws IOException {
    Files.move(store, store.resolveSibling("store-away"));
    OperationDescription restore = start(into);
    await(restore, now -> now.progress().step().contains(store.toString()));
    return restore;
  }

  private void repairStore() throws IOException {
    Files.move(store.resolveSibling("store-away"), store);
  }

  private void restart(String node) throws Exception {
    cluster.processes().startEmbedded(node);
    cluster.processes().awaitServing(node, TIMEOUT);
  }

  private Path workDirectory(String server) {
    return cluster.directory().resolve(server).resolve("data").resolve("restores");
  }

  private OperationDescription end(OperationDescription operation) {
    return client.operations().await(operation.id(), step -> {});
  }

  /** Waits for a state of an operation, which must not end meanwhile. */
  private OperationDescription await(
      OperationDescription operation, Predicate<OperationDescription> state) {
    OperationDescription found = awaitOrEnd(operation, state);
    assertEquals(OperationState.RUNNING, found.state(), found::toString);
    return found;
  }

  private OperationDescription awaitOrEnd(
      OperationDescription operation, Predicate<OperationDescription> state) {
    return Awaitility.await()
        .atMost(TIMEOUT)
        .until(
            () ->
                client.operations().list().stream()
                    .filter(each -> each.id() == operation.id())
                    .findFirst()
                    .orElseThrow(),
            state.or(now -> now.state() != OperationState.RUNNING));
  }
}
