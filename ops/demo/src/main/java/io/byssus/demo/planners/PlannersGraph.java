package io.byssus.demo.planners;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.byssus.client.ByssusClient;
import io.byssus.client.ScanAll;
import io.byssus.client.ScanAllCursor;
import io.byssus.client.StoredRecord;
import io.byssus.client.definitions.DefinitionDescription;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Defines the segment of trip planners and its readers, and reads their results. */
public final class PlannersGraph {
  /** The topic of searches. */
  public static final String TOPIC = "searches";

  /** The tables, in SQL that MariaDB and PostgreSQL accept. */
  public static final List<String> TABLES =
      List.of(
          "CREATE SCHEMA shop",
          "CREATE TABLE shop.customers (id INT PRIMARY KEY, name VARCHAR(40))",
          "CREATE TABLE shop.bookings (id INT PRIMARY KEY, guest_id INT, created TIMESTAMP(3))");

  private static final JsonMapper JSON = new JsonMapper();

  @SuppressWarnings("InlineFormatString")
  private static final String DEFINITIONS =
      """
      apiVersion: byssus/v1
      kind: ChangeSource
      metadata: {name: shop}
      spec:
        %s
        tables: [shop.customers, shop.bookings]
        partitions: 2
      ---
      apiVersion: byssus/v1
      kind: Segment
      metadata: {name: planners}
      spec:
        sources:
          - {topic: searches, user: event.visitor}
          - {from: shop, table: shop.bookings, user: event.guest_id, time: event.created}
        enter: source == 'searches'
        exit: source == 'shop.bookings'
        lasts: %dd
        partitions: 2
      ---
      apiVersion: byssus/v1
      kind: View
      metadata: {name: customers}
      spec:
        from: shop
        table: shop.customers
        joins: [{name: planner, one: Segment/planners, by: id}]
        document: {name: row.name, planningSince: row.planner.since}
        partitions: 2
      ---
      apiVersion: byssus/v1
      kind: Sink
      metadata: {name: nudge}
      spec:
        from: Segment/planners
        webhook: {url: "%s/nudge", secretFile: hook}
      """;

  private final ByssusClient client;

  /** A customer's document. */
  public record Customer(String name, Optional<Instant> planningSince) {
    /** Parses a document. */
    public static Customer of(JsonNode document) {
      return new Customer(
          document.path("name").asText(),
          Optional.ofNullable(document.path("planningSince").textValue()).map(Instant::parse));
    }
  }

  /** Reads the results through the client. */
  public PlannersGraph(ByssusClient client) {
    this.client = client;
  }

  /**
   * The definitions as YAML.
   *
   * @param database the change source's connection setting, in one line
   * @param days how long a search keeps a customer in the segment
   * @param receiver the URL of a {@link WebhookReceiver}
   */
  public static String definitions(String database, int days, String receiver) {
    return DEFINITIONS.formatted(database, days, receiver);
  }

  /** Describes every definition that does not serve its current generation yet. */
  public List<DefinitionDescription> unfinished() {
    return client.definitions().list().stream()
        .filter(each -> each.serving().isEmpty() || !each.serving().equals(each.current()))
        .map(each -> client.definitions().get(each.kind(), each.name()))
        .toList();
  }

  /** The members of the segment, each with the start of the membership. */
  public Map<Integer, Instant> members() {
    return records("planners-members", PlannersGraph::since);
  }

  /** The documents in a namespace, by customer. */
  public Map<Integer, Customer> documents(String namespace) {
    return records(namespace, Customer::of);
  }

  private <T> Map<Integer, T> records(String namespace, Function<JsonNode, T> value) {
    Map<Integer, T> records = new HashMap<>();
    try (ScanAllCursor all = client.namespace(namespace).scanAll(ScanAll.defaults())) {
      for (StoredRecord record : all) {
        records.put(
            Integer.valueOf(record.key().partitionKeyUtf8()),
            value.apply(json(record.valueUtf8())));
      }
    }
    return records;
  }

  /** The start of the membership in a row of the segment. */
  public static Instant since(JsonNode member) {
    return Instant.parse(member.path("since").asText());
  }

  /** Parses JSON. */
  public static JsonNode json(String text) {
    try {
      return JSON.readTree(text);
    } catch (IOException e) {
      throw new UncheckedIOException("not valid JSON: " + text, e);
    }
  }

  /** Describes each customer whose value differs. */
  public static <T> List<String> differences(Map<Integer, T> expected, Map<Integer, T> found) {
    return Stream.concat(expected.keySet().stream(), found.keySet().stream())
        .filter(id -> !Objects.equals(expected.get(id), found.get(id)))
        .distinct()
        .sorted()
        .map(id -> "customer %d has %s, expected %s".formatted(id, found.get(id), expected.get(id)))
        .toList();
  }
}
