package io.byssus.systemtests;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.Acknowledgement;
import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.WriteOptions;
import io.byssus.client.admin.Quota;
import io.byssus.client.admin.ReplicaDescription;
import io.byssus.client.operations.OperationDescription;
import io.byssus.client.operations.OperationState;
import io.byssus.cluster.LocalCluster;
import io.byssus.cluster.LocalClusterConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The store recovers from a full namespace, a failed disk and contradicting requests. */
@Tag("slow")
final class StoreRecoveryTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(100);
  private static final WriteOptions APPLIED =
      WriteOptions.defaults().withAcknowledgement(Acknowledgement.APPLIED);

  @TempDir static Path data;
  private static LocalCluster cluster;
  private static ByssusClient client;

  @BeforeAll
  static void start() throws Exception {
    cluster =
        LocalCluster.start(new LocalClusterConfig(data, OptionalInt.of(3), OptionalInt.of(1), 0));
    client =
        ByssusClient.builder()
            .endpoints(cluster.endpoint())
            .writeDeadline(Duration.ofSeconds(8))
            .build();
  }

  @AfterAll
  static void stop() {
    client.close();
    cluster.close();
  }

  @Test
  void aFullNamespaceAcceptsWritesAgainAfterDeletes() {
    Namespace full = create("full");
    for (int i = 0; i < 100; i++) {
      full.put(Key.of("k" + i), randomBytes(i, 50_000));
    }
    client.admin().setQuota("full", new Quota(0, false, 1 << 20));
    await().atMost(TIMEOUT).until(() -> refusal(full).contains("quota"));
    for (int i = 0; i < 100; i++) {
      full.delete(Key.of("k" + i));
    }
    await().atMost(TIMEOUT).until(() -> refusal(full).isEmpty());
  }

  @Test
  void aDrainNamesTheHaltedReplicaAndFinishesWhenItsDiskWorksAgain() throws Exception {
    Namespace records = create("records");
    List<String> holders = replicas().stream().map(ReplicaDescription::nodeId).toList();
    String broken = holders.get(0);
    Path shard = data.resolve(broken).resolve("data/shards/0");
    Path away = Files.move(shard, data.resolve("away"));
    AtomicInteger written = new AtomicInteger();
    await()
        .atMost(TIMEOUT)
        .until(
            () -> {
              int i = written.getAndIncrement();
              records.put(Key.of("k" + i), randomBytes(i, 1_000_000), APPLIED);
              return replicas().toString().contains("STORAGE_FAILED");
            });

    long drain = client.admin().drainNode(holders.get(1)).id();
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> {
              String shown = operation(drain).toString();
              assertTrue(
                  shown.contains("on " + broken + ", which has halted (STORAGE_FAILED"), shown);
            });
    Files.move(away, shard);
    await().atMost(TIMEOUT).until(() -> operation(drain).state() == OperationState.SUCCEEDED);

    client.admin().undrainNode(holders.get(1));
    assertTrue(replicas().stream().anyMatch(replica -> replica.nodeId().equals(broken)));
    for (int i = 0; i < written.get(); i++) {
      assertArrayEquals(
          randomBytes(i, 1_000_000), records.get(Key.of("k" + i)).orElseThrow().value());
    }
  }

  @Test
  void theLastOfSeveralQuickRequestsWins() {
    String server = replicas().get(0).nodeId();
    for (int i = 0; i < 5; i++) {
      client.admin().drainNode(server);
      assertTrue(isDraining(server));
      client.admin().undrainNode(server);
      assertFalse(isDraining(server));
    }
    for (int replicas : List.of(3, 2, 3, 2)) {
      long earlier = client.operations().list().get(0).id();
      assertTrue(client.admin().setReplicas(replicas).id() > earlier);
    }
    await().atMost(TIMEOUT).until(() -> replicas().size() == 2);
  }

  private static OperationDescription operation(long id) {
    return client.operations().list().stream()
        .filter(one -> one.id() == id)
        .findAny()
        .orElseThrow();
  }

  private static boolean isDraining(String server) {
    return client.admin().listNodes().stream()
        .anyMatch(node -> node.id().equals(server) && node.draining());
  }

  private static List<ReplicaDescription> replicas() {
    return client.admin().listShards().get(0).replicas();
  }

  private static Namespace create(String name) {
    client.admin().createNamespace(name);
    return client.namespace(name);
  }

  private static String refusal(Namespace namespace) {
    try {
      namespace.put(Key.of("probe"), "x");
      return "";
    } catch (ByssusClientException e) {
      return e.getMessage();
    }
  }

  private static byte[] randomBytes(int seed, int size) {
    byte[] bytes = new byte[size];
    new SplittableRandom(seed).nextBytes(bytes);
    return bytes;
  }
}
