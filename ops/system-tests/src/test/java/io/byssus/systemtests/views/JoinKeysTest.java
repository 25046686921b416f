package io.byssus.systemtests.views;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.byssus.client.ByssusClient;
import io.byssus.client.definitions.PartDescription;
import io.byssus.cluster.NodeRole;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.systemtests.Retryable;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.signals.BookedTrips;
import io.byssus.systemtests.signals.LiveAggregates;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Joins on unique, binary and collated keys, joins with results, and indexes, through real capture
 * and a real store.
 */
@Tag("slow")
@ResourceLock("change source test.shop")
final class JoinKeysTest {
  private static final String DEFINITIONS =
      """
      apiVersion: byssus/v1
      kind: ChangeSource
      metadata: {name: shop}
      spec:
        mariadb: {address: "127.0.0.1:%d", user: %s, passwordFile: shop}
        tables: [shop.*]
        maskColumns: [shop.card.pan]
        partitions: 2
      ---
      apiVersion: byssus/v1
      kind: Sink
      metadata: {name: mirror}
      spec: {from: shop, tables: [shop.item, shop.card]}
      ---
      apiVersion: byssus/v1
      kind: View
      metadata: {name: invoices}
      spec:
        from: shop
        table: shop.invoice
        partitions: 2
        joins:
          - {one: shop.customer, by: customer_no}
          - {one: shop.coupon, by: code}
          - {many: shop.item, by: invoice_id}
        document:
          customer: row.customer.name
          percent: row.coupon.percent
          items: size(row.item)
          total: sum(row.item.map(i, i.n))
      ---
      apiVersion: byssus/v1
      kind: View
      metadata: {name: filtered}
      spec: {from: shop, table: shop.label, partitions: 1, where: int(row.code) > 0}
      """;

  private static final String SQL =
      """
      SELECT LOWER(HEX(i.id)), JSON_OBJECT('customer', c.name, 'percent', p.percent,
        'items', (SELECT IFNULL(SUM(1), 0) FROM shop.item WHERE invoice_id = i.id),
        'total', (SELECT IFNULL(SUM(n), 0) FROM shop.item WHERE invoice_id = i.id))
      FROM shop.invoice i LEFT JOIN shop.customer c ON c.number = i.customer_no
        LEFT JOIN shop.coupon p ON p.code = i.code
      """;

  @Test
  void documentsEqualSqlThroughChangesARestartARepairAndMigrations() throws Exception {
    TestCluster.with(
        "join-keys",
        4,
        config -> config.withNodes(1, 1, 1).withEmbedded(NodeRole.values()).withReplayers(1),
        this::run);
  }

  private void run(TestCluster cluster) throws Exception {
    Files.writeString(
        cluster.directory().resolve("secrets").resolve("shop"), EmbeddedMariaDb.CAPTURE_PASSWORD);
    try (var database = EmbeddedMariaDb.start(cluster.directory().resolve("mariadb"));
        ByssusClient client = cluster.client().build()) {
      database.execute(
          "CREATE DATABASE shop CHARACTER SET utf8mb4",
          "USE shop",
          "CREATE TABLE customer (id BIGINT PRIMARY KEY, number INT UNIQUE, name TEXT)",
          "CREATE TABLE coupon (code VARCHAR(20) PRIMARY KEY, percent INT)",
          "CREATE TABLE invoice (id BINARY(16) PRIMARY KEY, customer_no INT, code VARCHAR(20),"
              + " FOREIGN KEY (customer_no) REFERENCES customer (number))",
          "CREATE TABLE item (invoice_id BINARY(16), n INT, PRIMARY KEY (invoice_id, n))",
          "CREATE TABLE label (id INT PRIMARY KEY, code TEXT) SELECT 1 AS id, 'x' AS code",
          "CREATE TABLE card (id INT PRIMARY KEY, pan CHAR(9)) SELECT 1 AS id, 'SECRET' AS pan",
          "INSERT INTO customer VALUES (1, 2, 'Ada'), (2, 1, 'Bob')",
          "INSERT INTO coupon VALUES ('Été', 10)",
          "INSERT INTO invoice VALUES (X'01', 1, 'ETE '), (UNHEX(MD5('a')), 2, 'winter')",
          "INSERT INTO item SELECT UNHEX(MD5('a')), seq FROM seq_1_to_10500",
          "INSERT INTO item SELECT X'01', seq FROM seq_1_to_3");
      database.execute(BookedTrips.TABLES);
      database.execute(LiveAggregates.TABLES);
      var indexed = new IndexedView(cluster, client, database);
      client
          .definitions()
          .apply(DEFINITIONS.formatted(database.port(), EmbeddedMariaDb.CAPTURE_USER));
      indexed.apply("number");
      indexed.checkFirstLoad();
      awaitEqual(client, database);

      awaitPart(client, "filtered", part -> part.error().contains("documents are errors"));

      String replayer = cluster.processes().nodes(NodeRole.REPLAYER).get(0);
      cluster.processes().stop(replayer, Duration.ofMinutes(1));
      database.execute(
          "USE shop",
          "SET foreign_key_checks = 0",
          "UPDATE customer SET number = 3 WHERE id = 1",
          "UPDATE customer SET number = 2 WHERE id = 2",
          "UPDATE coupon SET code = 'WINTER'",
          "INSERT INTO invoice VALUES (X'ff00', 3, 'Wínter')",
          "INSERT INTO item VALUES (X'ff00', 5), (X'01', 4)");
      indexed.change();
      cluster.processes().start(replayer);
      awaitEqual(client, database);
      awaitPart(
          client,
          "filtered",
          part -> (part.error() + part.warnings()).contains("documents are errors"));
      var results = new ResultViews(cluster, client);
      indexed.rebuild();

      database.execute("SET sql_log_bin = 0", "DELETE FROM shop.item WHERE n IN (2, 5)");
      long repair =
          client.operations().start("verify", "Sink", "mirror", Map.of("repair", "true")).id();
      client.operations().await(repair, now -> {});
      awaitEqual(client, database);
      results.click();

      database.execute(
          "ALTER TABLE shop.item MODIFY n BIGINT",
          "INSERT INTO shop.item VALUES (X'01', 9007199254740993)");
      awaitEqual(client, database);
      ViewsRun.awaitNoWarnings(client, "invoices");

      BookedTrips.run(client, database);
      LiveAggregates.run(client, database);

      results.rebuild();
      indexed.rollBack();
      database.execute("ALTER TABLE shop.coupon DROP percent");
      results.rollBack();
      awaitPart(client, "invoices", part -> part.error().contains("has no column percent"));

      database.execute(
          "ALTER TABLE shop.card CHANGE pan k CHAR(9), DROP PRIMARY KEY, ADD PRIMARY KEY (k)");
      Awaitility.await()
          .atMost(Duration.ofMinutes(3))
          .pollInterval(Duration.ofMillis(500))
          .until(() -> client.status().health().toString().contains("withholds a table"));
      long check =
          client.operations().start("verify", "Sink", "mirror", Map.of("tables", "shop.card")).id();
      String report = client.operations().await(check, now -> {}).result();
      assertTrue(report.contains("it is withheld") && !report.contains("SECRET"), report);
      results.awaitRemoved();
      indexed.awaitRemoved();
    }
  }

  private static void awaitPart(ByssusClient client, String view, Predicate<PartDescription> test) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(3))
        .ignoreExceptionsInstanceOf(NoSuchElementException.class)
        .until(() -> ViewsRun.serving(client, view).parts().stream().anyMatch(test));
  }

  private static void awaitEqual(ByssusClient client, EmbeddedMariaDb database) throws Exception {
    Map<String, JsonNode> expected = new TreeMap<>();
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(SQL)) {
      while (rows.next()) {
        expected.put(rows.getString(1), new JsonMapper().readTree(rows.getString(2)));
      }
    }
    Awaitility.await()
        .atMost(Duration.ofSeconds(90))
        .pollInterval(Duration.ofMillis(500))
        .ignoreExceptionsMatching(Retryable::isTransientOrAbsent)
        .untilAsserted(() -> assertEquals(expected, ViewsRun.documents(client, "invoices")));
  }
}
