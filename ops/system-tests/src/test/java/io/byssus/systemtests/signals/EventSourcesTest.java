package io.byssus.systemtests.signals;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.ResultCondition;
import io.byssus.client.ResultReport;
import io.byssus.client.definitions.GenerationDescription;
import io.byssus.client.definitions.PartDescription;
import io.byssus.client.signals.Signal;
import io.byssus.client.signals.SignalQuery;
import io.byssus.cluster.LocalCluster;
import io.byssus.cluster.LocalClusterConfig;
import io.byssus.cluster.NodeRole;
import io.byssus.kafka.EmbeddedKafka;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.systemtests.Retryable;
import io.byssus.systemtests.docs.MarkdownFile;
import io.byssus.testkit.FakeSchemaRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The examples and failure cases of the manual's page on events, in a cluster. */
@Tag("slow")
final class EventSourcesTest {
  private static final String CLICK =
      """
      {"type":"record","name":"Click","fields":[
        {"name":"user","type":"string"}, {"name":"n","type":"int"}]}\
      """;

  @TempDir private static Path folder;
  private static LocalCluster cluster;
  private static ByssusClient client;
  private static KafkaClients kafka;

  @BeforeAll
  static void installAndStart() throws Exception {
    Path plugin = Files.createDirectories(folder.resolve("local/plugins/mirror"));
    try (Stream<Path> jars = Files.list(Path.of("target", "mirror-plugin"))) {
      for (Path jar : jars.toList()) {
        Files.copy(jar, plugin.resolve(jar.getFileName()));
      }
    }
    start();
  }

  private static void start() throws Exception {
    cluster =
        LocalCluster.start(
            new LocalClusterConfig(
                folder.resolve("local"), OptionalInt.of(1), OptionalInt.of(2), 0));
    client =
        ByssusClient.builder()
            .endpoints(cluster.endpoint())
            .readDeadline(Duration.ofMinutes(1))
            .build();
    kafka = new KafkaClients(cluster.addresses(NodeRole.KAFKA).get(0));
  }

  @AfterAll
  static void stop() {
    client.close();
    cluster.close();
  }

  private static ConditionFactory await() {
    return Awaitility.await()
        .atMost(Duration.ofSeconds(90))
        .pollInterval(Duration.ofMillis(300))
        .ignoreExceptionsMatching(Retryable::isTransientOrAbsent);
  }

  private static String example(String name) throws IOException {
    return MarkdownFile.ofManual("events.md").definition(name);
  }

  private static void apply(String kind, String name, String spec) {
    client
        .definitions()
        .apply(
            "apiVersion: byssus/v1\nkind: %s\nmetadata: {name: %s}\nspec: %s\n"
                .formatted(kind, name, spec));
  }

  private static List<String> values(String name, String user) {
    return client.signals().query(SignalQuery.of(name, user)).get(0).signals().stream()
        .map(Signal::value)
        .toList();
  }

  private static List<PartDescription> parts(String kind, String name) {
    GenerationDescription current = client.definitions().get(kind, name).current().orElseThrow();
    return current.parts();
  }

  @Test
  void aSearchEntersASegmentAndABookingInAnotherTopicLeavesIt() throws IOException {
    try (Topics topics = kafka.topics("local")) {
      topics.create("searches", 3, Map.of());
      topics.create("bookings", 1, Map.of());
    }
    client.definitions().apply(example("searchers"));
    Instant searched = Instant.now().minusSeconds(60);
    String search = "{\"visitor\":%d,\"time\":\"%s\"}";
    client
        .signals()
        .send("searches", List.of(search.formatted(1, searched), search.formatted(2, searched)));
    await()
        .until(
            () ->
                client.signals().isMember("searchers", "1")
                    && client.signals().isMember("searchers", "2"));
    long booked = searched.getEpochSecond() + 30;
    client
        .signals()
        .send("bookings", List.of("{\"guest\":{\"id\":1.0},\"booked\":" + booked + "}"));
    await().until(() -> !client.signals().isMember("searchers", "1"));
    assertTrue(client.signals().isMember("searchers", "2"));
    client.definitions().delete("Segment", "searchers");
  }

  @Test
  void aLatePaymentCorrectsTheDefinitionsThatReadItsJoin() {
    try (Topics topics = kafka.topics("local")) {
      List.of("carts", "payments", "returns").forEach(name -> topics.create(name, 1, Map.of()));
      apply(
          "Signal",
          "carts",
          "{topic: carts, id: event.id, partitions: 2, value: \"{'paid': size(joined) > 0}\", join:"
              + " {topic: payments, by: event.cart, to: event.id, within: 1h, unmatched: true}}");
      apply(
          "Segment",
          "abandoners",
          "{sources: [{signal: carts}, {topic: returns}], enter: '!event.paid', lasts: 7d,"
              + " partitions: 2}");
      apply("Session", "unpaid", "{signal: carts, where: '!event.paid', gap: 1d, partitions: 1}");
      // A payment changes the join key of its cart, and not the key of the result.
      apply(
          "Signal",
          "states",
          "{signal: carts, partitions: 2, value: event.paid, join: {topic: returns, by: event.paid,"
              + " to: event.paid, latest: true, unmatched: true}}");
      long timeMs = System.currentTimeMillis() - 60_000;
      String cart = "{\"user\":\"%s\",\"id\":\"%1$s\",\"time\":%d}";
      client
          .signals()
          .send("carts", List.of(cart.formatted("ada", timeMs), cart.formatted("bob", timeMs)));
      awaitCart("ada", false);

      client.signals().send("payments", List.of("{\"cart\":\"ada\",\"time\":" + timeMs + "}"));
      awaitCart("ada", true);
      awaitCart("bob", false);

      // More partitions than the signal has, which the segment's stores must not depend on.
      var three = Map.of("returns", NewPartitions.increaseTo(3));
      Topics.get(topics.admin().createPartitions(three).all(), "add partitions");
      byte[] event =
          "{\"user\":\"eve\",\"paid\":false,\"time\":%d}".formatted(timeMs).getBytes(UTF_8);
      try (var producer = kafka.producer("test", Map.of("enable.idempotence", false))) {
        Topics.get(producer.send(new ProducerRecord<>("returns", 2, null, event)), "send");
      }
      await().until(() -> client.signals().isMember("abandoners", "eve"));

      client.definitions().delete("Signal", "states");
      client.definitions().delete("Session", "unpaid");
      client.definitions().delete("Segment", "abandoners");
      client.definitions().delete("Signal", "carts");
    }
  }

  private static void awaitCart(String user, boolean paid) {
    await()
        .untilAsserted(
            () -> {
              assertEquals(List.of("{\"value\":" + paid + "}"), values("states", user));
              assertEquals(!paid, client.signals().isMember("abandoners", user));
              assertEquals(paid ? 0 : 1, values("unpaid", user).size());
            });
  }

  @Test
  void theClustersOwnTopicsAreRefused() {
    for (String topic :
        List.of(
            "local.wal", "local.forgotten-users", "local.connect.config", "__consumer_offsets")) {
      for (Runnable refused :
          List.<Runnable>of(
              () -> apply("Signal", "own", "{topic: " + topic + "}"),
              () -> apply("Signal", "own", "{topic: a, join: {within: 1m, topic: " + topic + "}}"),
              () -> client.signals().send(topic, List.of("{}")))) {
        String message = assertThrows(ByssusClientException.class, refused::run).getMessage();
        assertTrue(message.contains("is an internal topic of Byssus"), message);
      }
    }
    client
        .definitions()
        .validate(
            "{apiVersion: byssus/v1, kind: Signal, metadata: {name: own}, spec: {topic:"
                + " local.walks}}");
  }

  @Test
  void mirrorMakerBringsTheCommittedEventsOfAnotherCluster() throws Exception {
    try (EmbeddedKafka remote = EmbeddedKafka.start(folder.resolve("remote"))) {
      var web = new KafkaClients(remote.bootstrapServers());
      try (Topics topics = web.topics("web");
          var producer = web.producer("web", Map.of("transactional.id", "web"))) {
        topics.create("clicks", 2, Map.of());
        producer.initTransactions();
        long time = Instant.now().minusSeconds(60).toEpochMilli();
        for (String page : List.of("/aborted", "/kept")) {
          producer.beginTransaction();
          byte[] click = ("{\"page\":\"" + page + "\"}").getBytes(UTF_8);
          var record = new ProducerRecord<>("clicks", 1, time, "ada".getBytes(UTF_8), click);
          record.headers().add("trace-id", "007".getBytes(UTF_8));
          producer.send(record).get();
          if (page.equals("/kept")) {
            producer.commitTransaction();
          } else {
            producer.abortTransaction();
          }
        }
        client
            .definitions()
            .apply(
                Files.readString(Path.of("src/test/resources/connectors/mirror-maker.yaml"))
                    .formatted(remote.bootstrapServers()));
        await()
            .untilAsserted(
                () ->
                    assertEquals(
                        List.of("{\"page\":\"/kept\",\"trace\":\"007\"}"),
                        values("clicks", "ada"),
                        () -> parts("Connector", "from-web").toString()));
        assertEquals(
            time, client.signals().latest("clicks", "ada", 1).get(0).time().toEpochMilli());
        assertEquals(List.of("clicks"), List.copyOf(topics.admin().listTopics().names().get()));
        var costly =
            SignalQuery.of("clicks", "ada")
                .where("[0,1,2,3,4,5,6,7,8,9].all(a, ".repeat(9) + "true" + ")".repeat(9));
        String message =
            assertThrows(ByssusClientException.class, () -> client.signals().query(costly))
                .getMessage();
        assertTrue(message.contains("exceeds the cost limit"), message);
      } finally {
        client.definitions().delete("Signal", "clicks");
        client.definitions().delete("Connector", "from-web");
      }
    }
  }

  /** Avro: the length and bytes of "ada", then a small int. */
  private static void sendClicks(int schema, byte[] key, int... numbers) {
    try (var producer = kafka.producer("test", Map.of())) {
      for (int n : numbers) {
        byte[] click =
            FakeSchemaRegistry.frame(schema, new byte[] {6, 'a', 'd', 'a', (byte) (2 * n)});
        Topics.get(producer.send(new ProducerRecord<>("avro", key, click)), "send");
      }
    }
  }

  private static void awaitSum(int count, int sum) {
    await()
        .untilAsserted(
            () -> {
              String sessions = values("sums", "ada").toString();
              assertTrue(
                  sessions.endsWith("\"count\":" + count + ",\"n\":" + sum + "}]"), sessions);
            });
  }

  private static void awaitStall(String reason) {
    await()
        .untilAsserted(
            () -> {
              List<PartDescription> parts = parts("Session", "sums");
              assertTrue(parts.stream().anyMatch(p -> p.error().contains(reason)), parts::toString);
            });
  }

  private static List<String> warnings() {
    return parts("Session", "sums").stream().flatMap(part -> part.warnings().stream()).toList();
  }

  private static void awaitDeletedUnread(int lost) {
    await()
        .untilAsserted(
            () -> {
              URI metrics =
                  URI.create(
                      "http://" + cluster.metricsAddresses(NodeRole.REPLAYER).get(0) + "/metrics");
              try (InputStream page = metrics.toURL().openStream()) {
                assertTrue(
                    new String(page.readAllBytes(), UTF_8)
                        .lines()
                        .anyMatch(
                            line ->
                                line.matches(
                                    "byssus_signals_deleted_unread.*sums.* " + lost + ".0")));
              }
              String warning = "deleted offsets " + (46 - lost) + " to 45 of avro-0";
              assertTrue(warnings().toString().contains(warning));
              var report = new ResultReport();
              client.signals().reportTo(report).session("sums", "ada");
              assertEquals(
                  Optional.of(ResultCondition.Code.INPUT_LOST),
                  report.condition().map(ResultCondition::code));
            });
  }

  @Test
  void eventsWaitForTheRegistryAndThoseDeletedMeanwhileAreReported() throws Exception {
    try (var registry = new FakeSchemaRegistry()) {
      try (Topics topics = kafka.topics("local")) {
        topics.create("avro", 1, Map.of());
      }
      Path password = Files.writeString(folder.resolve("local/secrets/registry"), "old\n");
      registry.requireLogin("byssus", "old");
      int first = registry.register("AVRO", CLICK);
      apply(
          "Session",
          "sums",
          ("{topic: avro, time: kafka.timestamp, gap: 1h, partitions: 1,"
                  + " values: [{name: n, compute: sum, of: event.n}],"
                  + " schemaRegistry: {url: '%s', user: byssus, passwordFile: registry}}")
              .formatted(registry.url()));
      sendClicks(first, null, 1);
      awaitSum(1, 1);

      registry.requireLogin("byssus", "new");
      sendClicks(first, null, 2);
      sendClicks(registry.register("AVRO", CLICK), null, 3, 4);
      sendClicks(first, null, 5);
      awaitStall("responded with 401");
      awaitSum(2, 3);
      Files.writeString(password, "new\n");
      awaitSum(5, 15);
      await().until(() -> parts("Session", "sums").stream().allMatch(p -> p.error().isEmpty()));
      assertEquals(List.of(), warnings());

      registry.failWith(503);
      sendClicks(registry.register("AVRO", CLICK), null, 6);
      awaitStall("responded with 503");
      // The replayer keeps only the first of these 8 MB in memory; the others are lost.
      byte[] key = new byte[200_000];
      new Random(1).nextBytes(key);
      sendClicks(first, key, new int[40]);
      sendClicks(first, null, 8);
      try (Topics topics = kafka.topics("local")) {
        var before = Map.of(new TopicPartition("avro", 0), RecordsToDelete.beforeOffset(46));
        Topics.get(topics.admin().deleteRecords(before).all(), "delete records");
      }
      registry.failWith(0);
      String sessions =
          await().until(() -> values("sums", "ada").toString(), all -> all.endsWith(":29}]"));
      int lost = 47 - Integer.parseInt(sessions.replaceAll(".*\"count\":(\\d+).*", "$1"));
      awaitDeletedUnread(lost);
      assertFalse(warnings().toString().contains("could not be read"), warnings()::toString);

      stop();
      start();
      awaitDeletedUnread(lost);
      client.definitions().delete("Session", "sums");
    }
  }
}
