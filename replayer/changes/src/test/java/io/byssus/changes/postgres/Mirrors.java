package io.byssus.changes.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.byssus.changes.database.ClusterClients;
import io.byssus.changes.source.Capture;
import io.byssus.changes.source.Capture.Written;
import io.byssus.changes.source.Servers;
import io.byssus.changes.source.TableRows;
import io.byssus.databases.PostgresProcess;
import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.model.Formats;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.runtime.config.HostPort;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.TableRecord;
import io.byssus.tables.TableRecordReader;
import io.byssus.tables.flow.SourceRows;
import io.byssus.tables.postgres.PostgresOrigin;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.kafka.connect.errors.ConnectException;

/** Captures a PostgreSQL database, and keeps its tables as a sink does. */
final class Mirrors implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final AtomicInteger SOURCES = new AtomicInteger();
  private static final JsonFactory JSON = new JsonFactory();

  record Stored(int partition, long offset, String json) {}

  /** A condition that throws an {@link AssertionError} until it holds. */
  interface Check {
    void run() throws Exception;
  }

  final Capture capture;
  final List<Written> records = new ArrayList<>();
  final List<String> failures = new ArrayList<>();
  BiConsumer<Written, String> onRow = (record, json) -> {};
  volatile int format = Formats.HIGHEST;

  private final Map<String, Boolean> held = new HashMap<>();
  private final ChangeSourceSpec spec;
  private final ClusterClients.Registration cluster;
  private final Map<TableName, Map<RowKey, Stored>> tables = new HashMap<>();

  Mirrors(PostgresProcess server, String... tables) {
    this(new ChangeSourceSpec(origin(server.port()), List.of(tables), List.of(), List.of(), 2));
  }

  Mirrors(ChangeSourceSpec spec) {
    this.spec = spec;
    capture = Capture.of("pg-" + SOURCES.incrementAndGet(), spec);
    capture.config().put("database.password", PostgresProcess.CAPTURE_PASSWORD);
    cluster = ClusterClients.register(capture.config(), null, () -> format);
  }

  static PostgresOrigin origin(int port) {
    return new PostgresOrigin(
        new HostPort("127.0.0.1", port),
        PostgresProcess.DATABASE,
        PostgresProcess.CAPTURE_USER,
        "password",
        Optional.empty());
  }

  /** Polls until the first snapshot has ended. */
  Mirrors awaitReady() throws Exception {
    until(() -> assertEquals(true, capture.isReady()));
    return this;
  }

  String slot() {
    return new PostgresSettings(capture.config()).slotName();
  }

  /** Polls once. A task that fails is replaced at the next poll. */
  void poll() throws InterruptedException {
    try {
      capture.poll().forEach(this::apply);
    } catch (ConnectException e) {
      failures.add(e.getMessage());
      capture.stopTask();
    }
  }

  /** Polls until a check passes. */
  void until(Check check) throws Exception {
    until(TIMEOUT, check);
  }

  void until(Duration timeout, Check check) throws Exception {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (true) {
      poll();
      try {
        check.run();
        return;
      } catch (AssertionError e) {
        if (System.nanoTime() - deadline > 0) {
          throw new AssertionError(
              e.getMessage() + "; failures: " + failures.stream().distinct().toList(), e);
        }
      }
    }
  }

  <T> void untilEquals(T expected, Callable<T> actual) throws Exception {
    until(() -> assertEquals(expected, actual.call()));
  }

  /** Polls until a mirror has the text that the driver returns for each value; counts the rows. */
  int awaitEqual(PostgresProcess server, String table) throws Exception {
    List<String> expected = select(server, table).stream().map(Map::toString).sorted().toList();
    until(
        () -> {
          List<String> actual =
              rows(table).stream().map(j -> texts(j).toString()).sorted().toList();
          if (!expected.equals(actual)) {
            throw new AssertionError(
                "%s lacks %s and has %s"
                    .formatted(table, first(expected, actual), first(actual, expected)));
          }
        });
    return expected.size();
  }

  private static String first(List<String> rows, List<String> except) {
    var others = new HashSet<>(except);
    String row = rows.stream().filter(r -> !others.contains(r)).findFirst().orElse("nothing");
    return row.replaceAll("([^, ]{40})[^, ]+", "$1...");
  }

  /** The JSON of a mirror's rows, sorted; none while the table is held. */
  List<String> rows(String table) {
    return held.getOrDefault(table, false) ? List.of() : kept(table);
  }

  /** As {@link #rows}, also while the table is held. */
  List<String> kept(String table) {
    return mirror(TableName.parse(table)).values().stream().map(Stored::json).sorted().toList();
  }

  /** The operations and keys of a table's changes, without those of snapshots. */
  List<String> changes(String table) {
    return records.stream()
        .filter(r -> r.table().toString().equals(table) && r.value() != null)
        .filter(r -> r.value().matches("(?s)\\{\"op\":\"[cud].*"))
        .map(r -> r.value().charAt(7) + r.key())
        .toList();
  }

  /** The tables that report an error, sorted. */
  List<String> failing() {
    return capture.parts().stream()
        .filter(part -> !part.getError().isEmpty())
        .map(PartStatus::getPart)
        .sorted()
        .toList();
  }

  /** The error that a table reports; empty if there is none. */
  String error(String table) {
    return capture.parts().stream()
        .filter(part -> part.getPart().equals(table))
        .map(PartStatus::getError)
        .collect(Collectors.joining());
  }

  /** What the task is doing. */
  String progress() {
    return capture.parts().get(0).getProgress().replaceFirst("; .*", "");
  }

  /** The number of completed snapshots of a table. */
  long snapshots(String table) {
    return records.stream()
        .filter(r -> r.table().toString().equals(table) && r.isEnd() && r.partition() == 0)
        .count();
  }

  /** Asserts that verification reads the bytes of the mirror, both in pages and by key. */
  void assertVerified(String table) throws Exception {
    TableName name = TableName.parse(table);
    Map<RowKey, String> expected =
        mirror(name).entrySet().stream()
            .collect(Collectors.toMap(Map.Entry::getKey, row -> row.getValue().json));
    try (TableRows rows = reader()) {
      assertEquals(true, rows.open(name));
      List<SourceRows.Row> read = new ArrayList<>();
      for (int before = -1; read.size() > before; ) {
        before = read.size();
        rows.after(
            before == 0 ? Optional.empty() : Optional.of(read.get(before - 1).key()), 7, read::add);
      }
      assertEquals(expected, byKey(read));
      read.clear();
      rows.withKeys(expected.keySet(), read::add);
      assertEquals(expected, byKey(read));
      assertEquals(expected.keySet(), rows.present(expected.keySet()));
    }
  }

  TableRows reader() {
    var kafka = new KafkaClients(Servers.kafka().bootstrapServers());
    return TableRows.of("test", "rows", spec, file -> PostgresProcess.CAPTURE_PASSWORD, kafka);
  }

  private static Map<RowKey, String> byKey(List<SourceRows.Row> rows) {
    return rows.stream()
        .collect(Collectors.toMap(SourceRows.Row::key, r -> r.json().toStringUtf8()));
  }

  private Map<RowKey, Stored> mirror(TableName table) {
    return tables.computeIfAbsent(table, none -> new HashMap<>());
  }

  private void apply(Written record) {
    records.add(record);
    held.compute(record.table().toString(), (_, was) -> record.leavesHeld(was != null && was));
    if (apply(record, value -> value, mirror(record.table())) instanceof TableRecord.Written row) {
      onRow.accept(record, row.row().toStringUtf8());
    }
  }

  /** The {@link #texts} of a table's rows at some offsets, for a reader that maps the values. */
  List<Map<String, String>> rowsBefore(
      String table, List<Long> ends, UnaryOperator<byte[]> values) {
    Map<RowKey, Stored> rows = new HashMap<>();
    records.stream()
        .filter(r -> r.table().toString().equals(table) && r.offset() < ends.get(r.partition()))
        .forEach(r -> apply(r, values, rows));
    return rows.values().stream().map(row -> texts(row.json)).toList();
  }

  private static TableRecord apply(
      Written record, UnaryOperator<byte[]> values, Map<RowKey, Stored> rows) {
    byte[] value = record.value() == null ? null : record.value().getBytes(UTF_8);
    TableRecord read = TableRecordReader.read(record.key().getBytes(UTF_8), values.apply(value));
    if (read instanceof TableRecord.Written row) {
      String json = row.row().toStringUtf8();
      rows.put(row.key(), new Stored(record.partition(), record.offset(), json));
    } else if (read instanceof TableRecord.Deleted row) {
      rows.remove(row.key());
    } else if (read instanceof TableRecord.Truncated) {
      rows.values().removeIf(row -> row.partition == record.partition());
    } else if (read instanceof TableRecord.EndOfSnapshot end) {
      List<String> keys = end.partitionKeys();
      rows.entrySet()
          .removeIf(
              row ->
                  row.getValue().partition == record.partition()
                      && row.getValue().offset < end.begin()
                      && (keys.isEmpty() || keys.contains(row.getKey().partitionKey())));
    }
    return read;
  }

  /** The values of a JSON row by their names; numbers keep their text. */
  static Map<String, String> texts(String json) {
    Map<String, String> texts = new TreeMap<>();
    try (JsonParser parser = JSON.createParser(json)) {
      parser.nextToken();
      while (parser.nextToken() == JsonToken.FIELD_NAME) {
        String name = parser.currentName();
        texts.put(name, parser.nextToken() == JsonToken.VALUE_NULL ? "<null>" : parser.getText());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return texts;
  }

  /** The rows of a table, in the form of {@link #texts}. */
  static List<Map<String, String>> select(PostgresProcess server, String table)
      throws SQLException {
    List<Map<String, String>> rows = new ArrayList<>();
    try (Connection connection = server.connect();
        Statement statement = connection.createStatement()) {
      statement.execute(
          "SET TimeZone = 'UTC'; SET IntervalStyle = postgres; SET extra_float_digits = 1");
      try (ResultSet found =
          statement.executeQuery("SELECT * FROM " + Session.identifier(TableName.parse(table)))) {
        while (found.next()) {
          Map<String, String> row = new TreeMap<>();
          for (int i = 1; i <= found.getMetaData().getColumnCount(); i++) {
            row.put(found.getMetaData().getColumnName(i), text(found, i));
          }
          rows.add(row);
        }
      }
    }
    return rows;
  }

  private static String text(ResultSet row, int column) throws SQLException {
    String text = row.getString(column);
    if (text == null) {
      return "<null>";
    }
    return switch (row.getMetaData().getColumnTypeName(column)) {
      case "bool" -> String.valueOf(row.getBoolean(column));
      case "bytea" -> Base64.getEncoder().encodeToString(row.getBytes(column));
      case "timestamp", "timestamptz" -> text.replaceFirst(" ", "T").replaceFirst("\\+00", "Z");
      default -> text;
    };
  }

  /** The first value of a query. */
  static String value(PostgresProcess server, String sql) throws SQLException {
    try (Connection connection = server.connect();
        Statement statement = connection.createStatement();
        ResultSet found = statement.executeQuery(sql)) {
      return found.next() ? found.getString(1) : null;
    }
  }

  /** Stops the task, and drops the slot and the publication. */
  @Override
  public void close() {
    capture.close();
    cluster.close();
    new PostgresDatabase(capture.config()).remove();
  }
}
