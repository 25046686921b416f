package io.byssus.systemtests.views;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.byssus.client.ByssusClient;
import io.byssus.cluster.NodeRole;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.systemtests.TestCluster;
import io.byssus.views.spec.ViewNames;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Views and a sink continue where they stopped after Kafka has dropped their groups' offsets.
 * Deleting the groups stands in for a week without replayers.
 */
@Tag("slow")
final class LostOffsetsTest {
  /** More than a page of references, so that a change of their customer goes through the pagers. */
  private static final int ORDERS = 2_500;

  /** Far above what the changes during the stop cause, and far below what a replay causes. */
  private static final int MAX_NEW_RECORDS = 100;

  private static final List<String> VIEWS = List.of("orders", "customers", "accounts");
  private static final String SINK =
      """
      ---
      apiVersion: byssus/v1
      kind: Sink
      metadata: {name: mirror}
      spec: {from: lost-offsets, tables: [shop.account], namespaces: {}}
      """;

  @Test
  void viewsAndSinksProcessOnlyWhatChangedDuringTheStop() throws Exception {
    TestCluster.with(
        "lost-offsets",
        4,
        config -> config.withNodes(1, 1, 1).withEmbedded(NodeRole.values()).withReplayers(1),
        this::run);
  }

  private void run(TestCluster cluster) throws Exception {
    Files.writeString(
        cluster.directory().resolve("secrets").resolve("shop"), EmbeddedMariaDb.CAPTURE_PASSWORD);
    String replayer = cluster.processes().nodes(NodeRole.REPLAYER).get(0);
    try (Orders database = Orders.start(cluster.directory().resolve("mariadb"), ORDERS);
        ByssusClient client = cluster.client().build();
        Topics topics = new KafkaClients(cluster.kafka()).topics("test")) {
      execute(database, "UPDATE shop.orders SET customer_id = 1 WHERE id > 100");
      client.definitions().apply(database.definitions("lost-offsets", 2) + SINK);
      awaitEqual(client, database);
      execute(
          database,
          "DELETE FROM shop.orders WHERE id <= 10",
          "UPDATE shop.customer SET name = 'before the stop' WHERE id = 1",
          "DELETE FROM shop.account WHERE id <= 10");
      awaitEqual(client, database);
      var orders = new ViewNames("test", "orders", ViewsRun.serving(client, "orders").number());
      assertFalse(topics.committed(orders.pagers()).isEmpty());

      assertTrue(cluster.processes().stop(replayer, Duration.ofMinutes(1)));
      deleteGroups(topics);
      long before = viewRecords(topics);
      execute(
          database,
          "DELETE FROM shop.orders WHERE id = 11",
          "UPDATE shop.orders SET customer_id = 2 WHERE id = 12",
          "INSERT INTO shop.line VALUES (13, 2, 1, 1)",
          "DELETE FROM shop.account WHERE id = 11");
      cluster.processes().start(replayer);
      awaitEqual(client, database);

      long written = viewRecords(topics) - before;
      assertTrue(written < MAX_NEW_RECORDS, written + " notifications, pages and documents");
      VIEWS.forEach(view -> requireLittleCarried(client, "View", view));
      requireLittleCarried(client, "Sink", "mirror");

      // The pagers wait for the committed offsets of the workers.
      execute(database, "UPDATE shop.customer SET name = 'after the stop' WHERE id = 1");
      awaitEqual(client, database);

      // Offsets that expired under a release without the backup: a replay ends in the same state.
      assertTrue(cluster.processes().stop(replayer, Duration.ofMinutes(1)));
      deleteGroups(topics);
      topics.delete(topic -> isOfViewOrSink(topic) && topic.endsWith(".offsets"));
      before = viewRecords(topics);
      execute(
          database,
          "DELETE FROM shop.orders WHERE id = 12",
          "DELETE FROM shop.account WHERE id = 12");
      cluster.processes().start(replayer);
      awaitEqual(client, database);
      assertTrue(viewRecords(topics) - before > ORDERS);
    }
  }

  private static void deleteGroups(Topics topics) throws Exception {
    List<String> groups =
        topics.admin().listGroups().all().get().stream()
            .map(GroupListing::groupId)
            .filter(LostOffsetsTest::isOfViewOrSink)
            .toList();
    // Only the view with atomicity: row has indexers, and the one without joins has no pagers.
    assertEquals(
        3L * VIEWS.size() + 1,
        groups.stream().filter(group -> !group.endsWith(".freshness")).count(),
        groups::toString);
    ViewsRun.await(
        "the groups are empty and deleted",
        () -> {
          topics.deleteGroups(groups::contains);
          return true;
        });
  }

  private static boolean isOfViewOrSink(String name) {
    return name.startsWith("test.views.") || name.startsWith("test.sink.");
  }

  /** The sum of the end offsets of all notifications, pages, documents and dead letters. */
  private static long viewRecords(Topics topics) {
    List<TopicPartition> partitions =
        topics.names().stream()
            .filter(topic -> isOfViewOrSink(topic) && !topic.endsWith(".offsets"))
            .flatMap(topic -> topics.partitions(topic).stream())
            .toList();
    return topics.ends(partitions).values().stream().mapToLong(Long::longValue).sum();
  }

  /** Parts count the records that their process has carried since it started. */
  private static void requireLittleCarried(ByssusClient client, String kind, String name) {
    LongSupplier carried =
        () ->
            client.definitions().get(kind, name).serving().orElseThrow().parts().stream()
                .mapToLong(part -> part.records())
                .sum();
    ViewsRun.await(name + " reports its progress", () -> carried.getAsLong() > 0);
    assertTrue(carried.getAsLong() < MAX_NEW_RECORDS, name + " carried " + carried.getAsLong());
  }

  private static void awaitEqual(ByssusClient client, Orders database) throws Exception {
    for (String view : VIEWS) {
      Map<String, JsonNode> expected = database.documents(view);
      ViewsRun.await(
          view + " equals the database", () -> ViewsRun.documents(client, view).equals(expected));
      ViewsRun.awaitFresh(client, view);
    }
    Set<String> accounts = database.documents("accounts").keySet();
    ViewsRun.await(
        "the mirror equals the database",
        () -> ViewsRun.documents(client, "mirror-account").keySet().equals(accounts));
  }

  private static void execute(Orders database, String... statements) throws SQLException {
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement()) {
      for (String sql : statements) {
        statement.executeUpdate(sql);
      }
    }
  }
}
