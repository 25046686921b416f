package io.byssus.systemtests.views;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.byssus.client.After;
import io.byssus.client.ByssusClient;
import io.byssus.client.InvalidRequestException;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.admin.NamespaceSettings;
import io.byssus.cluster.NodeRole;
import io.byssus.databases.PostgresProcess;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.ports.FreePorts;
import io.byssus.systemtests.Retryable;
import io.byssus.systemtests.TestCluster;
import io.byssus.testkit.Program;
import io.byssus.testkit.Seed;
import io.byssus.testkit.dynamodb.DynamoDbServer;
import io.byssus.testkit.dynamodb.FakeDynamoDb;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * One view joins a PostgreSQL table, a MariaDB table, a namespace and a DynamoDB table. The test
 * computes the documents from its own record of the writes.
 */
@Tag("slow")
@ResourceLock("change source test.orders")
final class SourcesJoinTest {
  private static final int ORDERS = 120;
  private static final int CUSTOMERS = 25;
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final List<String> CODES = List.of("tea", "Tea", "tea ", "thé", "pot");
  private static final String DEFINITIONS =
      """
      {apiVersion: byssus/v1, kind: ChangeSource, metadata: {name: orders}, spec: {partitions: 2,
        tables: [public.orders],
        postgresql: {address: "127.0.0.1:%d", database: %s, user: %s, passwordFile: postgres}}}
      ---
      {apiVersion: byssus/v1, kind: ChangeSource, metadata: {name: crm}, spec: {partitions: 2,
        tables: [crm.*], mariadb: {address: "127.0.0.1:%d", user: %s, passwordFile: mariadb}}}
      ---
      {apiVersion: byssus/v1, kind: ChangeSource, metadata: {name: profiles}, spec: {partitions: 2,
        namespace: profiles}}
      ---
      {apiVersion: byssus/v1, kind: ChangeSource, metadata: {name: aws}, spec: {partitions: 2,
        tables: [dynamodb.products], dynamodb: {region: %s, endpoint: "%s",
          accessKeyIdFile: access-key, secretAccessKeyFile: secret-key}}}
      ---
      apiVersion: byssus/v1
      kind: View
      metadata: {name: orders}
      spec:
        from: orders
        table: public.orders
        partitions: 2
        joins:
          - {name: product, from: aws, one: dynamodb.products, by: code}
          - name: customer
            from: crm
            one: crm.customers
            by: customer_id
            joins:
              - name: profile
                from: profiles
                one: namespace.profiles
                by: id
                joins: [{name: friend, from: crm, one: crm.customers, by: friend_id}]
              - {name: fans, from: profiles, many: namespace.profiles, by: friend_id}
        document:
          price: row.product.price
          customer: row.customer.name
          tier: row.customer.profile.tier
          friend: row.customer.profile.friend.name
          fans: row.customer.fans.map(fan, int(fan._partition_key))
      """;

  private record Order(int customer, String code) {}

  private record Profile(int tier, Optional<Integer> friend) {}

  private final Seed seed = Seed.of("SourcesJoinTest");
  private final RandomGenerator random = seed.random();
  private final Map<Integer, Order> orders = new HashMap<>();
  private final Map<Integer, String> customers = new HashMap<>();
  private final Map<Integer, Profile> profiles = new TreeMap<>();
  private final Map<String, String> prices = new HashMap<>();

  @Test
  void documentsEqualAnIndependentComputation() throws Exception {
    TestCluster.with(
        "sources-join",
        2,
        config -> config.withNodes(1, 1, 1).withEmbedded(NodeRole.values()).withReplayers(1),
        this::run);
  }

  private void run(TestCluster cluster) throws Exception {
    Path secrets = cluster.directory().resolve("secrets");
    Files.writeString(secrets.resolve("postgres"), PostgresProcess.CAPTURE_PASSWORD);
    Files.writeString(secrets.resolve("mariadb"), EmbeddedMariaDb.CAPTURE_PASSWORD);
    Files.writeString(secrets.resolve("access-key"), DynamoDbServer.ACCESS_KEY);
    Files.writeString(secrets.resolve("secret-key"), DynamoDbServer.SECRET_KEY);
    try (var postgres =
            PostgresProcess.start(
                Program.POSTGRESQL.require(),
                cluster.directory().resolve("postgres"),
                FreePorts.nextUntilExit());
        var mariaDb = EmbeddedMariaDb.start(cluster.directory().resolve("mariadb"));
        var dynamoDb = FakeDynamoDb.start();
        ByssusClient client =
            cluster.client().readDeadline(TIMEOUT).writeDeadline(TIMEOUT).build()) {
      postgres.execute("CREATE TABLE orders (id int PRIMARY KEY, customer_id bigint, code text)");
      mariaDb.execute(
          "CREATE DATABASE crm", "CREATE TABLE crm.customers (id INT PRIMARY KEY, name TEXT)");
      dynamoDb.createTable("products", "code:S");
      client
          .admin()
          .createNamespace(
              NamespaceSettings.of("profiles").withChangeRetention(Duration.ofHours(1)));
      for (int round = 0; round < 4; round++) {
        for (int i = 0; i < CUSTOMERS; i++) {
          for (int j = 0; j < 3; j++) {
            writeOrder(postgres);
          }
          writeCustomer(mariaDb);
          writeProfile(client.namespace("profiles"));
          writeProduct(dynamoDb);
        }
        if (round == 0) {
          client
              .definitions()
              .apply(
                  DEFINITIONS.formatted(
                      postgres.port(),
                      PostgresProcess.DATABASE,
                      PostgresProcess.CAPTURE_USER,
                      mariaDb.port(),
                      EmbeddedMariaDb.CAPTURE_USER,
                      DynamoDbServer.REGION,
                      dynamoDb.endpoint()));
        }
        Map<String, JsonNode> expected = documents();
        Awaitility.await("round " + round + " of seed " + seed.value())
            .atMost(Duration.ofMinutes(4))
            .pollInterval(Duration.ofMillis(500))
            .ignoreExceptionsMatching(Retryable::isTransientOrAbsent)
            .untilAsserted(() -> assertEquals(expected, ViewsRun.documents(client, "orders")));
      }
      ViewsRun.awaitNoWarnings(client, "orders");

      var other = After.position("profiles", "now").withTimeout(Duration.ofMinutes(1));
      String refusal =
          assertThrows(
                  InvalidRequestException.class,
                  () -> client.views().get("orders", Key.of("1"), other))
              .getMessage();
      assertTrue(refusal.contains("is not a ChangeSource of a SQL database"), refusal);
      writeOrder(postgres);
      writeCustomer(mariaDb);
      client.views().get("orders", Key.of("1"), After.now().withTimeout(Duration.ofMinutes(1)));
      assertEquals(documents(), ViewsRun.documents(client, "orders"));
      writeOrder(postgres);
      writeCustomer(mariaDb);
      var sql =
          After.positions(Map.of("orders", "now", "crm", "now")).withTimeout(Duration.ofMinutes(1));
      client.views().get("orders", Key.of("1"), sql);
      assertEquals(documents(), ViewsRun.documents(client, "orders"));
    }
  }

  private boolean deletes() {
    return random.nextInt(6) == 0;
  }

  private void writeOrder(PostgresProcess postgres) throws Exception {
    int id = random.nextInt(ORDERS);
    if (deletes()) {
      orders.remove(id);
      postgres.execute("DELETE FROM orders WHERE id = " + id);
      return;
    }
    var order = new Order(random.nextInt(CUSTOMERS), CODES.get(random.nextInt(CODES.size())));
    orders.put(id, order);
    postgres.execute(
        ("INSERT INTO orders VALUES (%d, %d, '%s') ON CONFLICT (id)"
                + " DO UPDATE SET customer_id = excluded.customer_id, code = excluded.code")
            .formatted(id, order.customer, order.code));
  }

  private void writeCustomer(EmbeddedMariaDb mariaDb) throws Exception {
    int id = random.nextInt(CUSTOMERS);
    if (deletes()) {
      customers.remove(id);
      mariaDb.execute("DELETE FROM crm.customers WHERE id = " + id);
      return;
    }
    customers.put(id, "name" + random.nextInt(1_000));
    mariaDb.execute(
        "REPLACE INTO crm.customers VALUES (%d, '%s')".formatted(id, customers.get(id)));
  }

  /** The field {@code friend_id} has a different JSON form from record to record. */
  private void writeProfile(Namespace namespace) {
    int id = random.nextInt(CUSTOMERS);
    if (deletes()) {
      profiles.remove(id);
      namespace.delete(Key.of("" + id));
      return;
    }
    int friend = random.nextInt(CUSTOMERS);
    List<String> equal = List.of("%d", "%d.0", "\"%d\"", "\"%d.00\"");
    List<String> unequal = List.of("%d.5", "[%d]", "\"no. %d\"", "null", "");
    boolean matches = random.nextInt(3) > 0;
    List<String> forms = matches ? equal : unequal;
    String value = forms.get(random.nextInt(forms.size())).formatted(friend);
    var profile = new Profile(random.nextInt(5), Optional.of(friend).filter(any -> matches));
    profiles.put(id, profile);
    String field = value.isEmpty() ? "" : ",\"friend_id\":" + value;
    namespace.put(Key.of("" + id), "{\"tier\":" + profile.tier + field + "}");
  }

  private void writeProduct(FakeDynamoDb dynamoDb) throws Exception {
    String code = CODES.get(random.nextInt(CODES.size()));
    String key = "\"code\":{\"S\":\"" + code + "\"}";
    if (deletes()) {
      prices.remove(code);
      dynamoDb.delete("products", "{" + key + "}");
      return;
    }
    prices.put(code, random.nextInt(100) + ".25");
    dynamoDb.put("products", "{" + key + ",\"price\":{\"N\":\"" + prices.get(code) + "\"}}");
  }

  private Map<String, JsonNode> documents() {
    var json = new JsonMapper();
    Map<String, JsonNode> documents = new TreeMap<>();
    orders.forEach(
        (id, order) -> {
          Optional<Integer> customer = Optional.of(order.customer).filter(customers::containsKey);
          Optional<Profile> profile = customer.map(profiles::get);
          Map<String, Object> fields = new HashMap<>();
          fields.put("price", prices.get(order.code));
          fields.put("customer", customers.get(order.customer));
          fields.put("tier", profile.map(Profile::tier).orElse(null));
          fields.put("friend", profile.flatMap(Profile::friend).map(customers::get).orElse(null));
          fields.put(
              "fans",
              profiles.keySet().stream()
                  .filter(fan -> customer.isPresent() && profiles.get(fan).friend.equals(customer))
                  .toList());
          documents.put("" + id, json.valueToTree(fields));
        });
    return documents;
  }
}
