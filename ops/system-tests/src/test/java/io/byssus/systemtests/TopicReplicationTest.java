package io.byssus.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.cluster.NodeRole;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Replication;
import io.byssus.runtime.kafka.Topics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** A definition of every kind, on three brokers that create topics on first use with one copy. */
@Tag("slow")
@ResourceLock("change source test.shop")
final class TopicReplicationTest {
  private static final Replication SAFE = new Replication(3, 2);

  private static final String DEFINITIONS =
      """
      apiVersion: byssus/v1
      kind: ChangeSource
      metadata: {name: shop}
      spec:
        mariadb: {address: "127.0.0.1:%d", user: %s, passwordFile: shop}
        tables: [shop.*]
        partitions: 1
      ---
      apiVersion: byssus/v1
      kind: Sink
      metadata: {name: mirror}
      spec: {from: shop, namespaces: {name: "{table}"}}
      ---
      apiVersion: byssus/v1
      kind: Verification
      metadata: {name: nightly}
      spec: {sink: mirror, every: 24h}
      ---
      apiVersion: byssus/v1
      kind: View
      metadata: {name: pages}
      spec: {from: shop, table: shop.orders, partitions: 1}
      ---
      apiVersion: byssus/v1
      kind: Signal
      metadata: {name: films}
      spec: {topic: visits, id: event.id, partitions: 1}
      ---
      apiVersion: byssus/v1
      kind: Session
      metadata: {name: sessions}
      spec: {topic: visits, id: event.id, gap: 10m, partitions: 1}
      ---
      apiVersion: byssus/v1
      kind: Segment
      metadata: {name: fans}
      spec: {topic: visits, id: event.id, enter: event.id == 1, lasts: 15m, partitions: 1}
      ---
      apiVersion: byssus/v1
      kind: MergeQueue
      metadata: {name: main}
      spec: {repository: "%s", checks: [{name: build, command: "true"}]}
      ---
      apiVersion: byssus/v1
      kind: Connector
      metadata: {name: source}
      spec: {class: "%s", config: {topic: greetings}}
      ---
      apiVersion: byssus/v1
      kind: Connector
      metadata: {name: sink}
      spec:
        class: "%s"
        config: {topics: "greetings,never-written", errors.deadletterqueue.topic.name: rejected}
      """;

  /** Every sort of topic that these definitions lead to. */
  private static final List<String> EXPECTED =
      List.of(
          "test.wal.dead-letter",
          "test.connect.config",
          "test.connect.offset",
          "test.connect.status",
          "test.changes.shop.*.schema-history",
          "test.changes.shop.*.requests",
          "test.changes.shop.*.shop.orders",
          "test.sink.mirror.*.dead-letters",
          "test.views.pages.*.results.pages",
          "test.signals.films.*.dead-letters",
          "test.signals.sessions.*-changelog",
          "test.signals.fans.*-changelog",
          "test.merge-queue.main.events",
          "test.merge-queue.main.*-changelog",
          "visits",
          "greetings",
          "rejected");

  @Test
  void everyTopicIsAsSafeAsTheLogAndOneCommandRaisesOlderOnes() throws Exception {
    TestCluster.with(
        "topic-replication",
        2,
        config ->
            config
                .withNodes(1, 1, 1)
                .withEmbeddedExcept("kafka-1", "kafka-2", "kafka-3")
                .withReplayers(1)
                .withThreeBrokers()
                .withSetting(NodeRole.KAFKA, "auto.create.topics.enable", true),
        cluster -> {
          try (Topics topics = new KafkaClients(cluster.kafka()).topics("test");
              var database = EmbeddedMariaDb.start(cluster.directory().resolve("mariadb"));
              ByssusClient client = cluster.client().build()) {
            applyEveryKind(cluster, database, client);
            String orders = "test.changes.shop.1.shop.orders";
            await(() -> assertTrue(topics.names().contains(orders)));
            // This record becomes a dead letter of the sink.
            OversizedRecords.write(cluster.kafka(), orders, "{\"id\":2}");
            await(() -> assertEquals(List.of(), missing(topics.names())));
            System.out.println("topics: " + new TreeSet<>(topics.names()));
            assertEquals(
                Map.of(),
                Awaitility.await("the brokers can describe the newest topics")
                    .atMost(Duration.ofMinutes(3))
                    .ignoreExceptionsMatching(Retryable::isTransientOrAbsent)
                    .until(() -> unsafe(topics), any -> true));
            repairsTopicsOfAnOlderRelease(cluster, topics);
          }
          cluster
              .processes()
              .nodes(NodeRole.KAFKA)
              .forEach(b -> cluster.processes().process(b).kill());
          long start = System.nanoTime();
          String status = admin(cluster, "status").output();
          assertTrue(
              status.contains("note: the replication of the Kafka topics was not checked"), status);
          assertTrue(
              System.nanoTime() - start < Duration.ofSeconds(30).toNanos(), "status is late");
        });
  }

  private static void applyEveryKind(
      TestCluster cluster, EmbeddedMariaDb database, ByssusClient client) throws IOException {
    Path directory = cluster.directory();
    Files.writeString(directory.resolve("secrets/shop"), EmbeddedMariaDb.CAPTURE_PASSWORD);
    database.execute(
        "CREATE DATABASE shop",
        "CREATE TABLE shop.orders (id INT PRIMARY KEY, note LONGTEXT)",
        "INSERT INTO shop.orders VALUES (1, 'a')");
    client
        .definitions()
        .apply(
            DEFINITIONS.formatted(
                database.port(),
                EmbeddedMariaDb.CAPTURE_USER,
                directory.resolve("main.git"),
                GreetingConnectors.Source.class.getName(),
                GreetingConnectors.Sink.class.getName()));
    client.signals().send("visits", List.of("{\"user\":\"ada\",\"time\":1700000000000,\"id\":1}"));
    // This event becomes a dead letter of the signal.
    client.signals().send("visits", List.of("{\"user\":\"ada\",\"time\":\"never\",\"id\":2}"));
  }

  private static void repairsTopicsOfAnOlderRelease(TestCluster cluster, Topics topics) {
    List<String> older = List.of("test.connect.offset", "visits");
    older.forEach(topic -> lowerToOneCopy(topics, topic));
    await(() -> assertEquals(Set.copyOf(older), unsafe(topics).keySet()));
    String finding =
        "2 Kafka topics with less replication than the log (which has replication factor 3 and"
            + " min.insync.replicas 2): test.connect.offset, visits";
    await(
        () -> {
          CommandResult status = admin(cluster, "status");
          assertTrue(status.output().contains("risk: " + finding), status.output());
          assertTrue(status.output().contains("'byssus admin repair-topics'"), status.output());
          assertEquals(1, status.exitCode());
        });
    String listed = admin(cluster, "repair-topics", "--dry-run", "--json", "--timeout=1m").output();
    assertTrue(listed.contains("{\"topic\":\"visits\",\"replication_factor\":1,"), listed);
    assertEquals(Set.copyOf(older), unsafe(topics).keySet(), "a dry run changes nothing");

    CommandResult repair = admin(cluster, "repair-topics", "--timeout=1m");
    System.out.println(repair.output());
    assertEquals(0, repair.exitCode(), repair.output());
    await(() -> assertEquals(Map.of(), unsafe(topics)));
    await(
        () -> {
          // The cluster has no object store, which is the only finding.
          CommandResult status = admin(cluster, "status", "--json");
          assertEquals(0, status.exitCode(), status.output());
          assertFalse(status.output().contains("replication"), status.output());
        });
  }

  private static void lowerToOneCopy(Topics topics, String topic) {
    topics.configure(topic, Replication.of(1).topicSettings());
    for (TopicPartitionInfo partition : topics.describe(topic).orElseThrow().partitions()) {
      var leader = new NewPartitionReassignment(List.of(partition.leader().id()));
      var change = Map.of(new TopicPartition(topic, partition.partition()), Optional.of(leader));
      Topics.get(topics.admin().alterPartitionReassignments(change).all(), "drop copies");
    }
  }

  private static List<String> missing(Set<String> names) {
    return EXPECTED.stream()
        .filter(pattern -> names.stream().noneMatch(name -> name.matches(pattern)))
        .toList();
  }

  private static Map<String, Replication> unsafe(Topics topics) {
    Map<String, Replication> all = new TreeMap<>();
    for (String name : topics.names()) {
      all.put(name, Topics.replication(topics.describe(name).orElseThrow(), topics.config(name)));
    }
    all.values().removeIf(SAFE::equals);
    return all;
  }

  /** Runs in this JVM, so that a command's duration does not include the start of a process. */
  private static CommandResult admin(TestCluster cluster, String... arguments) {
    List<String> words = new ArrayList<>(List.of("admin"));
    words.addAll(List.of(arguments));
    words.addAll(List.of("--endpoint", cluster.processes().address("dispatcher-1")));
    return CommandResult.run(words, "");
  }

  private static void await(ThrowingRunnable assertion) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(3))
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(assertion);
  }
}
