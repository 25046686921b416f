package io.byssus.changes.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.byssus.keys.TableName;
import io.byssus.mariadb.DatabaseServer;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.tables.ChangeSourceSpec;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** A captured database whose tables are compared with the server's own text. */
final class Scenario implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final DatabaseServer server;
  private final String name;
  private final List<String> leftOut;
  private final Capture capture;
  private final List<Capture.Written> written = new ArrayList<>();
  private final Set<String> warnings = new LinkedHashSet<>();
  private int markers;

  /** Creates the database, runs statements in it, and waits for the first snapshot. */
  Scenario(DatabaseServer server, String name, String... statements) throws Exception {
    this(server, name, List.of(), statements);
  }

  /** As the other constructor, and leaves out the columns with these names. */
  Scenario(DatabaseServer server, String name, List<String> leftOut, String... statements)
      throws Exception {
    this.leftOut = leftOut;
    this.server = server;
    this.name = name;
    server.execute(
        "CREATE DATABASE " + name + " CHARACTER SET utf8mb4",
        "CREATE DATABASE " + name + "_other",
        "CREATE TABLE " + name + ".marker(id INT PRIMARY KEY)");
    execute(statements);
    ChangeSourceSpec all = Capture.spec(server, name + ".*");
    List<String> patterns = leftOut.stream().map(column -> name + ".*." + column).toList();
    capture =
        Capture.of(
            name.replace('_', '-'),
            OptionalColumns.of(
                new ChangeSourceSpec(
                    all.origin(), all.tables(), patterns, List.of(), all.partitions())));
    do {
      poll();
    } while (!capture.isReady());
  }

  Capture capture() {
    return capture;
  }

  /** Runs statements, separated by semicolons at line ends or as arguments, in one session. */
  void execute(String... statements) {
    List<String> all = new ArrayList<>(List.of("USE " + name));
    for (String some : statements) {
      all.addAll(List.of(some.replace("OTHER.", name + "_other.").strip().split(";\\s*(\n|$)")));
    }
    server.execute(all.toArray(String[]::new));
  }

  void poll() throws InterruptedException {
    written.addAll(capture.poll());
    parts().forEach(part -> warnings.addAll(part.getWarningsList()));
  }

  /** Polls until all that was committed has been read. */
  void catchUp() throws InterruptedException {
    execute("INSERT INTO marker VALUES (" + ++markers + ")");
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    String key = "{\"id\":" + markers + "}";
    for (int seen = written.size(); ; seen++) {
      while (seen == written.size()) {
        assertTrue(System.nanoTime() < deadline, () -> "no marker; " + parts());
        poll();
      }
      Capture.Written record = written.get(seen);
      if (record.table().table().equals("marker")
          && record.key().equals(key)
          && record.value().startsWith("{\"op\":\"c\"")) {
        return;
      }
    }
  }

  /** Catches up, and polls until no table is suspect. */
  void settle() throws InterruptedException {
    catchUp();
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (parts().stream().anyMatch(p -> p.getProgress().equals(CaptureStatus.SUSPECT))) {
      assertTrue(System.nanoTime() < deadline, () -> "still suspect: " + parts());
      poll();
    }
  }

  List<PartStatus> parts() {
    return CaptureStatus.of(capture.config().get(ChangeSourceConfig.TOPICS)).orElseThrow().parts();
  }

  /** The error that a table reports; empty if there is none. */
  String error(String table) {
    return parts().stream()
        .filter(part -> part.getPart().equals(name + "." + table))
        .map(PartStatus::getError)
        .findFirst()
        .orElse("");
  }

  /** All warnings that were reported at any time. */
  Set<String> warnings() {
    return warnings;
  }

  /** The changes of a table, as the operation and the row. The delete of a snapshot has no row. */
  List<String> changes(String table) throws IOException {
    List<String> changes = new ArrayList<>();
    for (Capture.Written record : written) {
      if (record.table().table().equals(table) && record.value() != null) {
        JsonNode change = JSON.readTree(record.value());
        String op = change.path("op").asText("r");
        if (!op.equals("r")) {
          changes.add(op + change.get(op.equals("d") ? "before" : "after"));
        }
      }
    }
    return changes;
  }

  /** How many records have marked the end of a snapshot of the table. */
  long snapshotEnds(String table) {
    return written.stream().filter(r -> r.table().table().equals(table) && r.isEnd()).count();
  }

  /** How many rows of a table came from snapshots. A snapshot omits rows that change during it. */
  long rowsRead(String table) {
    return written.stream()
        .filter(r -> r.table().table().equals(table) && r.value() != null)
        .filter(r -> r.value().startsWith("{\"op\":\"r\""))
        .count();
  }

  /** The number of different schema digests in the table's snapshot rows and ends. */
  long schemas(String table) {
    return Capture.schemas(written, new TableName(name, table));
  }

  Set<String> mirror(String table) throws IOException {
    Set<String> rows = new TreeSet<>();
    for (String json : Mirror.byKey(new TableName(name, table), written).values()) {
      Map<String, String> row = new LinkedHashMap<>();
      JSON.readTree(json).properties().forEach(c -> row.put(c.getKey(), c.getValue().asText()));
      rows.add(row.toString());
    }
    return rows;
  }

  /** Asserts that each mirror equals its table, and is held if the table is gone or left out. */
  void assertMirrored() throws IOException, SQLException {
    Map<String, Set<String>> expected = new LinkedHashMap<>();
    written.forEach(record -> expected.put(record.table().table(), Set.of()));
    try (Connection connection = server.connect();
        Statement statement = connection.createStatement()) {
      List<String> tables = new ArrayList<>();
      try (ResultSet rows = statement.executeQuery("SHOW FULL TABLES FROM " + name)) {
        while (rows.next()) {
          if (!Set.of("VIEW", "SEQUENCE").contains(rows.getString(2))) {
            tables.add(rows.getString(1));
          }
        }
      }
      for (String table : tables) {
        expected.put(table, table.startsWith("keyless") ? Set.of() : rows(statement, table));
      }
    }
    List<String> differences = new ArrayList<>();
    for (Map.Entry<String, Set<String>> table : expected.entrySet()) {
      Set<String> mirror = mirror(table.getKey());
      if (!mirror.equals(table.getValue())) {
        differences.add(table + " is mirrored as " + mirror + " " + error(table.getKey()));
      }
    }
    assertEquals(List.of(), differences);
  }

  private Set<String> rows(Statement statement, String table) throws SQLException {
    Set<String> all = new TreeSet<>();
    try (ResultSet rows = statement.executeQuery("SELECT * FROM " + name + ".`" + table + "`")) {
      while (rows.next()) {
        Map<String, String> row = new LinkedHashMap<>();
        for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
          row.put(rows.getMetaData().getColumnName(i), rows.getString(i));
        }
        leftOut.forEach(row::remove);
        all.add(row.toString());
      }
    }
    return all;
  }

  @Override
  public void close() {
    capture.close();
  }
}
