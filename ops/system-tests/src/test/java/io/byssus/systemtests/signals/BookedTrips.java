package io.byssus.systemtests.signals;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.signals.Member;
import io.byssus.client.signals.Signal;
import io.byssus.client.signals.SignalQuery;
import io.byssus.mariadb.EmbeddedMariaDb;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.awaitility.Awaitility;

/** A scenario for a cluster whose change source {@code shop} captures {@code shop.*}. */
public final class BookedTrips {
  /** Creates the tables; run it before the change source is applied. */
  public static final String[] TABLES = {
    "CREATE TABLE shop.bookings (id INT PRIMARY KEY, guest_id BIGINT, created DATETIME(6))",
    "CREATE TABLE shop.listings (id BIGINT PRIMARY KEY, price DECIMAL(10, 2))",
    "INSERT INTO shop.listings VALUES (7, 80)"
  };

  private static final String DEFINITIONS =
      """
      apiVersion: byssus/v1
      kind: Segment
      metadata: {name: travellers}
      spec:
        sources:
          - {topic: searches, user: event.visitor}
          - {from: shop, table: shop.bookings, user: event.guest_id, time: event.created}
        enter: source == 'searches'
        exit: source == 'shop.bookings'
        lasts: 14d
        partitions: 1
      ---
      apiVersion: byssus/v1
      kind: Signal
      metadata: {name: clicked}
      spec:
        topic: visits
        join: {from: shop, table: shop.listings, by: event.id, to: event.listing, latest: true}
        value: joined[0].price
        partitions: 1
      """;

  private BookedTrips() {}

  /** An inserted row ends a membership, and each click joins the price of its time. */
  public static void run(ByssusClient client, EmbeddedMariaDb database) throws Exception {
    client.definitions().apply(DEFINITIONS);
    send(client, "searches", "{\"visitor\":1,\"time\":%d}");
    send(client, "searches", "{\"visitor\":2,\"time\":%d}");
    send(client, "visits", "{\"user\":1,\"listing\":7,\"time\":%d}");
    await(List.of("1", "2"), () -> members(client, "travellers"));
    await(List.of("{\"value\":\"80.00\"}"), () -> prices(client));

    // The change of the price has a later second than the click; MariaDB logs no finer times.
    long nextSecond = Clock.systemUTC().instant().getEpochSecond() + 1;
    database.execute(
        "INSERT INTO shop.bookings VALUES (1, 1, UTC_TIMESTAMP(6))",
        "SET timestamp = " + nextSecond,
        "UPDATE shop.listings SET price = 95");
    send(client, "visits", "{\"user\":1,\"listing\":7,\"time\":" + nextSecond * 1_000 + "}");
    await(List.of("2"), () -> members(client, "travellers"));
    await(
        List.of("{\"value\":\"80.00\"}", "{\"value\":\"95.00\"}"),
        () -> prices(client).stream().sorted().toList());

    String refusal =
        assertThrows(ByssusClientException.class, () -> send(client, "shop.bookings", "{}"))
            .getMessage();
    assertTrue(refusal.contains("is a table"), refusal);
  }

  private static void send(ByssusClient client, String topic, String event) {
    client.signals().send(topic, List.of(event.formatted(Clock.systemUTC().millis())));
  }

  static List<String> members(ByssusClient client, String segment) {
    return client.signals().members(segment, "").members().stream()
        .map(Member::user)
        .sorted()
        .toList();
  }

  private static List<String> prices(ByssusClient client) {
    return client.signals().query(SignalQuery.of("clicked", "1")).get(0).signals().stream()
        .map(Signal::value)
        .toList();
  }

  static void await(List<String> expected, Supplier<List<String>> found) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(3))
        .pollInterval(Duration.ofMillis(500))
        .ignoreExceptionsInstanceOf(ByssusClientException.class)
        .untilAsserted(() -> assertEquals(expected, found.get()));
  }
}
