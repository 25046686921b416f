package io.byssus.systemtests.views;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.ChangeSubscription;
import io.byssus.client.InvalidRequestException;
import io.byssus.client.changes.ChangeOptions;
import io.byssus.client.definitions.PartDescription;
import io.byssus.client.views.SourceFreshness;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.Topics;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.GroupListing;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * A view joins a segment and a signal to the customers 1 and 2, and a second view reads the first.
 * The steps are separate, so that the definitions are built while the caller waits for others.
 */
final class ResultViews {
  private static final long KEEP_MS = Duration.ofHours(1).toMillis();

  /** It has the name of the change source. */
  private static final String SIGNAL =
      """
      {apiVersion: byssus/v1, kind: Signal, metadata: {name: shop}, spec: {topic: clicks,
        id: event.id, value: "%s", keepFor: 1h, partitions: 1}}
      """;

  private static final String OTHERS =
      """
      ---
      {apiVersion: byssus/v1, kind: Segment, metadata: {name: planners}, spec: {topic: clicks,
        enter: event.id == 'b', lasts: 14d, partitions: 1}}
      ---
      apiVersion: byssus/v1
      kind: View
      metadata: {name: customers}
      spec:
        from: shop
        table: shop.customer
        partitions: 1
        joins:
          - {name: planner, one: Segment/planners, by: id}
          - {name: clicks, many: Signal/shop, descending: true, limit: 3}
      ---
      apiVersion: byssus/v1
      kind: View
      metadata: {name: active}
      spec:
        from: View/customers
        partitions: 1
        where: size(row.clicks) > 0
        document: {summary: "[row.name, row.planner != null, row.clicks.map(c, c.value)]"}
      """;

  private final TestCluster cluster;
  private final ByssusClient client;

  /** Applies the definitions. The signal and the segment have no rows yet. */
  ResultViews(TestCluster cluster, ByssusClient client) {
    this.cluster = cluster;
    this.client = client;
    try (Topics topics = new Topics(cluster.kafka())) {
      topics.create("clicks", 1);
    }
    var refused =
        assertThrows(
            InvalidRequestException.class,
            () ->
                client.definitions().apply(SIGNAL.formatted("1") + OTHERS.replace("t/pl", "t/l")));
    assertTrue(refused.getMessage().contains("there is no Segment lanners"), refused::getMessage);
    client.definitions().apply(SIGNAL.formatted("event.id") + OTHERS);
  }

  /** Sends clicks, of which one has expired and one expires soon. */
  void click() throws Exception {
    awaitActive(Map.of());
    assertEquals(2, ViewsRun.documents(client, "customers").size());
    long now = System.currentTimeMillis();
    send(1, "expired", now - KEEP_MS);
    send(1, "a", now - 1);
    send(1, "b", now);
    awaitActive(ada("b", "a"));

    // Repeated with a longer life if the click expires before it is seen.
    boolean seen = false;
    for (long lifeMs = 4_000; !seen; lifeMs *= 2) {
      assertTrue(lifeMs < 100_000, "the click never reached the view");
      long expiresMs = System.currentTimeMillis() + lifeMs;
      send(2, "c", expiresMs - KEEP_MS);
      seen =
          await()
              .until(
                  () -> ViewsRun.documents(client, "active").containsKey("2"),
                  found -> found || System.currentTimeMillis() > expiresMs);
    }
  }

  /** Checks the expiry and the operations on a view, and begins a rebuild of the signal. */
  void rebuild() {
    awaitActive(ada("b", "a"));
    await()
        .untilAsserted(
            () ->
                assertEquals(
                    List.of("shop", "Segment/planners", "Signal/shop"),
                    client.views().freshness("customers").stream()
                        .filter(source -> source.asOf().isPresent())
                        .map(SourceFreshness::source)
                        .toList()));
    await()
        .until(
            () ->
                ViewsRun.serving(client, "customers").parts().stream()
                    .filter(PartDescription::running)
                    .anyMatch(part -> part.part().equals("expiry of Signal/shop")));
    try (ChangeSubscription changes =
        client.views().watch("customers", ChangeOptions.fromBeginning())) {
      client.views().await("active", "View/customers", changes.next().changes());
    }
    assertEquals("2 documents compared, 0 differ", operate("verify", Map.of()));
    String explained = operate("explain", Map.of("partition_key", "1"));
    assertTrue(explained.contains("Segment/planners 1 (offset "), explained);
    client.definitions().apply(SIGNAL.formatted("event.id + '2'"));
  }

  /** Waits for the rebuilt views, and rolls the signal back. */
  void rollBack() throws Exception {
    await()
        .until(
            () -> {
              Map<String, JsonNode> documents = ViewsRun.documents(client, "active");
              boolean rebuilt = !summaries(documents).equals(ada("b", "a"));
              // A generation serves only once it is complete.
              assertTrue(
                  !rebuilt || summaries(documents).equals(ada("b2", "a2")), documents::toString);
              return rebuilt;
            });
    client.definitions().rollback("Signal", "shop");
    send(1, "d", System.currentTimeMillis());
    awaitActive(ada("d", "b", "a"));
    assertFalse(expiryTopicsAndGroups().isEmpty());
    client.definitions().delete("View", "active");
    client.definitions().delete("View", "customers");
    client.definitions().delete("Segment", "planners");
    client.definitions().delete("Signal", "shop");
  }

  void awaitRemoved() {
    await().untilAsserted(() -> assertEquals(List.of(), expiryTopicsAndGroups()));
  }

  private List<String> expiryTopicsAndGroups() {
    try (var topics = new KafkaClients(cluster.kafka()).topics("test")) {
      var admin = topics.admin();
      return Stream.concat(
              admin.listTopics().names().toCompletionStage().toCompletableFuture().join().stream(),
              admin.listGroups().all().toCompletionStage().toCompletableFuture().join().stream()
                  .map(GroupListing::groupId))
          .filter(name -> name.contains(".signal.shop"))
          .toList();
    }
  }

  private String operate(String kind, Map<String, String> arguments) {
    long id = client.operations().start(kind, "View", "customers", arguments).id();
    return client.operations().await(id, now -> {}).result();
  }

  private void send(int user, String id, long timeMs) throws Exception {
    String event = "{\"user\":\"%d\",\"id\":\"%s\",\"time\":%d}".formatted(user, id, timeMs);
    try (Topics topics = new Topics(cluster.kafka())) {
      topics.append("clicks", 0, List.of(event.getBytes(UTF_8)));
    }
  }

  private static Map<String, String> ada(String... clicks) {
    return Map.of("1", "[\"Ada\",true,[\"" + String.join("\",\"", clicks) + "\"]]");
  }

  private static Map<String, String> summaries(Map<String, JsonNode> documents) {
    return documents.entrySet().stream()
        .collect(
            Collectors.toMap(Map.Entry::getKey, one -> one.getValue().get("summary").toString()));
  }

  private void awaitActive(Map<String, String> expected) {
    await()
        .untilAsserted(
            () -> assertEquals(expected, summaries(ViewsRun.documents(client, "active"))));
  }

  private static ConditionFactory await() {
    return Awaitility.await()
        .atMost(Duration.ofMinutes(3))
        .pollInterval(Duration.ofMillis(500))
        .ignoreExceptionsInstanceOf(ByssusClientException.class);
  }
}
