package io.byssus.systemtests.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.demo.planners.PlannersGraph;
import io.byssus.demo.planners.WebhookReceiver;
import io.byssus.proto.views.v1.FindRequest;
import io.byssus.proto.views.v1.ViewServiceGrpc;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.Topics;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The definitions that need format 4: aggregates, definitions that read their results, an index and
 * both kinds of webhook. They use the change source of the {@link Workload}.
 *
 * <p>Each step changes one of customer 1's two purchases and adds a search, so the new totals
 * depend on the state from earlier steps. Customer 2 never changes.
 */
final class GraphWorkload implements AutoCloseable {
  static final int FORMAT = 4;

  private static final String DEFINITIONS =
      """
      apiVersion: byssus/v1
      kind: Aggregate
      metadata: {name: searching}
      spec:
        topic: searches
        id: event.id
        over: [1d]
        values: [{name: cities, compute: distinct, of: event.city}]
        partitions: 1
      ---
      apiVersion: byssus/v1
      kind: Aggregate
      metadata: {name: spending}
      spec:
        from: shop
        table: shop.purchases
        by: row.customer_id
        values: [{name: total, compute: sum, of: row.price}]
        partitions: 1
      ---
      apiVersion: byssus/v1
      kind: View
      metadata: {name: buyers}
      spec:
        from: shop
        table: shop.customers
        joins: [{name: spending, one: Aggregate/spending, by: id}]
        document: {total: row.spending.total}
        indexes: [{name: by-total, orderBy: {total: number}}]
        partitions: 1
      ---
      apiVersion: byssus/v1
      kind: Segment
      metadata: {name: generous}
      spec: {from: Aggregate/spending, while: row.total > 100, partitions: 1}
      ---
      apiVersion: byssus/v1
      kind: Sink
      metadata: {name: nudge}
      spec:
        from: Segment/generous
        webhook: {url: "%1$s/nudge", secretFile: hook}
      ---
      apiVersion: byssus/v1
      kind: Sink
      metadata: {name: scores}
      spec:
        from: shop
        tables: [shop.purchases]
        webhook: {url: "%1$s/score", secretFile: hook, store: true}
      ---
      """;

  private final ByssusClient client;
  private final Workload workload;
  private final WebhookReceiver receiver;
  private int step;

  GraphWorkload(TestCluster cluster, ByssusClient client, Workload workload) throws IOException {
    this.client = client;
    this.workload = workload;
    try (Topics topics = new Topics(cluster.kafka())) {
      topics.create("searches", 1);
    }
    receiver = new WebhookReceiver(cluster.directory().resolve("secrets"));
  }

  String definitions() {
    return DEFINITIONS.formatted(receiver.url());
  }

  void createTable() {
    workload.sql(
        "CREATE TABLE shop.purchases (id INT PRIMARY KEY, customer_id INT, price INT)",
        "INSERT INTO shop.purchases VALUES (1, 1, 0), (2, 2, 50), (3, 1, 10)");
  }

  /** Changes the inputs. Customer 1 enters the segment in odd steps, and leaves it in even ones. */
  void advance() {
    step++;
    workload.sql("UPDATE shop.purchases SET price = " + price() + " WHERE id = 1");
    String search =
        "{\"id\": %d, \"user\": \"ann\", \"city\": \"%s\", \"time\": %d}"
            .formatted(step, isMember() ? "Oslo" : "Rome", Instant.now().toEpochMilli());
    client.signals().send("searches", List.of(search));
  }

  /** Asserts that every definition has the results of the current step. */
  void assertResults() {
    assertEquals(
        "{\"count_1d\":%d,\"cities_1d\":%d}".formatted(step, Math.min(step, 2)),
        client.signals().values("searching", "ann").values());
    int total = price() + 10;
    assertEquals(
        List.of("{\"count\":2,\"total\":" + total + "}", "{\"count\":1,\"total\":50}"),
        List.of(
            client.signals().values("spending", "1").values(),
            client.signals().values("spending", "2").values()));
    assertEquals(
        isMember() ? List.of(50, total) : List.of(total, 50),
        ViewServiceGrpc.newBlockingStub(workload.channel())
            .withWaitForReady()
            .withDeadlineAfter(Duration.ofSeconds(30))
            .find(FindRequest.newBuilder().setView("buyers").setIndex("by-total").build())
            .getDocumentsList()
            .stream()
            .map(document -> PlannersGraph.json(document.getJson()).path("total").asInt())
            .toList(),
        "the index");
    assertEquals(
        IntStream.rangeClosed(1, step).mapToObj(each -> each % 2 == 1).toList(),
        receiver.states(1).stream().map(Optional::isPresent).toList(),
        "the notified memberships");
    assertEquals(List.of(price(), 50, 10), List.of(score(1), score(2), score(3)));
    assertEquals(3 + step, receiver.counts().calls(), "no stored response is requested again");
    assertEquals(List.of(), receiver.violations());
  }

  /** The records of the results that {@link #assertResults} reads. */
  Set<String> records() {
    return ClusterSnapshot.records(client, List.of("searching", "spending", "buyers", "scores"));
  }

  private boolean isMember() {
    return step % 2 == 1;
  }

  private int price() {
    return isMember() ? 100 + step : step;
  }

  /** The price in a purchase's stored response, or -1 if it has none. */
  private int score(int purchase) {
    return client
        .namespace("scores")
        .get(Key.of(Integer.toString(purchase)))
        .map(stored -> PlannersGraph.json(stored.valueUtf8()).path("price").asInt())
        .orElse(-1);
  }

  @Override
  public void close() {
    receiver.close();
  }
}
