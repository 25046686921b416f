package io.byssus.systemtests.signals;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.RefusedException;
import io.byssus.client.definitions.Freshness;
import io.byssus.client.definitions.GenerationDescription;
import io.byssus.client.signals.Signal;
import io.byssus.client.signals.SignalQuery;
import io.byssus.cluster.LocalCluster;
import io.byssus.cluster.LocalClusterConfig;
import io.byssus.cluster.NodeRole;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.runtime.kafka.WriteOnceRecord;
import io.byssus.systemtests.GreetingConnectors;
import io.byssus.systemtests.Retryable;
import io.byssus.testkit.FakeSchemaRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What operators, Kafka and a Schema Registry do to the topics of running definitions. */
@Tag("slow")
final class SourceTopicsTest {
  @TempDir private static Path folder;
  private static LocalCluster cluster;
  private static ByssusClient client;
  private static KafkaClients kafka;
  private static Topics topics;

  @BeforeAll
  static void start() throws Exception {
    cluster =
        LocalCluster.start(new LocalClusterConfig(folder, OptionalInt.of(1), OptionalInt.of(1), 0));
    client = ByssusClient.connect(cluster.endpoint());
    kafka = new KafkaClients(cluster.addresses(NodeRole.KAFKA).get(0));
    topics = kafka.topics("local");
  }

  @AfterAll
  static void stop() {
    topics.close();
    client.close();
    cluster.close();
  }

  private static ConditionFactory await() {
    return Awaitility.await()
        .atMost(Duration.ofSeconds(90))
        .pollInterval(Duration.ofMillis(300))
        .ignoreExceptionsMatching(Retryable::isTransientOrAbsent);
  }

  /** A definition that reads the topic of its own name. */
  private static void apply(String kind, String name, String settings) {
    apply(kind, name, name, settings);
  }

  private static GenerationDescription serving(String session) {
    return client.definitions().get("Session", session).serving().orElseThrow();
  }

  private static void apply(String kind, String name, String topic, String settings) {
    client
        .definitions()
        .apply(
            ("{apiVersion: byssus/v1, kind: %s, metadata: {name: %s}, spec: {topic: %s,"
                    + " user: kafka.key, time: kafka.timestamp, partitions: 1, %s}}")
                .formatted(kind, name, topic, settings));
  }

  private static void send(String topic, String user, int count, byte[] value) {
    // Not idempotent, so that it survives a topic that its broker does not host yet.
    try (Producer<byte[], byte[]> producer =
        kafka.producer("test", Map.of("enable.idempotence", false))) {
      for (int i = 0; i < count; i++) {
        var unused = producer.send(new ProducerRecord<>(topic, user.getBytes(UTF_8), value));
      }
    }
  }

  private static void send(String topic, String user, int count) {
    send(topic, user, count, "{}".getBytes(UTF_8));
  }

  private static List<String> values(String name, String user) {
    return client.signals().query(SignalQuery.of(name, user)).get(0).signals().stream()
        .map(Signal::value)
        .toList();
  }

  private static void awaitClosedSession(String name, String user, int count) {
    await()
        .untilAsserted(
            () -> {
              String sessions = values(name, user).toString();
              assertTrue(sessions.endsWith("\"open\":false,\"count\":" + count + "}]"), sessions);
            });
  }

  private static void awaitError(String kind, String name, String error) {
    await()
        .untilAsserted(
            () -> {
              var parts = client.definitions().get(kind, name).current().orElseThrow().parts();
              assertTrue(parts.stream().anyMatch(p -> p.error().contains(error)), parts::toString);
            });
  }

  @Test
  void aTopicThatIsCreatedAgainIsReadWholeAndBlocksARebuild() {
    topics.create("again", 2, Map.of());
    send("again", "ada", 5);
    send("again", "bob", 5);
    apply("Session", "again", "gap: 5s");
    apply("Signal", "each", "again", "value: '1'");
    client
        .definitions()
        .apply(
            "{apiVersion: byssus/v1, kind: Session, metadata: {name: chained}, spec: {signal: each,"
                + " gap: 5s, partitions: 1}}");
    awaitClosedSession("again", "ada", 5);
    awaitClosedSession("chained", "ada", 5);

    // At once, so that the consumer's position is valid in the new topic.
    Topics.get(topics.admin().deleteTopics(List.of("again")).all(), "delete");
    var fewerPartitions = new NewTopic("again", 1, (short) 1);
    Topics.get(topics.admin().createTopics(List.of(fewerPartitions)).all(), "create");
    send("again", "cy", 20);
    awaitClosedSession("again", "cy", 20);
    // Its clock and its freshness have the partitions and the offsets of the deleted topic.
    awaitClosedSession("chained", "cy", 20);
    Instant read = Instant.now();
    await()
        .until(
            () ->
                serving("chained")
                    .freshness()
                    .flatMap(Freshness::asOf)
                    .filter(read::isBefore)
                    .isPresent());
    assertTrue(
        serving("again").parts().toString().contains("unread events of the old one are lost"));
    client.definitions().delete("Session", "chained");
    client.definitions().delete("Signal", "each");

    apply("Session", "again", "gap: 6s");
    awaitError("Session", "again", "was deleted and created again");
    awaitClosedSession("again", "bob", 5);
    client.definitions().delete("Session", "again");
  }

  @Test
  void aSinkConnectorWarnsOfATopicThatIsCreatedAgain() {
    topics.create("exported", 1, Map.of());
    client
        .definitions()
        .apply(
            "{apiVersion: byssus/v1, kind: Connector, metadata: {name: export}, spec: {class: '%s', config: {topics: exported}}}"
                .formatted(GreetingConnectors.Sink.class.getName()));
    String store =
        "local.connect.connector.export."
            + client.definitions().get("Connector", "export").current().orElseThrow().number();
    await().until(() -> WriteOnceRecord.of(kafka, topics, store, "exported").find().isPresent());

    topics.delete("exported"::equals);
    topics.create("exported", 1, Map.of());
    await()
        .until(
            () ->
                client
                    .definitions()
                    .get("Connector", "export")
                    .toString()
                    .contains("topic exported was deleted and created again"));
    client.definitions().delete("Connector", "export");
    await().until(() -> topics.describe(store).isEmpty());
  }

  @Test
  void aCompactedTopicBlocksARebuildOnceEventsAreGone() {
    var partitions = topics.create("compacted", 1, Map.of("cleanup.policy", "compact"));
    send("compacted", "ada", 3);
    apply("Signal", "compacted", "value: '1'");
    await().until(() -> values("compacted", "ada").size() == 3);
    apply("Signal", "compacted", "value: '2'");
    await().until(() -> values("compacted", "ada").toString().contains("2"));

    topics.configure("compacted", Map.of("segment.ms", "1"));
    send("compacted", "bob", 1);
    await().until(() -> !topics.offsets(partitions, OffsetSpec.forTimestamp(0)).containsValue(0L));
    apply("Signal", "compacted", "value: '3'");
    awaitError("Signal", "compacted", "compaction may have removed events");
    assertEquals(3, values("compacted", "ada").size());
    client.definitions().delete("Signal", "compacted");
  }

  @Test
  void eventsWaitForARegistryThatReceivesTheirSchemaLate() throws Exception {
    try (var registry = new FakeSchemaRegistry()) {
      topics.create("framed", 1, Map.of());
      send("framed", "ada", 1);
      apply("Signal", "framed", "schemaRegistry: {url: '" + registry.url() + "'}");
      await().until(() -> values("framed", "ada").size() == 1);
      send("framed", "ada", 2, FakeSchemaRegistry.frame(1, "{}".getBytes(UTF_8)));
      awaitError("Signal", "framed", "does not have the schema yet");
      registry.register("JSON", "{}");
      await().until(() -> values("framed", "ada").size() == 3);
      replaysAnEventWhoseSchemaCameTooLate(registry);
      client.definitions().delete("Signal", "framed");
    }
  }

  private static void replaysAnEventWhoseSchemaCameTooLate(FakeSchemaRegistry registry)
      throws Exception {
    byte[] event = FakeSchemaRegistry.frame(2, "{}".getBytes(UTF_8));
    try (Producer<byte[], byte[]> producer = kafka.producer("test", Map.of())) {
      producer
          .send(
              new ProducerRecord<>(
                  "framed", 0, System.currentTimeMillis() - 60_000, "bob".getBytes(UTF_8), event))
          .get();
    }
    var letters = client.deadLetters("Signal/framed");
    var letter = await().until(() -> letters.list(5), list -> list.size() == 1).get(0);
    assertEquals(
        List.of("framed", "bob", 3L), List.of(letter.table(), letter.key(), letter.offset()));
    assertArrayEquals(event, letters.open(letter.id()).value());
    assertThrows(RefusedException.class, () -> letters.open(letter.id() + 1));

    registry.register("JSON", "{}");
    int rebuilt = client.definitions().rebuild("Signal", "framed").current().orElseThrow().number();

    await().until(() -> values("framed", "bob").size() == 1 && letters.list(5).isEmpty());
    assertEquals(3, values("framed", "ada").size());
    // An edit that is undone must not return to the generation before the replay.
    apply("Signal", "framed", "value: '1'");
    apply("Signal", "framed", "schemaRegistry: {url: '" + registry.url() + "'}");
    assertEquals(
        rebuilt, client.definitions().get("Signal", "framed").current().orElseThrow().number());
  }
}
