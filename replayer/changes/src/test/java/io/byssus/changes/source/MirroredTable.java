package io.byssus.changes.source;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.byssus.keys.TableName;
import io.byssus.mariadb.DatabaseServer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.connect.errors.ConnectException;

/** Compares a captured table with the server. Its key is {@code id}; no column is NULL. */
final class MirroredTable {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  private final Capture capture;
  private final TableName table;
  private final List<Capture.Written> records = new ArrayList<>();

  MirroredTable(Capture capture, String database, String table) {
    this.capture = capture;
    this.table = new TableName(database, table);
  }

  /** Polls once; a task that fails is replaced at the next poll. */
  Optional<ConnectException> poll() throws InterruptedException {
    try {
      records.addAll(capture.poll());
      return Optional.empty();
    } catch (ConnectException e) {
      capture.stopTask();
      return Optional.of(e);
    }
  }

  /** Polls until the mirror has the server's text of every value. */
  void awaitEqual(DatabaseServer server) throws Exception {
    Map<String, Map<String, String>> expected = rows(server);
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    Optional<ConnectException> failure = Optional.empty();
    while (!expected.equals(mirror()) && System.nanoTime() < deadline) {
      Optional<ConnectException> earlier = failure;
      failure = poll().or(() -> earlier);
    }
    Map<String, Map<String, String>> mirror = mirror();
    for (String id : expected.keySet()) {
      assertEquals(expected.get(id), mirror.get(id), "last failure: " + failure);
    }
    assertEquals(expected.keySet(), mirror.keySet(), "last failure: " + failure);
  }

  /** Polls until all partitions have the end of that many snapshots. */
  void awaitSnapshots(int count) {
    await()
        .atMost(TIMEOUT)
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(1))
        .untilAsserted(
            () -> {
              Optional<ConnectException> failure = poll();
              assertEquals(count, snapshots(), "failure: " + failure);
            });
  }

  /** Discards the rows that have arrived, so that a long test does not keep and compare them. */
  void forgetRows() {
    records.removeIf(record -> !record.isEnd());
    capture.forgetRecords();
  }

  /** The number of completed snapshots of the table. */
  long snapshots() {
    return records().stream().filter(r -> r.isEnd() && r.partition() == 0).count();
  }

  /** The keys of the inserts that came from the binlog, in order. */
  List<String> inserts() {
    return keys("{\"op\":\"c\"");
  }

  /** The keys of the deletes, in order. */
  List<String> deletes() {
    return keys("{\"op\":\"d\"");
  }

  /** The keys of the records whose values start with a text, in order. */
  List<String> keys(String start) {
    return records().stream()
        .filter(r -> r.value() != null && r.value().startsWith(start))
        .map(Capture.Written::key)
        .toList();
  }

  private List<Capture.Written> records() {
    return records.stream().filter(r -> r.table().equals(table)).toList();
  }

  private Map<String, Map<String, String>> mirror() throws Exception {
    Map<String, Map<String, String>> rows = new TreeMap<>();
    for (Map.Entry<String, String> row : Mirror.of(table, records).entrySet()) {
      Map<String, String> columns = new TreeMap<>();
      JSON.readTree(row.getValue())
          .properties()
          .forEach(c -> columns.put(c.getKey(), c.getValue().asText()));
      rows.put(row.getKey(), columns);
    }
    return rows;
  }

  private Map<String, Map<String, String>> rows(DatabaseServer server) throws SQLException {
    Map<String, Map<String, String>> rows = new TreeMap<>();
    try (Connection connection = server.connect();
        Statement statement = connection.createStatement();
        ResultSet found = statement.executeQuery("SELECT * FROM " + table)) {
      while (found.next()) {
        Map<String, String> columns = new TreeMap<>();
        for (int i = 1; i <= found.getMetaData().getColumnCount(); i++) {
          columns.put(found.getMetaData().getColumnName(i), found.getString(i));
        }
        rows.put(found.getString("id"), columns);
      }
    }
    return rows;
  }
}
