package io.byssus.systemtests.harm;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.ScanAll;
import io.byssus.client.ScanAllCursor;
import io.byssus.client.StoredRecord;
import io.byssus.client.definitions.PartDescription;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.awaitility.Awaitility;

/** A change source, a sink and a view of the {@link Application}'s tables, all with one name. */
final class Pipeline implements AutoCloseable {
  /** How long the test waits for any condition; {@code -Dtimeout=SECONDS} changes it. */
  static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("timeout", 240));

  private static final JsonMapper JSON = new JsonMapper();
  private static final List<String> KINDS = List.of("View", "Sink", "ChangeSource");
  private static final Set<String> MASKED = Set.of("card_token", "password_hash");
  private static final Set<String> LEFT_OUT = Set.of("address", "passport");

  private static final String DEFINITIONS =
      """
      {apiVersion: byssus/v1, kind: ChangeSource, metadata: {name: %1$s}, spec: {partitions: 1, %2$s,
        maskColumns: [shop.orders.card_token, shop.users.password_hash],
        leaveOutColumns: [shop.orders.address, shop.users.passport]}}
      ---
      {apiVersion: byssus/v1, kind: Sink, metadata: {name: %1$s},
        spec: {from: %1$s, tables: [shop.orders, shop.user*, shop.note*]}}
      ---
      apiVersion: byssus/v1
      kind: View
      metadata: {name: %1$s}
      spec:
        from: %1$s
        table: shop.orders
        partitions: 1
        where: row.shop_id == 7 && row.cents > 50
        joins: [{name: shop, one: shop.shops, by: shop_id}]
        document: {total: row.cents + row.fee, title: row.shop.title}
      """;

  private static final String VIEW =
      """
      SELECT orders.id, cents + fee, title FROM orders LEFT JOIN shops ON shops.id = shop_id
      WHERE shop_id = 7 AND cents > 50
      """;

  /**
   * What the topics of the definitions contain, including aborted records.
   *
   * @param leaks one record with a hidden value from each topic that has any
   * @param snapshotRows the rows that snapshots have read from {@code orders} and its copies
   */
  record TopicContents(Map<String, String> leaks, long snapshotRows) {}

  private final ByssusClient client;
  private final String name;

  /** Applies the definitions. */
  Pipeline(ByssusClient client, String name, Database database) {
    this.client = client;
    this.name = name;
    client.definitions().apply(DEFINITIONS.formatted(name, database.source()));
  }

  boolean isServing() {
    return KINDS.stream().allMatch(k -> client.definitions().get(k, name).serving().isPresent());
  }

  /** Waits until the mirrors of some tables and the view equal SQL; returns what still differs. */
  List<String> differences(Connection session, List<String> tables)
      throws SQLException, IOException, InterruptedException {
    Map<String, Map<String, JsonNode>> expected = new TreeMap<>();
    for (String table : tables) {
      expected.put(name + "-" + table, rows(session, table));
    }
    expected.put(name, documents(session));
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    List<String> differences = new ArrayList<>();
    for (var namespace : expected.entrySet()) {
      Optional<String> difference = difference(namespace.getKey(), namespace.getValue());
      while (difference.isPresent() && System.nanoTime() < deadline) {
        TimeUnit.MILLISECONDS.sleep(500);
        difference = difference(namespace.getKey(), namespace.getValue());
      }
      difference.ifPresent(differences::add);
    }
    return differences;
  }

  private Optional<String> difference(String namespace, Map<String, JsonNode> expected)
      throws IOException {
    Map<String, JsonNode> found = new HashMap<>();
    try (ScanAllCursor all = client.namespace(namespace).scanAll(ScanAll.defaults())) {
      for (StoredRecord record : all) {
        found.put(
            record.key().partitionKeyUtf8(), JSON.readTree(new String(record.value(), UTF_8)));
      }
    } catch (ByssusClientException e) {
      return Optional.of(namespace + " cannot be read: " + e.getMessage());
    }
    Set<String> keys = new TreeSet<>(expected.keySet());
    keys.addAll(found.keySet());
    keys.removeIf(key -> Objects.equals(expected.get(key), found.get(key)));
    return keys.stream()
        .findFirst()
        .map(
            key ->
                "%d records of %s differ from SQL; %s is %s instead of %s"
                    .formatted(keys.size(), namespace, key, found.get(key), expected.get(key)));
  }

  private static Map<String, JsonNode> rows(Connection session, String table) throws SQLException {
    Map<String, JsonNode> rows = new HashMap<>();
    try (Statement statement = session.createStatement();
        ResultSet result = statement.executeQuery("SELECT * FROM " + table)) {
      ResultSetMetaData columns = result.getMetaData();
      while (result.next()) {
        ObjectNode row = JSON.createObjectNode();
        for (int i = 1; i <= columns.getColumnCount(); i++) {
          String column = columns.getColumnName(i);
          String text = MASKED.contains(column) ? "***" : result.getString(i);
          if (text != null && columns.getColumnType(i) == Types.INTEGER) {
            row.put(column, Integer.parseInt(text));
          } else {
            row.put(column, text);
          }
        }
        rows.put(result.getString("id"), row.remove(LEFT_OUT));
      }
    }
    return rows;
  }

  private static Map<String, JsonNode> documents(Connection session) throws SQLException {
    Map<String, JsonNode> documents = new HashMap<>();
    try (Statement statement = session.createStatement();
        ResultSet result = statement.executeQuery(VIEW)) {
      while (result.next()) {
        documents.put(
            result.getString(1),
            JSON.createObjectNode()
                .put("total", result.getInt(2))
                .put("title", result.getString(3)));
      }
    }
    return documents;
  }

  /** Reads every topic of the definitions. */
  TopicContents readTopics(String kafka) {
    Map<String, Object> settings =
        Map.of("bootstrap.servers", kafka, "allow.auto.create.topics", false);
    Map<String, String> leaks = new TreeMap<>();
    long snapshotRows = 0;
    try (var text = new StringDeserializer();
        var consumer = new KafkaConsumer<>(settings, text, text)) {
      List<TopicPartition> partitions =
          consumer.listTopics().values().stream()
              .flatMap(List::stream)
              .filter(partition -> partition.topic().contains(name))
              .map(partition -> new TopicPartition(partition.topic(), partition.partition()))
              .toList();
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
      while (partitions.stream().anyMatch(p -> consumer.position(p) < ends.get(p))) {
        for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(100))) {
          String contents = record.key() + " " + record.value();
          if (contents.contains(Application.HIDDEN)) {
            leaks.putIfAbsent(record.topic(), contents);
          }
          if (record.topic().contains("orders") && contents.contains("\"op\":\"r\"")) {
            snapshotRows++;
          }
        }
      }
    }
    return new TopicContents(leaks, snapshotRows);
  }

  /** The errors and warnings that {@code describe} shows. */
  List<String> problems() {
    List<String> problems = new ArrayList<>();
    for (String kind : KINDS) {
      for (PartDescription part :
          client.definitions().get(kind, name).current().orElseThrow().parts()) {
        if (!part.error().isEmpty() || !part.warnings().isEmpty()) {
          problems.add(kind + " " + part.part() + ": " + part.error() + part.warnings());
        }
      }
    }
    return problems;
  }

  /** Deletes the definitions, and waits until capture has left the database. */
  @Override
  public void close() {
    for (String kind : KINDS) {
      // A source is in use until its readers are gone.
      Awaitility.await("the deletion of " + kind + " " + name)
          .atMost(TIMEOUT)
          .ignoreExceptionsInstanceOf(ByssusClientException.class)
          .untilAsserted(() -> client.definitions().delete(kind, name));
    }
    Awaitility.await("the removal of " + name)
        .atMost(TIMEOUT)
        .until(() -> client.definitions().list().stream().noneMatch(d -> d.name().equals(name)));
  }
}
