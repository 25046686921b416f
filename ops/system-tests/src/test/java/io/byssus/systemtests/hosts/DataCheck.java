package io.byssus.systemtests.hosts;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.byssus.client.ByssusClient;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.ReadOptions;
import io.byssus.client.ScanAll;
import io.byssus.client.StoredRecord;
import io.byssus.testkit.Violations;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** Compares the store with the history, and the pipelines' results with their source tables. */
final class DataCheck {
  /** The id of the planted rows. */
  static final String PLANTED_ID = "999999999";

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final ReadOptions LATEST =
      ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE);
  private static final String ORDERS = "SELECT id, v FROM orders";
  private static final String PAGES =
      "SELECT o.id, o.v || c.v FROM orders o JOIN customers c ON c.id = o.customer";
  private static final int MAX_SHOWN = 5;

  private final ByssusClient client;
  private final Databases databases;
  private final WriteHistory history;
  private final Poller poller;

  DataCheck(ByssusClient client, Databases databases, WriteHistory history, Poller poller) {
    this.client = client;
    this.databases = databases;
    this.history = history;
    this.poller = poller;
  }

  /** Returns what is wrong now. The load must have ended. */
  List<String> run() throws InterruptedException, TimeoutException {
    List<String> wrong = new ArrayList<>(poller.retry("cannot compare", this::differences));
    Map<String, String> stored = poller.retry("cannot scan", () -> scan(HostCluster.NAMESPACE));
    stored.putAll(poller.retry("cannot scan", () -> scan("seen")));
    Violations violations = new Violations();
    history.check(stored, violations);
    if (violations.total() > 0) {
      wrong.add("history: " + violations);
    }
    return wrong;
  }

  /** Returns the first rows in which each pipeline's result differs from its source. */
  List<String> differences() throws IOException, SQLException {
    List<String> all = new ArrayList<>();
    all.addAll(compare("view", scan("pages"), databases.postgres(), PAGES));
    all.addAll(compare("redis", cached(), databases.postgres(), ORDERS));
    all.addAll(compare("mirror", scan("mirror-orders"), databases.mysql(), ORDERS));
    return all;
  }

  /** Deletes an acknowledged key, adds a row to Redis, and hides a new row from MySQL's binlog. */
  void plant(String acknowledgedKey) throws SQLException, InterruptedException, TimeoutException {
    poller.retry(
        "cannot delete",
        () -> client.namespace(HostCluster.NAMESPACE).delete(Key.of(acknowledgedKey)));
    databases.redis().hset(PLANTED_ID, "row", "{\"v\": \"planted\"}");
    Databases.execute(
        databases.mysql(),
        "SET sql_log_bin = 0; INSERT INTO orders VALUES (" + PLANTED_ID + ", 0, 'planted')");
  }

  private static List<String> compare(
      String name, Map<String, String> derived, Connection database, String query)
      throws SQLException {
    Map<String, String> source = Databases.query(database, query);
    return Stream.concat(source.keySet().stream(), derived.keySet().stream())
        .distinct()
        .filter(id -> !Objects.equals(source.get(id), derived.get(id)))
        .limit(MAX_SHOWN)
        .map(id -> "%s: row %s is %s, not %s".formatted(name, id, derived.get(id), source.get(id)))
        .toList();
  }

  private Map<String, String> scan(String namespace) throws IOException {
    Map<String, String> values = new HashMap<>();
    for (StoredRecord record : client.namespace(namespace).scanAll(ScanAll.defaults(), LATEST)) {
      values.merge(
          record.key().partitionKeyUtf8(), value(record.valueUtf8()), (one, other) -> "duplicated");
    }
    return values;
  }

  private Map<String, String> cached() throws IOException {
    Map<String, String> values = new HashMap<>();
    for (String key : databases.redis().keys("*")) {
      // The hash of a deleted row remains, without this field.
      String row = key.matches("-?\\d+") ? databases.redis().hget(key, "row") : null;
      if (row != null) {
        values.put(key, value(row));
      }
    }
    return values;
  }

  /** Returns the field {@code v} of a JSON object, and any other text unchanged. */
  private static String value(String text) throws IOException {
    return text.startsWith("{") ? JSON.readTree(text).path("v").asText() : text;
  }
}
