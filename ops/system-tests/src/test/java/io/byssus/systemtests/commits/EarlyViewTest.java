package io.byssus.systemtests.commits;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.byssus.client.After;
import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.client.StoredRecord;
import io.byssus.client.definitions.GenerationDescription;
import io.byssus.client.definitions.GenerationState;
import io.byssus.cluster.NodeRole;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.systemtests.Retryable;
import io.byssus.systemtests.TestCluster;
import io.byssus.testkit.dynamodb.DynamoDbServer;
import io.byssus.testkit.dynamodb.FakeDynamoDb;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Views serve while their sources still copy a table that sorts first and takes minutes. */
@Tag("slow")
final class EarlyViewTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int TRANSFERS = 30;
  private static final String SQL =
      """
      {apiVersion: byssus/v1, kind: ChangeSource, metadata: {name: %1$s}, spec: {
        tables: [bank.*], snapshotRowsPerSecond: 20, %1$s: {%2$s, passwordFile: %1$s}}}
      ---
      {apiVersion: byssus/v1, kind: View, metadata: {name: %1$s}, spec: {atomicity: transaction,
        from: %1$s, table: bank.customers, joins: [{many: bank.holdings, by: customer}],
        document: {balances: "row.holdings.map(a, a.balance)"}}}
      ---
      """;
  private static final String OTHERS =
      """
      {apiVersion: byssus/v1, kind: ChangeSource, metadata: {name: aws}, spec: {
        tables: [dynamodb.*], snapshotRowsPerSecond: 2, dynamodb: {region: %s, endpoint: "%s",
          accessKeyIdFile: access-key, secretAccessKeyFile: secret-key}}}
      ---
      {apiVersion: byssus/v1, kind: View, metadata: {name: aws},
        spec: {from: aws, table: dynamodb.products}}
      ---
      {apiVersion: byssus/v1, kind: View, metadata: {name: chained}, spec: {from: View/aws}}
      """;

  private ByssusClient client;

  @Test
  void viewsWaitOnlyForTheirOwnTables() throws Exception {
    TestCluster.with(
        "early-view",
        2,
        config -> config.withNodes(1, 1, 1).withEmbedded(NodeRole.values()).withReplayers(1),
        this::run);
  }

  private void run(TestCluster cluster) throws Exception {
    Path secrets = cluster.directory().resolve("secrets");
    Files.writeString(secrets.resolve("access-key"), DynamoDbServer.ACCESS_KEY);
    Files.writeString(secrets.resolve("secret-key"), DynamoDbServer.SECRET_KEY);
    try (Bank postgres = Bank.postgresql(cluster.directory());
        Bank mariaDb = Bank.mariadb(cluster.directory());
        var dynamoDb = FakeDynamoDb.start();
        ByssusClient opened = cluster.client().readDeadline(TIMEOUT).build()) {
      client = opened;
      String sql = create(postgres) + create(mariaDb);
      String all = sql + create(dynamoDb);
      client.definitions().apply(all);
      for (String view : List.of("postgresql", "mariadb", "aws", "chained")) {
        await(() -> assertTrue(client.namespace(view).get(Key.of("1")).isPresent(), view));
      }
      transfer(postgres);
      transfer(mariaDb);
      for (String source : List.of("postgresql", "mariadb", "aws")) {
        assertEquals(List.of(GenerationState.BUILDING), states("ChangeSource", source), source);
      }
      unusedTopicsDoNotExist(cluster);

      client.definitions().apply(all);
      assertEquals(List.of(GenerationState.SERVING), states("View", "mariadb"));

      // The view's first generation still needs the source's first one after a rollback.
      client.definitions().apply(sql.replace("PerSecond: 20", "PerSecond: 21"));
      transfer(mariaDb);
      var switched = List.of(GenerationState.SERVING, GenerationState.KEPT);
      await(() -> assertEquals(switched, states("View", "mariadb")));
      assertEquals(
          List.of(GenerationState.BUILDING, GenerationState.KEPT),
          states("ChangeSource", "mariadb"));
      client.definitions().rollback("View", "mariadb");
      transfer(mariaDb);
    }
  }

  private static String create(Bank bank) throws Exception {
    bank.execute("CREATE SCHEMA bank");
    bank.execute("CREATE TABLE bank.archive (id INT PRIMARY KEY)");
    bank.execute("CREATE TABLE bank.customers (id INT PRIMARY KEY)");
    bank.execute("CREATE TABLE bank.holdings (id INT PRIMARY KEY, customer INT, balance INT)");
    bank.execute(
        IntStream.range(0, 20_000)
            .mapToObj(id -> "(" + id + ")")
            .collect(Collectors.joining(",", "INSERT INTO bank.archive VALUES ", "")));
    bank.execute("INSERT INTO bank.customers VALUES (1)");
    bank.execute("INSERT INTO bank.holdings VALUES (1, 1, 0), (2, 1, 0)");
    return SQL.formatted(bank.name, bank.settings);
  }

  private static String create(FakeDynamoDb dynamoDb) throws Exception {
    dynamoDb.createTable("archive", "id:N");
    dynamoDb.createTable("products", "id:N");
    for (int id = 0; id < 1_000; id++) {
      dynamoDb.put("archive", "{\"id\":{\"N\":\"" + id + "\"}}");
    }
    dynamoDb.put("products", "{\"id\":{\"N\":\"1\"}}");
    return OTHERS.formatted(DynamoDbServer.REGION, dynamoDb.endpoint());
  }

  /** No read shows half a transfer, and a read that waits shows the last one. */
  private void transfer(Bank bank) throws Exception {
    var now = After.now().withTimeout(Duration.ofMinutes(1));
    int before = balances(client.views().get(bank.name, Key.of("1"), now).orElseThrow())[0];
    for (int i = 0; i < TRANSFERS; i++) {
      bank.execute("BEGIN");
      bank.execute("UPDATE bank.holdings SET balance = balance + 1 WHERE id = 1");
      bank.execute("UPDATE bank.holdings SET balance = balance - 1 WHERE id = 2");
      bank.execute("COMMIT");
      int[] seen = balances(client.namespace(bank.name).get(Key.of("1")).orElseThrow());
      assertEquals(0, seen[0] + seen[1]);
    }
    int after = balances(client.views().get(bank.name, Key.of("1"), now).orElseThrow())[0];
    assertEquals(before + TRANSFERS, after);
  }

  private static int[] balances(StoredRecord document) throws Exception {
    JsonNode balances = new JsonMapper().readTree(document.valueUtf8()).get("balances");
    return new int[] {balances.get(0).asInt(), balances.get(1).asInt()};
  }

  private static void unusedTopicsDoNotExist(TestCluster cluster) {
    var kafka = new KafkaClients(String.join(",", cluster.processes().addresses(NodeRole.KAFKA)));
    try (Topics topics = kafka.topics("test")) {
      Map<String, Integer> own = new TreeMap<>();
      topics.names().stream()
          .filter(name -> name.startsWith("test.views.aws."))
          .forEach(name -> own.put(name.split("\\.", 5)[4], topics.partitions(name).size()));
      assertEquals(Map.of("notifications", 1, "offsets", 1, "results.aws", 1), own);
    }
  }

  private List<GenerationState> states(String kind, String name) {
    return client.definitions().get(kind, name).generations().stream()
        .map(GenerationDescription::state)
        .toList();
  }

  private static void await(ThrowingRunnable assertion) {
    Awaitility.await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(500))
        .ignoreExceptionsMatching(Retryable::isTransientOrAbsent)
        .untilAsserted(assertion);
  }
}
