package io.byssus.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.ReadOptions;
import io.byssus.cluster.ClusterProcesses;
import io.byssus.cluster.NodeRole;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.replayer.ReplayerConfig;
import io.byssus.replayer.ReplayerMain;
import io.byssus.runtime.config.ConfigReader;
import io.byssus.runtime.node.NodeRuntime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Every client of Kafka that a replayer has logs in with the one configuration, and needs no rights
 * but those that ops/deploy names.
 */
@Tag("slow")
@ResourceLock("change source test.shop")
final class ReplayerLoginTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final String USER = "replayer";
  private static final String PASSWORD = "secret";
  private static final ReadOptions LATEST =
      ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE);

  private static final String DEFINITIONS =
      """
      apiVersion: byssus/v1
      kind: ChangeSource
      metadata: {name: shop}
      spec:
        mariadb: {address: "127.0.0.1:%d", user: %s, passwordFile: shop}
        tables: [shop.*]
      ---
      apiVersion: byssus/v1
      kind: Sink
      metadata: {name: mirror}
      spec:
        from: shop
        namespaces: {name: "{table}"}
      """;

  @Test
  void aReplayerThatLogsInCapturesADatabaseAndRemovesWhatItMade() throws Exception {
    TestCluster.with(
        "login",
        2,
        config -> config.withNodes(1, 1, 1).withEmbedded(NodeRole.values()).withThreeBrokers(),
        cluster -> {
          try (Topics topics = new Topics(cluster.kafka());
              EmbeddedMariaDb database =
                  EmbeddedMariaDb.start(cluster.directory().resolve("mariadb"));
              ByssusClient client = cluster.client().build()) {
            topics.createUser(USER, PASSWORD);
            topics.allowPrefixed(USER, "test.", AclOperation.ALL);
            topics.allowPrefixed(USER, "connect-", AclOperation.ALL);
            database.execute(
                "CREATE DATABASE shop",
                "CREATE TABLE shop.orders (id INT PRIMARY KEY, note LONGTEXT)",
                "INSERT INTO shop.orders VALUES (1, 'a'), (2, 'a')");
            try (NodeRuntime replayer = ReplayerMain.start(config(cluster))) {
              assertTrue(replayer.address().port() > 0);
              client
                  .definitions()
                  .apply(DEFINITIONS.formatted(database.port(), EmbeddedMariaDb.CAPTURE_USER));
              await(() -> assertEquals("{\"id\":1,\"note\":\"a\"}", read(client, "1")));
              await(() -> assertEquals("{\"id\":2,\"note\":\"a\"}", read(client, "2")));
              OversizedRecords.write(
                  cluster.kafka(), "test.changes.shop.1.shop.orders", "{\"id\":2}");
              // Before the update, which could supersede the large row in the sink's batch.
              await(() -> assertTrue(ours(topics).toString().contains("dead-letters")));
              database.execute("UPDATE shop.orders SET note = 'b'");
              await(() -> assertEquals("{\"id\":2,\"note\":\"b\"}", read(client, "2")));
              client.changes("shop").takeSnapshot("shop.orders");

              client.definitions().delete("Sink", "mirror");
              client.definitions().delete("ChangeSource", "shop");
              await(() -> assertEquals(Set.of(), ours(topics)));
            }
          }
        });
  }

  private static ReplayerConfig config(TestCluster cluster) throws IOException {
    ClusterProcesses processes = cluster.processes();
    Path secrets = Files.createDirectories(cluster.directory().resolve("secrets"));
    Files.writeString(secrets.resolve("shop"), EmbeddedMariaDb.CAPTURE_PASSWORD);
    return ConfigReader.read(
        Files.writeString(
            cluster.directory().resolve("replayer.yaml"),
            """
            node-id: replayer-1
            listen: 127.0.0.1:0
            metrics-listen: 127.0.0.1:0
            control-plane: ["%s"]
            secrets: %s
            kafka:
              bootstrap: %s
              properties:
                security.protocol: SASL_PLAINTEXT
                sasl.mechanism: SCRAM-SHA-256
                sasl.jaas.config: >-
                  org.apache.kafka.common.security.scram.ScramLoginModule required
                  username="%s" password="%s";
            """
                .formatted(
                    processes.addresses(NodeRole.CONTROL_PLANE).get(0),
                    secrets,
                    processes.nodes(NodeRole.KAFKA).stream()
                        .map(processes::loginAddress)
                        .collect(Collectors.joining(",")),
                    USER,
                    PASSWORD)),
        ReplayerConfig::read);
  }

  private static String read(ByssusClient client, String id) {
    return client.namespace("orders").get(Key.of(id), LATEST).orElseThrow().valueUtf8();
  }

  private static Set<String> ours(Topics topics) throws Exception {
    return topics.names().stream()
        .filter(name -> name.startsWith("test.changes.") || name.startsWith("test.sink."))
        .collect(Collectors.toSet());
  }

  private static void await(ThrowingRunnable assertion) {
    Awaitility.await()
        .atMost(LIMIT)
        .pollInterval(Duration.ofMillis(200))
        .ignoreExceptionsMatching(Retryable::isTransientOrAbsent)
        .untilAsserted(assertion);
  }
}
