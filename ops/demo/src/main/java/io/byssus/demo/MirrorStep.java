package io.byssus.demo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.byssus.client.ByssusClient;
import io.byssus.client.ScanAll;
import io.byssus.client.ScanAllCursor;
import io.byssus.client.StoredRecord;
import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.client.definitions.GenerationDescription;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.runtime.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Has tables mirrored, and compares the mirror with them. */
final class MirrorStep {
  private static final Duration POLL = Duration.ofMillis(200);

  /** Nothing changes any more: what has not arrived by then never will. */
  private static final Duration ARRIVAL = Duration.ofSeconds(30);

  private static final String SINK = "sakila";
  private static final JsonMapper JSON = new JsonMapper();

  private final DemoScreen screen;
  private final ByssusClient client;
  private final EmbeddedMariaDb database;

  MirrorStep(DemoScreen screen, ByssusClient client, EmbeddedMariaDb database) {
    this.screen = screen;
    this.client = client;
    this.database = database;
  }

  /** Applies the definitions; returns when so many tables are served. */
  void apply(String yaml, int tables) throws InterruptedException {
    yaml.lines().filter(line -> !line.isBlank()).forEach(screen::line);
    long begin = System.nanoTime();
    client.definitions().apply(yaml);
    Predicate<DefinitionDescription> served =
        sink ->
            sink.serving().map(GenerationDescription::namespaces).orElse(Map.of()).size() >= tables;
    DefinitionDescription sink =
        Await.value(Patience.STILL, POLL, () -> client.definitions().get("Sink", SINK), served);
    if (!served.test(sink)) {
      throw new CheckFailed(
          "timed out waiting for the copies of the tables to become readable: " + errors(sink));
    }
    screen.measured(
        "applying the YAML file, until " + tables + " tables are readable",
        System.nanoTime() - begin);
  }

  private String errors(DefinitionDescription sink) {
    DefinitionDescription source = client.definitions().get("ChangeSource", SINK);
    List<GenerationDescription> generations = new ArrayList<>(source.generations());
    generations.addAll(sink.generations());
    return DocumentsStep.errors(generations);
  }

  /**
   * Compares every row with its record, and every record with its row. The last changes may be on
   * their way still, so that what differs is looked at again.
   */
  void compare(String what) throws SQLException, InterruptedException {
    long rows = 0;
    Map<String, String> namespaces =
        client.definitions().get("Sink", SINK).serving().orElseThrow().namespaces();
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement()) {
      statement.execute("SET time_zone = '+00:00'");
      for (String served : namespaces.keySet()) {
        String table = served.substring(SINK.length() + 1).replace('-', '_');
        rows += compareUntilEqual(statement, table, served);
      }
    }
    screen.line(
        String.format(
            "all %,d rows of %d tables match their copies in Byssus", rows, namespaces.size()));
    screen.checked(what, rows);
  }

  private long compareUntilEqual(Statement statement, String table, String namespace)
      throws SQLException, InterruptedException {
    long end = System.nanoTime() + ARRIVAL.toNanos();
    while (true) {
      try {
        return compare(statement, table, records(namespace));
      } catch (CheckFailed different) {
        if (System.nanoTime() - end > 0) {
          throw different;
        }
        Await.pause(POLL);
      }
    }
  }

  private Map<JsonNode, JsonNode> records(String namespace) {
    Map<JsonNode, JsonNode> records = new HashMap<>();
    try (ScanAllCursor all = client.namespace(namespace).scanAll(ScanAll.defaults())) {
      for (StoredRecord record : all) {
        JsonNode row = JSON.readTree(record.value());
        records.put(row, row);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("a record of " + namespace + " is not JSON", e);
    }
    return records;
  }

  private static long compare(Statement statement, String table, Map<JsonNode, JsonNode> records)
      throws SQLException {
    long rows = 0;
    try (ResultSet found = statement.executeQuery("SELECT * FROM sakila." + table)) {
      while (found.next()) {
        JsonNode row = row(found);
        if (records.remove(row) == null) {
          throw new CheckFailed(
              "table " + table + " has a row whose copy in Byssus is missing or differs: " + row);
        }
        rows++;
      }
    }
    if (!records.isEmpty()) {
      throw new CheckFailed(
          "table "
              + table
              + " has no row that matches this record in Byssus: "
              + records.keySet().iterator().next());
    }
    return rows;
  }

  private static JsonNode row(ResultSet found) throws SQLException {
    var row = JSON.createObjectNode();
    ResultSetMetaData columns = found.getMetaData();
    for (int i = 1; i <= columns.getColumnCount(); i++) {
      String name = columns.getColumnName(i);
      String text = found.getString(i);
      if (text == null) {
        row.putNull(name);
        continue;
      }
      switch (columns.getColumnType(i)) {
        case Types.TINYINT, Types.SMALLINT, Types.INTEGER, Types.BOOLEAN, Types.BIT ->
            row.put(name, found.getInt(i));
        case Types.DATE -> row.put(name, Integer.parseInt(text.substring(0, 4)));
        case Types.TIMESTAMP ->
            row.put(
                name,
                text.substring(0, 19).replace(' ', 'T')
                    + (columns.getColumnTypeName(i).equals("TIMESTAMP") ? "Z" : ""));
        case Types.BINARY, Types.VARBINARY, Types.LONGVARBINARY, Types.BLOB ->
            row.put(name, Base64.getEncoder().encodeToString(found.getBytes(i)));
        default -> row.put(name, text);
      }
    }
    return row;
  }
}
