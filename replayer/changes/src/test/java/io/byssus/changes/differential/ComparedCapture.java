package io.byssus.changes.differential;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.byssus.changes.differential.Catalog.Column;
import io.byssus.changes.differential.Catalog.Table;
import io.byssus.changes.source.Capture;
import io.byssus.changes.source.MigrationCheck;
import io.byssus.changes.source.TableRows;
import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.mariadb.DatabaseServer;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.TableRecord;
import io.byssus.tables.TableRecordReader;
import io.byssus.tables.flow.SourceRows;
import io.byssus.tables.mysql.DatabaseConnection;
import io.byssus.tables.origin.DatabaseException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** A capture of some databases, whose topics are compared with the server's tables. */
final class ComparedCapture implements AutoCloseable {
  /** Receives differences. */
  interface Listener {
    void differs(TableName table, String kind, String detail);
  }

  /** The capture failed, or made no progress. */
  static final class StoppedException extends Exception {
    private static final long serialVersionUID = 1;

    StoppedException(String message, Throwable cause) {
      super(message, cause);
    }
  }

  /** The prefix of a database that holds an application's schema. */
  static final String APPLICATION = "app_";

  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(Long.getLong("stall", 60));
  private static final AtomicInteger CAPTURES = new AtomicInteger();

  private final Capture capture;
  private final Connection connection;
  private final TableRows verification;
  private final boolean mysql;
  private final TableName marker;
  private final Findings findings;
  private final Listener listener;
  private final Map<TableName, TopicMirror> mirrors = new HashMap<>();
  private final Set<TableName> reported = new HashSet<>();
  private final ExecutorService writer = Executors.newSingleThreadExecutor();
  private final MigrationCheck migrations = new MigrationCheck();
  private String newestMarker = "";
  private int markers;
  private long records;

  /** The capture starts with the first poll. */
  ComparedCapture(
      DatabaseServer server, List<String> databases, Findings findings, Listener listener)
      throws SQLException {
    this.findings = findings;
    this.listener = listener;
    String name = "compared" + CAPTURES.incrementAndGet();
    marker = new TableName(name, "marker");
    connection = server.connect();
    execute("SET time_zone = '+00:00'");
    execute("CREATE DATABASE " + name);
    execute("CREATE TABLE " + marker + " (id INT PRIMARY KEY, mark VARCHAR(20))");
    execute("INSERT INTO " + marker + " VALUES (1, '')");
    List<String> tables = new ArrayList<>(List.of(marker.toString()));
    databases.forEach(database -> tables.add(database + ".*"));
    DatabaseConnection address =
        (DatabaseConnection) Capture.spec(server, marker.toString()).origin();
    mysql = address.engine() != DatabaseConnection.Engine.MARIADB;
    var spec = new ChangeSourceSpec(address, tables, List.of(), List.of(), 1);
    capture = Capture.of(name, spec);
    capture.chunkRows(5);
    verification = Capture.rows(spec);
    // Small batches let a task stop inside a transaction.
    capture.config().putAll(Map.of("max.batch.size", "64", "poll.interval.ms", "4"));
  }

  private void execute(String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  /** Polls while another thread writes to the database. */
  void follow(Callable<?> writes) throws Exception {
    Future<?> done = writer.submit(writes);
    try {
      pollUntil(done::isDone);
    } catch (StoppedException e) {
      // Releases the locks that the writer may be waiting for.
      stop();
      throw e;
    } finally {
      done.get();
    }
  }

  /** Stops the task; the next poll starts another one from the committed position. */
  void stop() {
    capture.stopTask();
  }

  /** Stops the task after that many more records, or when it has caught up. */
  void stopAfter(int count) throws StoppedException, SQLException {
    long limit = records + count;
    String mark = writeMarker();
    pollUntil(() -> records >= limit || newestMarker.contains(mark));
    stop();
  }

  /** Polls until the topics have all committed changes and no table is suspect. */
  void catchUp() throws Exception {
    pollUntil(() -> !newestMarker.isEmpty());
    String written = writeMarker();
    pollUntil(() -> newestMarker.contains(written));
    pollUntil(
        () ->
            capture.isReady()
                && capture.parts().stream().noneMatch(p -> p.getProgress().startsWith("suspect")));
  }

  private String writeMarker() throws SQLException {
    String mark = "<" + ++markers + ">";
    execute("UPDATE " + marker + " SET mark = '" + mark + "'");
    return mark;
  }

  private void pollUntil(BooleanSupplier done) throws StoppedException {
    long progressAt = System.nanoTime();
    while (!done.getAsBoolean()) {
      List<Capture.Written> polled;
      try {
        polled = capture.poll();
      } catch (InterruptedException | RuntimeException e) {
        throw new StoppedException(String.valueOf(e.getMessage()), e);
      }
      polled.forEach(this::apply);
      if (!polled.isEmpty()) {
        progressAt = System.nanoTime();
      } else if (System.nanoTime() - progressAt > STALL_TIMEOUT.toNanos()) {
        throw new StoppedException(
            "no record for "
                + STALL_TIMEOUT
                + "; "
                + String.valueOf(capture.parts()).replaceAll("\\s+", " "),
            null);
      }
    }
  }

  private void apply(Capture.Written record) {
    String value = String.valueOf(record.value());
    if (record.table().equals(marker)) {
      newestMarker = newestMarker.substring(Math.max(0, newestMarker.length() - 2000)) + value;
      return;
    }
    records++;
    migrations.apply(record);
    mirrors.computeIfAbsent(record.table(), table -> new TopicMirror()).apply(record);
    if (value.contains(RandomValues.NEVER_COMMITTED)) {
      differs(record.table(), "a rolled-back row was published", record.key());
    }
  }

  /** Reports the first difference of each table. Call {@link #catchUp} first. */
  void compare(String database) throws SQLException {
    migrations.assertClaimsHold();
    Set<TableName> captured = new HashSet<>();
    Set<TableName> keyless = new HashSet<>();
    for (Table table : Catalog.tables(connection, database)) {
      var name = new TableName(database, table.name());
      if (table.key().isEmpty()) {
        keyless.add(name);
      } else if (isKeyRefused(name)) {
        assertTrue(
            database.startsWith(APPLICATION)
                || hasEmptyKeyMember(table, "set")
                || table.key().stream().anyMatch(c -> c.type().matches(".*(text|blob)")),
            () -> name + " is left out, although its key is usable: " + declared(table.key()));
        System.out.println(name + " is left out with an error about its key");
        keyless.add(name);
      } else if (hasEmptyKeyMember(table, "enum")) {
        // The generator writes invalid values, which have the same text; see capture.md.
        captured.add(name);
        reported.add(name);
      } else {
        captured.add(name);
        compare(name, table);
      }
    }
    mirrors.forEach(
        (name, mirror) -> {
          if (name.database().equals(database)
              && !captured.contains(name)
              && !mirror.rows().isEmpty()) {
            String state = keyless.contains(name) ? "has no key" : "does not exist";
            differs(name, "a table that " + state + " is served", mirror.rows().size() + " rows");
          }
        });
  }

  /**
   * Checks that {@code byssus changes verify} would find no difference in tables that are equal.
   */
  void verify(String database) throws DatabaseException {
    for (Map.Entry<TableName, TopicMirror> mirror : mirrors.entrySet()) {
      TableName table = mirror.getKey();
      if (!table.database().equals(database) || isKeyRefused(table) || !verification.open(table)) {
        continue;
      }
      Map<RowKey, String> stored = new HashMap<>();
      for (TopicMirror.Row row : mirror.getValue().rows()) {
        var written =
            (TableRecord.Written)
                TableRecordReader.read(
                    row.record().key().getBytes(UTF_8), row.record().value().getBytes(UTF_8));
        stored.put(written.key(), written.row().toStringUtf8());
      }
      List<SourceRows.Row> paged = new ArrayList<>();
      for (int size = -1; size < paged.size() && size <= stored.size(); ) {
        size = paged.size();
        Optional<RowKey> last =
            size == 0 ? Optional.empty() : Optional.of(paged.get(size - 1).key());
        verification.after(last, stored.size() / 2 + 1, paged::add);
      }
      for (SourceRows.Row row : paged) {
        String read = row.json().toStringUtf8();
        String mirrored = stored.get(row.key());
        if (!read.equals(mirrored)) {
          differs(
              table,
              "verification reads another text",
              row.key()
                  + ": "
                  + aroundDifference(read, mirrored)
                  + " instead of "
                  + aroundDifference(mirrored, read));
        }
      }
      Set<RowKey> present = verification.present(stored.keySet());
      if (paged.size() != stored.size() || !present.equals(stored.keySet())) {
        differs(
            table,
            "verification finds other rows",
            paged.size() + " in pages and " + present + " of " + stored.keySet());
      }
    }
  }

  private boolean isKeyRefused(TableName table) {
    return capture.parts().stream()
        .anyMatch(
            p ->
                p.getPart().equals(table.toString())
                    && p.getError().matches("(?s).*its (primary key can have|key column).*"));
  }

  private static boolean hasEmptyKeyMember(Table table, String type) {
    return table.key().stream()
        .anyMatch(c -> c.type().equals(type) && c.declared().matches("(?s).*[(,]''[,)].*"));
  }

  private void compare(TableName name, Table table) throws SQLException {
    Collection<TopicMirror.Row> mirrored = mirrors.getOrDefault(name, new TopicMirror()).rows();
    Map<List<String>, Map<String, String>> expected = new HashMap<>();
    for (Map<String, String> row : ServerText.rows(connection, table, mysql)) {
      List<String> key = table.key().stream().map(c -> row.get(c.name())).toList();
      if (expected.put(key, row) != null && Catalog.hasMisplacedRows(connection, name)) {
        System.out.println(name + " is not compared: the server has two rows with the key " + key);
        reported.add(name);
        return;
      }
    }
    findings.compared(expected.size(), table.columns().size());
    Set<String> keyNames = table.key().stream().map(Column::name).collect(Collectors.toSet());
    List<String> names = table.columns().stream().map(Column::name).toList();
    for (TopicMirror.Row row : mirrored) {
      if (!fields(row.columns()).equals(names)) {
        differs(name, "wrong column names", fields(row.columns()) + " instead of " + names);
        return;
      }
      if (!Set.copyOf(fields(row.key())).equals(keyNames)) {
        differs(name, "wrong key columns", row.key() + " instead of " + keyNames);
        return;
      }
      List<String> key =
          table.key().stream().map(c -> ServerText.ofJson(c, row.columns().get(c.name()))).toList();
      Map<String, String> right = expected.remove(key);
      if (right == null) {
        differs(name, "a row is only in the mirror", row.key() + " of " + declared(table.key()));
        return;
      }
      compare(name, table, right, row);
    }
    if (!expected.isEmpty()) {
      String key = expected.keySet().iterator().next() + " of " + declared(table.key());
      differs(name, "a row is missing in the mirror", key);
    }
  }

  private void compare(
      TableName name, Table table, Map<String, String> right, TopicMirror.Row row) {
    for (Column column : table.columns()) {
      String expected = right.get(column.name());
      String actual = ServerText.ofJson(column, row.columns().get(column.name()));
      if (!Objects.equals(expected, actual)) {
        differs(
            name,
            "wrong " + column.kind() + (row.snapshot() ? " from a snapshot" : " from the binlog"),
            "%s %s of row %s is <%s> instead of <%s>"
                .formatted(
                    column.name(),
                    Findings.shortened(column.declared(), 80),
                    row.key(),
                    aroundDifference(actual, expected),
                    aroundDifference(expected, actual)));
      }
    }
  }

  private static String aroundDifference(String text, String other) {
    int same = 0;
    while (text != null
        && other != null
        && same < Math.min(text.length(), other.length())
        && text.charAt(same) == other.charAt(same)) {
      same++;
    }
    return Findings.shortened(same > 40 ? "..." + text.substring(same - 30) : text, 80);
  }

  private static List<String> declared(List<Column> columns) {
    return columns.stream().map(c -> Findings.shortened(c.declared(), 40)).toList();
  }

  private static List<String> fields(JsonNode object) {
    List<String> names = new ArrayList<>();
    object.fieldNames().forEachRemaining(names::add);
    return names;
  }

  private void differs(TableName table, String kind, String detail) {
    if (reported.add(table)) {
      listener.differs(table, kind, detail);
    }
  }

  @Override
  public void close() throws SQLException {
    writer.shutdownNow();
    try (connection;
        verification) {
      capture.close();
      execute("DROP DATABASE " + marker.database());
    }
  }
}
