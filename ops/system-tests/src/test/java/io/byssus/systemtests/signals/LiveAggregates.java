package io.byssus.systemtests.signals;

import static io.byssus.systemtests.signals.BookedTrips.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.client.definitions.AppliedDefinition;
import io.byssus.client.signals.KeyValues;
import io.byssus.client.signals.SignalQuery;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.systemtests.docs.MarkdownFile;
import io.byssus.tables.types.StoredTypes;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The manual's aggregates, in a cluster whose change source {@code shop} captures {@code shop.*}.
 */
public final class LiveAggregates {
  /** Creates the table; run it before the change source is applied. */
  public static final String[] TABLES = {
    "CREATE TABLE shop.orders (id INT PRIMARY KEY, customer_id BIGINT, total DECIMAL(10, 2))",
    "INSERT INTO shop.orders VALUES (1, 1, 10), (2, 1, 20.50), (3, 1, 99), (4, 2, 5)"
  };

  private static final String VIEW =
      """
      apiVersion: byssus/v1
      kind: View
      metadata: {name: spenders}
      spec:
        from: shop
        table: shop.orders
        joins: [{name: spending, one: Aggregate/spending, by: customer_id}]
        partitions: 1
        document:
          orders: row.spending.count
          rest: row.spending.largest - row.total - 0.1
      """;

  private LiveAggregates() {}

  /** Rows move between groups, a view joins the groups, a count decays, and a user is forgotten. */
  public static void run(ByssusClient client, EmbeddedMariaDb database) throws Exception {
    MarkdownFile page = MarkdownFile.ofManual("aggregates.md");
    client
        .definitions()
        .apply(
            Stream.of("searching", "eager", "spending")
                .map(name -> page.definition(name) + "  partitions: 1\n---\n")
                .collect(Collectors.joining("", "", VIEW)));
    long nowMs = Clock.systemUTC().millis();
    search(client, "stays", nowMs);
    await(List.of("stays"), () -> BookedTrips.members(client, "eager"));
    search(
        client,
        "leaves",
        Clock.systemUTC().millis() - Duration.ofDays(1).minusSeconds(8).toMillis());

    database.execute(
        "UPDATE shop.orders SET customer_id = 2 WHERE id = 3",
        "DELETE FROM shop.orders WHERE id = 4");
    await(
        List.of(
            "{\"count\":2,\"basket\":15.25,\"largest\":20.5}",
            "{\"count\":1,\"basket\":99,\"largest\":99}",
            "{\"count\":0,\"basket\":null,\"largest\":null}"),
        () -> values(client, "spending", "1", "2", "3"));
    await(
        List.of("{\"orders\":2,\"rest\":\"10.40\"}"),
        () ->
            client.namespace("spenders").get(Key.of("1")).stream()
                .map(one -> one.valueUtf8())
                .toList());

    publishOnlyTheLatest(client, page.definition("spending") + "  partitions: 1\n", database);

    var view = client.definitions().get("View", "spenders").serving().orElseThrow();
    assertEquals(
        "{orders: integer, rest: decimal}",
        StoredTypes.of(view.types()).orElseThrow().results().row().toString());

    await(
        List.of("leaves"),
        () ->
            client.signals().query(SignalQuery.of("eager", "leaves")).stream()
                .filter(user -> !user.signals().isEmpty())
                .map(user -> user.user())
                .toList());
    await(List.of("stays"), () -> BookedTrips.members(client, "eager"));
    String none = "{\"count_1h\":0,\"cities_1h\":0,\"count_1d\":0,\"cities_1d\":0}";
    await(
        List.of("{\"count_1h\":3,\"cities_1h\":1,\"count_1d\":3,\"cities_1d\":1}", none),
        () -> values(client, "searching", "stays", "leaves"));

    client.signals().forget(List.of("stays"));
    await(List.of(none), () -> values(client, "searching", "stays"));
    await(List.of(), () -> BookedTrips.members(client, "eager"));

    client.definitions().delete("View", "spenders");
    client.definitions().delete("Segment", "eager");
    client.definitions().delete("Aggregate", "spending");
    client.definitions().delete("Aggregate", "searching");
  }

  private static void publishOnlyTheLatest(
      ByssusClient client, String yaml, EmbeddedMariaDb database) throws Exception {
    AppliedDefinition applied = client.definitions().apply(yaml + "  publish: latest\n").get(0);
    assertTrue(applied.inPlace());
    await(
        List.of("spending"),
        () ->
            Stream.of("spending")
                .filter(
                    name ->
                        client
                            .definitions()
                            .get("Aggregate", name)
                            .toString()
                            .contains("do not receive every change"))
                .toList());
    database.execute("INSERT INTO shop.orders VALUES (5, 5, 1), (6, 5, 3)");
    await(
        List.of("{\"count\":2,\"basket\":2,\"largest\":3}"), () -> values(client, "spending", "5"));
    assertEquals(1, client.definitions().get("View", "spenders").generations().size());
  }

  private static void search(ByssusClient client, String user, long timeMs) {
    String event = "{\"visitor\":\"%s\",\"id\":%d,\"time\":%d,\"city\":\"Oslo\"}";
    client
        .signals()
        .send(
            "queries", Stream.of(1, 2, 3, 3).map(id -> event.formatted(user, id, timeMs)).toList());
  }

  private static List<String> values(ByssusClient client, String name, String... keys) {
    return client.signals().values(List.of(name), List.of(keys)).stream()
        .map(KeyValues::values)
        .toList();
  }
}
