package io.byssus.systemtests.smoke;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.ScanAll;
import io.byssus.client.ScanAllCursor;
import io.byssus.client.StoredRecord;
import io.byssus.client.definitions.GenerationState;
import io.byssus.databases.RedisProcess;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.TestClusterExtension;
import io.byssus.systemtests.Topics;
import io.byssus.systemtests.views.Orders;
import io.byssus.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import redis.clients.jedis.RedisClient;

/**
 * Rows of a MariaDB pass through capture, a view and a sink into Redis, and events become the
 * results of a signal. Every node is a separate process.
 */
@Tag("integration")
@Order(TestClusterExtension.SHARED)
final class PipelineSmokeTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final JsonMapper JSON = new JsonMapper();
  private static final int ORDERS = 20;

  private static final String MIRROR_AND_SIGNAL =
      """
      ---
      apiVersion: byssus/v1
      kind: Sink
      metadata: {name: mirror}
      spec: {from: shop, tables: [shop.customer], namespaces: {}}
      ---
      apiVersion: byssus/v1
      kind: Signal
      metadata: {name: films}
      spec: {topic: visits, id: event.id, where: event.kind == 'film', value: event.bytes}
      """;

  private static final String REDIS_SINK =
      """
      apiVersion: byssus/v1
      kind: Sink
      metadata: {name: cache}
      spec:
        view: orders
        redis: {address: "127.0.0.1:%d", key: "'order:' + key.id"}
      """;

  private static final String SINKS_OF_A_SIGNAL =
      """
      apiVersion: byssus/v1
      kind: Sink
      metadata: {name: copy}
      spec:
        from: Signal/recent
        redis: {address: "127.0.0.1:%1$d", key: "'order:' + key._partition_key"}
      ---
      apiVersion: byssus/v1
      kind: Sink
      metadata: {name: invalidation}
      spec:
        from: Signal/recent
        redis: {address: "127.0.0.1:%1$d", key: "'cached:' + key.user", mode: invalidate, fillTime: 1ms}
      ---
      """;

  private static final String RECENT =
      """
      apiVersion: byssus/v1
      kind: Signal
      metadata: {name: recent}
      spec: {topic: recent, id: event.user, where: "event.user != '%s'", value: "%d", keepFor: 1h}
      """;

  @RegisterExtension static final TestClusterExtension EXTENSION = TestClusterExtension.shared();

  @AutoClose private static Orders database;
  @AutoClose private static Topics topics;
  @AutoClose private static ByssusClient client;

  @BeforeAll
  static void applyDefinitions() throws Exception {
    TestCluster cluster = EXTENSION.cluster();
    Files.writeString(
        cluster.directory().resolve("secrets").resolve("shop"), EmbeddedMariaDb.CAPTURE_PASSWORD);
    database = Orders.start(cluster.directory().resolve("mariadb"), ORDERS);
    topics = new Topics(cluster.kafka());
    client = cluster.client().build();
    topics.create("visits", 2);
    topics.append("visits", 0, visits("ann 1 film 100", "ann 2 page 5", "bob 3 film 7"));
    client.definitions().apply(database.sourceAndOrdersView(2) + MIRROR_AND_SIGNAL);
  }

  /** The definitions would keep writing to the log during later tests. */
  @AfterAll
  static void killReplayer() {
    EXTENSION.cluster().processes().process("replayer-1").kill();
  }

  @Test
  void changedRowsReachAViewAndAMirrorAndEventsReachASignal() throws Exception {
    Map<String, JsonNode> before = database.documents("orders");
    assertEquals(order("customer 2", "region 3", "product 2"), before.get("1"));
    assertTrue(before.containsKey("4"));
    awaitEqual("the view before the changes", before, () -> records("orders"));

    database.execute(
        "INSERT INTO shop.orders VALUES (21, 1, 0, 1)",
        "INSERT INTO shop.line VALUES (21, 1, 2, 1)",
        "UPDATE shop.customer SET name = 'Zoë', region_id = 7 WHERE id = 2",
        "DELETE FROM shop.orders WHERE id = 4");
    // A duplicate of event 1, and an event that is older than those before it.
    topics.append("visits", 1, visits("ann 1 film 100", "ann 0 film 42"));

    Map<String, JsonNode> after = database.documents("orders");
    assertEquals(order("customer 1", "region 2", "product 2"), after.get("21"));
    assertEquals(order("Zoë", "region 7", "product 2"), after.get("1"));
    assertFalse(after.containsKey("4"));
    awaitEqual("the view after the changes", after, () -> records("orders"));
    awaitEqual(
        "the mirror",
        Map.of(
            "1", JSON.readTree("{\"id\":1,\"region_id\":2,\"name\":\"customer 1\",\"revision\":1}"),
            "2", JSON.readTree("{\"id\":2,\"region_id\":7,\"name\":\"Zoë\",\"revision\":1}")),
        () -> records("mirror-customer"));
    awaitEqual(
        "the signal",
        Map.of(
            "ann 2023-09-01T00:00:00.000Z/0", JSON.readTree("{\"value\":42}"),
            "ann 2023-09-01T00:00:01.000Z/1", JSON.readTree("{\"value\":100}"),
            "bob 2023-09-01T00:00:03.000Z/3", JSON.readTree("{\"value\":7}")),
        () -> records("films"));
  }

  /** Separate, because it is skipped if Redis is not installed. The tests change different rows. */
  @Test
  void changedRowsReachRedisThroughTheView() throws Exception {
    try (RedisProcess server = RedisProcess.start(Program.REDIS.require(), anyPort -> List.of());
        RedisClient redis = RedisClient.create("127.0.0.1", server.port())) {
      client.definitions().apply(REDIS_SINK.formatted(server.port()));
      Map<String, JsonNode> before = database.documents("orders");
      assertTrue(before.containsKey("8"));
      awaitEqual("Redis before the changes", before, () -> rows(redis));

      database.execute(
          "INSERT INTO shop.orders VALUES (22, 1, 0, 1)",
          "INSERT INTO shop.line VALUES (22, 1, 1, 1)",
          "UPDATE shop.product SET name = 'mussels' WHERE id = 1",
          "DELETE FROM shop.orders WHERE id = 8");

      Map<String, JsonNode> after = database.documents("orders");
      assertEquals(order("customer 1", "region 2", "mussels"), after.get("22"));
      assertEquals(order("customer 1", "region 2", "mussels"), after.get("2"));
      assertFalse(after.containsKey("8"));
      awaitEqual("Redis after the changes", after, () -> rows(redis));
    }
  }

  @Test
  void redisFollowsASignalThroughExpiryASwitchAndARollback() throws Exception {
    try (RedisProcess server = RedisProcess.start(Program.REDIS.require(), anyPort -> List.of());
        RedisClient redis = RedisClient.create("127.0.0.1", server.port())) {
      redis.set("order:cy", "of another application");
      topics.create("recent", 1);
      // Without a later row that Redis accepts, the dead letter would take half a minute.
      topics.append("recent", 0, recent(Duration.ofSeconds(1), "cy"));
      topics.append("recent", 0, recent(Duration.ZERO, "ann", "bob"));
      client
          .definitions()
          .apply(SINKS_OF_A_SIGNAL.formatted(server.port()) + RECENT.formatted("bob", 1));
      await().until(() -> client.sink("copy").deadLetters(10).size() == 1);
      redis.del("order:cy");
      assertEquals("results.recent", client.sink("copy").deadLetters(1).get(0).table());
      assertEquals(1, client.sink("copy").replayDeadLetters());
      awaitEqual("the replayed letter", values(1, "ann", "cy"), () -> rows(redis));

      // A row that arrives expired never appears, so each attempt lives longer.
      var lifetime = new AtomicInteger(2);
      await()
          .pollInterval(Duration.ofSeconds(1))
          .until(
              () -> {
                Duration age = Duration.ofHours(1).minusSeconds(lifetime.incrementAndGet());
                topics.append("recent", 0, recent(age, "brief" + lifetime));
                return !redis.keys("order:brief*").isEmpty();
              });
      awaitEqual("the expiry", values(1, "ann", "cy"), () -> rows(redis));
      assertTrue(client.sink("copy").deadLetters(10).isEmpty());

      client.definitions().apply(RECENT.formatted("ann", 2));
      awaitEqual("the switch", values(2, "bob", "cy"), () -> rows(redis));

      await()
          .until(
              () ->
                  client.definitions().get("Sink", "invalidation").generations().get(0).state()
                      == GenerationState.SERVING);
      redis.mset("cached:ann", "absent", "cached:bob", "2");
      client.definitions().rollback("Signal", "recent");
      awaitEqual("the rollback", values(1, "ann", "cy"), () -> rows(redis));
      await().until(() -> redis.exists("cached:ann", "cached:bob") == 0);
      client.definitions().delete("Sink", "copy");
      await()
          .until(
              () ->
                  client.definitions().list("Sink").stream()
                      .noneMatch(one -> one.name().equals("copy")));
    }
  }

  private static ConditionFactory await() {
    return Awaitility.await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(250));
  }

  private static List<byte[]> recent(Duration age, String... users) {
    long time = Instant.now().minus(age).toEpochMilli();
    return Stream.of(users)
        .map(user -> "{\"user\":\"%s\",\"time\":%d}".formatted(user, time).getBytes(UTF_8))
        .toList();
  }

  private static Map<String, JsonNode> values(int value, String... users) {
    JsonNode row = JSON.createObjectNode().put("value", value);
    return Stream.of(users).collect(Collectors.toMap(user -> user, user -> row));
  }

  /** Events from "user id kind bytes"; the id is also the second of the event's time. */
  private static List<byte[]> visits(String... visits) {
    String json =
        """
        {"user":"%1$s","id":"%2$s","time":"2023-09-01T00:00:0%2$sZ","kind":"%3$s","bytes":%4$s}
        """;
    return Stream.of(visits)
        .map(visit -> json.formatted((Object[]) visit.split(" ")).getBytes(UTF_8))
        .toList();
  }

  private static JsonNode order(String customer, String region, String product) throws IOException {
    return JSON.readTree(
        """
        {"revision":1,"customer":"%s","region":"%s","lines":[{"number":1,"product":"%s"}]}
        """
            .formatted(customer, region, product));
  }

  private static Map<String, JsonNode> records(String namespace) throws IOException {
    Map<String, JsonNode> records = new TreeMap<>();
    try (ScanAllCursor all = client.namespace(namespace).scanAll(ScanAll.defaults())) {
      for (StoredRecord record : all) {
        String key = record.key().partitionKeyUtf8() + " " + record.key().sortKeyUtf8();
        records.put(key.strip(), JSON.readTree(record.value()));
      }
    }
    return records;
  }

  private static Map<String, JsonNode> rows(RedisClient redis) throws IOException {
    Map<String, JsonNode> rows = new TreeMap<>();
    for (String key : redis.keys("order:*")) {
      // A deleted row keeps its version.
      String row = redis.hget(key, "row");
      if (row != null) {
        rows.put(key.substring("order:".length()), JSON.readTree(row));
      }
    }
    return rows;
  }

  private static void awaitEqual(
      String what, Map<String, JsonNode> expected, Callable<Map<String, JsonNode>> actual) {
    Awaitility.await(what)
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(250))
        // A namespace does not exist until its first generation serves.
        .ignoreExceptionsInstanceOf(ByssusClientException.class)
        .untilAsserted(() -> assertEquals(expected, actual.call()));
  }
}
