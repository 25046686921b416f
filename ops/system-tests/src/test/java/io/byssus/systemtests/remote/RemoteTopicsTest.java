package io.byssus.systemtests.remote;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.definitions.Freshness;
import io.byssus.client.definitions.GenerationDescription;
import io.byssus.client.signals.Signal;
import io.byssus.client.signals.SignalQuery;
import io.byssus.cluster.LocalCluster;
import io.byssus.cluster.LocalClusterConfig;
import io.byssus.cluster.NodeRole;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.systemtests.Retryable;
import io.byssus.systemtests.docs.MarkdownFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The manual's example of another Kafka cluster, and what operators do to that cluster. */
@Tag("slow")
final class RemoteTopicsTest {
  private static final String SOURCE = "KafkaSource";
  private static final String TLS = "tls: {certificateFile: web-ca.pem}";
  private static final String LOGIN =
      TLS + ", sasl: {mechanism: plain, user: byssus, passwordFile: web-plain}";

  @TempDir private static Path folder;
  private static OtherKafka other;
  private static LocalCluster cluster;
  private static ByssusClient client;

  @BeforeAll
  static void start() throws Exception {
    other = new OtherKafka(folder.resolve("other"));
    var config =
        new LocalClusterConfig(folder.resolve("local"), OptionalInt.of(1), OptionalInt.of(1), 0);
    cluster = LocalCluster.start(config);
    other.writeSecrets(folder.resolve("local/secrets"));
    client = ByssusClient.connect(cluster.endpoint());
  }

  @AfterAll
  static void stop() throws Exception {
    client.close();
    cluster.close();
    other.close();
  }

  private static ConditionFactory await() {
    return Awaitility.await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofMillis(300))
        .ignoreExceptionsMatching(Retryable::isTransientOrAbsent);
  }

  private static void apply(String kind, String name, String spec) {
    client
        .definitions()
        .apply(
            "{apiVersion: byssus/v1, kind: %s, metadata: {name: %s}, spec: {%s}}"
                .formatted(kind, name, spec));
  }

  private static void applySource(String name, String address, String settings) {
    apply(SOURCE, name, "addresses: ['" + address + "'], " + settings);
  }

  /** A source, and a signal of its name that reads its topic. */
  private static void copy(String name, String address, String settings) {
    applySource(name, address, settings + ", topics: [" + name + "]");
    apply(
        "Signal",
        name,
        "topic: %s/%1$s, user: kafka.key, time: kafka.timestamp, partitions: 1, value: kafka.partition"
            .formatted(name));
  }

  private static void create(String topic, int partitions) {
    other.topics().create(topic, partitions, Map.of("max.message.bytes", "20000000"));
    other.allow(topic, AclOperation.READ);
  }

  private static void send(
      KafkaClients kafka, String topic, int partition, String user, int count, int bytes) {
    byte[] event = ("{\"page\":\"" + "x".repeat(bytes) + "\"}").getBytes(UTF_8);
    var settings = Map.of("enable.idempotence", false, "max.request.size", 20_000_000);
    try (var producer = kafka.producer("test", settings)) {
      for (int i = 0; i < count; i++) {
        Topics.get(
            producer.send(new ProducerRecord<>(topic, partition, user.getBytes(UTF_8), event)),
            "send");
      }
    }
  }

  private static void send(String topic, int partition, String user, int count) {
    send(other.direct(), topic, partition, user, count, 0);
  }

  private static List<String> values(String name, String user) {
    return client.signals().query(SignalQuery.of(name, user)).get(0).signals().stream()
        .map(Signal::value)
        .toList();
  }

  private static void awaitCount(String name, String user, int count) {
    await()
        .untilAsserted(
            () ->
                assertEquals(
                    count,
                    values(name, user).size(),
                    () -> client.definitions().list().toString()));
  }

  private static GenerationDescription current(String kind, String name) {
    return client.definitions().get(kind, name).current().orElseThrow();
  }

  private static void awaitStatus(String kind, String name, String text) {
    await()
        .untilAsserted(
            () -> {
              GenerationDescription now = current(kind, name);
              String status = now.parts() + " " + now.freshness();
              assertTrue(status.contains(text), status);
            });
  }

  private static Instant asOf(String kind, String name) {
    return current(kind, name).freshness().flatMap(Freshness::asOf).orElse(Instant.EPOCH);
  }

  private static KafkaClients local() {
    return new KafkaClients(cluster.addresses(NodeRole.KAFKA).get(0));
  }

  @Test
  void theManualsExampleReadsCommittedEventsOnceThePasswordIsRight() throws Exception {
    create("clicks", 2);
    long time = Instant.now().minusSeconds(60).toEpochMilli();
    try (var producer = other.direct().producer("web", Map.of("transactional.id", "web"))) {
      producer.initTransactions();
      for (String page : List.of("/aborted", "/kept", "/aborted")) {
        producer.beginTransaction();
        byte[] click = ("{\"page\":\"" + page + "\"}").getBytes(UTF_8);
        var record = new ProducerRecord<>("clicks", 1, time, "ada".getBytes(UTF_8), click);
        record.headers().add("trace-id", "007".getBytes(UTF_8)).add("empty", null);
        producer.send(record).get();
        if (page.equals("/kept")) {
          producer.commitTransaction();
        } else {
          producer.abortTransaction();
        }
      }
    }
    Path password = Files.writeString(folder.resolve("local/secrets/web-password"), "outdated");
    String example = MarkdownFile.ofManual("events.md").definition("web");
    client.definitions().apply(example.replace("kafka.example.org:9093", other.address()));

    awaitStatus(SOURCE, "web", "Kafka rejected the login");
    awaitStatus("Signal", "clicks", "KafkaSource web has not copied topic clicks");
    Files.writeString(password, OtherKafka.PASSWORD);
    awaitCount("clicks", "ada", 1);
    assertEquals(List.of("{\"page\":\"/kept\",\"trace\":\"007\"}"), values("clicks", "ada"));
    assertEquals(time, client.signals().latest("clicks", "ada", 1).get(0).time().toEpochMilli());
    Instant read = Instant.now();
    await().until(() -> asOf("Signal", "clicks").isAfter(read));
    assertEquals(List.of(), List.copyOf(other.topics().admin().listGroups().all().get()));
    String refusal =
        assertThrows(
                ByssusClientException.class,
                () -> client.signals().send("web/clicks", List.of("{}")))
            .getMessage();
    assertTrue(refusal.contains("send events to that cluster"), refusal);

    client.definitions().delete(SOURCE, "web");
    try (Topics topics = local().topics("local")) {
      await()
          .until(
              () -> topics.names().stream().noneMatch(name -> name.contains("kafka-source.web")));
    }

    // The new copy has other offsets, but the events keep their ids.
    client.definitions().apply(example.replace("kafka.example.org:9093", other.address()));
    send(other.direct(), "clicks", 1, "bob", 1, 0);
    awaitCount("clicks", "bob", 1);
    assertEquals(
        List.of("1-2"),
        client.signals().latest("clicks", "ada", 9).stream().map(Signal::id).toList());
  }

  @Test
  void changesOfATopicAreFollowedAndItsLossesAreReported() {
    create("shop", 1);
    send("shop", 0, "ada", 3);
    copy("shop", other.mutualAddress(), TLS + ", clientKeyFile: web-key.pem");
    apply("Session", "visits", "signal: shop, gap: 20s, partitions: 1");
    awaitCount("shop", "ada", 3);

    send(other.direct(), "shop", 0, "large", 1, 8_000_000);
    send(other.direct(), "shop", 0, "large", 1, 9_000_000);
    send("shop", 0, "bob", 1);
    awaitCount("shop", "bob", 1);
    assertEquals(1, values("shop", "large").size());
    awaitStatus("Signal", "shop", "the event at offset 4 of shop/shop-0 was not copied");

    send("shop", 0, "open", 1);
    Instant sessionEnd = Instant.now().plusSeconds(20);
    client.definitions().pause(SOURCE, "shop");
    awaitStatus("Session", "visits", "KafkaSource shop is paused");
    Topics.get(
        other.topics().admin().createPartitions(Map.of("shop", NewPartitions.increaseTo(3))).all(),
        "add partitions");
    send("shop", 2, "added", 1);
    send("shop", 0, "expired", 3);
    var before = Map.of(new TopicPartition("shop", 0), RecordsToDelete.beforeOffset(9));
    Topics.get(other.topics().admin().deleteRecords(before).all(), "delete records");

    await().until(() -> Instant.now().isAfter(sessionEnd.plusSeconds(5)));
    assertTrue(values("visits", "open").toString().contains("\"open\":true"));

    client.definitions().resume(SOURCE, "shop");
    awaitCount("shop", "added", 1);
    assertEquals(List.of("{\"value\":2}"), values("shop", "added"));
    awaitCount("shop", "expired", 1);
    awaitStatus(SOURCE, "shop", "deleted offsets 7 to 8 of shop/shop-0 before they were copied");
    await().until(() -> values("visits", "open").toString().contains("\"open\":false"));

    // At once and with more events, so that the consumer's position is valid in the new topic.
    other.topics().delete("shop"::equals);
    create("shop", 1);
    send("shop", 0, "again", 15);
    awaitStatus("Signal", "shop", "topic shop/shop was deleted and created again on the other");
    send("shop", 0, "last", 1);
    awaitCount("shop", "last", 1);
    assertEquals(
        List.of(15, 3), List.of(values("shop", "again").size(), values("shop", "ada").size()));
  }

  @Test
  void aLogThatWasTruncatedAndHasGrownAgainIsReadFromWhereItDiverges() throws Exception {
    create("cut", 1);
    send("cut", 0, "ada", 3);
    copy("cut", other.address(), LOGIN);
    awaitCount("cut", "ada", 3);
    client.definitions().pause(SOURCE, "cut");
    awaitStatus("Signal", "cut", "KafkaSource cut is paused");

    other.loseRecords(new TopicPartition("cut", 0));
    send("cut", 0, "bob", 5);
    client.definitions().resume(SOURCE, "cut");
    awaitCount("cut", "bob", 5);
    awaitStatus("Signal", "cut", "lost offsets 0 to 2 of cut/cut-0 after they were copied");
    assertEquals(3, values("cut", "ada").size());
  }

  @Test
  void aCopyThatLacksOldEventsDoesNotReplaceAMirrorAndADeletedCopyStopsNoOther() {
    create("orders", 1);
    create("retired", 1);
    send("orders", 0, "ada", 3);
    var before = Map.of(new TopicPartition("orders", 0), RecordsToDelete.beforeOffset(2));
    Topics.get(other.topics().admin().deleteRecords(before).all(), "delete records");
    String settings = "user: kafka.key, time: kafka.timestamp, partitions: 1, topic: ";
    try (Topics topics = local().topics("local")) {
      topics.create("mirrored", 1, Map.of());
      send(local(), "mirrored", 0, "ada", 3, 0);
      apply("Signal", "orders", settings + "mirrored");
      applySource("sales", other.address(), LOGIN + ", topics: [orders, retired]");
      awaitCount("orders", "ada", 3);

      apply("Signal", "orders", settings + "sales/orders");
      awaitStatus(
          "Signal", "orders", "sales/orders had lost its oldest events before it was copied");
      assertEquals(3, values("orders", "ada").size());
      apply("Signal", "orders", settings + "sales/orders, partial: true");
      awaitCount("orders", "ada", 1);
      apply("Signal", "orders", settings + "sales/orders, value: '7'");
      await().untilAsserted(() -> assertEquals(List.of("{\"value\":7}"), values("orders", "ada")));

      other.topics().delete("retired"::equals);
      awaitStatus(SOURCE, "sales", "has no topic retired");
      topics.delete(name -> name.endsWith("kafka-source.sales.retired"));
      Instant deleted = Instant.now();
      await().until(() -> asOf("Signal", "orders").isAfter(deleted));
      send("orders", 0, "bob", 1);
      awaitCount("orders", "bob", 1);

      client.definitions().delete(SOURCE, "sales");
      await().until(() -> topics.names().stream().noneMatch(name -> name.contains("source.sales")));
    }
  }

  @Test
  void aCopyThatHasAGapOrLagsDoesNotReplaceAMirror() {
    String settings = "user: kafka.key, time: kafka.timestamp, partitions: 1, topic: ";
    try (Topics topics = local().topics("local")) {
      topics.create("complete", 1, Map.of());
    }
    send(local(), "complete", 0, "ada", 3, 0);
    apply("Signal", "gaps", settings + "complete");
    create("whole", 1);
    send("whole", 0, "ada", 1);
    // As after compaction, the copy begins at offset 0 and lacks a later one.
    create("thinned", 1);
    send("thinned", 0, "ada", 1);
    send(other.direct(), "thinned", 0, "ada", 1, 9_000_000);
    send("thinned", 0, "ada", 1);
    awaitCount("gaps", "ada", 3);

    applySource("gaps", other.address(), LOGIN + ", topics: [whole, thinned]");
    apply("Signal", "gaps", settings + "gaps/thinned");
    awaitStatus("Signal", "gaps", "may have removed events from the topic gaps/thinned");
    assertEquals(3, values("gaps", "ada").size());

    client.definitions().pause(SOURCE, "gaps");
    awaitStatus("Signal", "gaps", "KafkaSource gaps is behind, because it is paused");
    send("whole", 0, "ada", 3);
    apply("Signal", "gaps", settings + "gaps/whole");
    awaitStatus("Signal", "gaps", "does not copy topic whole");
    await().during(Duration.ofSeconds(8)).until(() -> values("gaps", "ada").size() == 3);
    client.definitions().resume(SOURCE, "gaps");
    awaitCount("gaps", "ada", 4);
  }

  @Test
  void wrongSettingsAreNamedAndAnotherClusterMustBeConfirmed() {
    create("moved", 1);
    send("moved", 0, "ada", 2);
    copy("moved", other.address(), "keepFor: 1d");
    awaitStatus(SOURCE, "moved", "expects TLS; set 'tls'");
    applySource("moved", other.address(), "tls: {}, topics: [moved]");
    awaitStatus(SOURCE, "moved", "unable to find valid certification path");
    applySource("moved", cluster.metricsAddresses(NodeRole.REPLAYER).get(0), "topics: [moved]");
    awaitStatus(SOURCE, "moved", "'addresses'");

    other.topics().create("hidden", 1, Map.of());
    other.topics().create("listed", 1, Map.of());
    other.allow("listed", AclOperation.DESCRIBE);
    other.allow("absent", AclOperation.READ);
    applySource("moved", other.address(), LOGIN + ", topics: [moved, hidden, listed, absent]");
    awaitStatus(SOURCE, "moved", "may not read topic hidden");
    awaitStatus(SOURCE, "moved", "may not read topic listed");
    awaitStatus(SOURCE, "moved", "has no topic absent");
    awaitCount("moved", "ada", 2);
    assertFalse(other.topics().names().contains("absent"));

    // This cluster's own Kafka stands in for a third cluster.
    try (Topics third = local().topics("local")) {
      third.create("moved", 1, Map.of());
      send(local(), "moved", 0, "bob", 3, 0);
      String id = Topics.get(third.admin().describeCluster().clusterId(), "read the id");
      applySource("moved", local().bootstrapServers(), "topics: [moved]");
      awaitStatus(SOURCE, "moved", "or set 'clusterId: " + id + "'");
      assertEquals(List.of(), values("moved", "bob"));
      applySource("moved", local().bootstrapServers(), "topics: [moved], clusterId: '" + id + "'");
      awaitCount("moved", "bob", 3);
      awaitStatus("Signal", "moved", "is now copied from Kafka cluster " + id);
      assertEquals(2, values("moved", "ada").size());
      await().until(() -> client.definitions().get(SOURCE, "moved").serving().isPresent());
    }
  }
}
