package io.byssus.changes.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.tables.SnapshotRequest;
import io.byssus.testkit.Background;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class TableCopiesTest {
  private static final int ROWS = 3_000;
  private static final Pattern VALUE = Pattern.compile("\"after\":\\{\"id\":\\d+,\"v\":(\\d+)}");

  private final EmbeddedMariaDb database = Servers.mariadb();

  @Test
  void noRowGoesBackWhileATableThatChangesIsCopied() throws Exception {
    database.execute(
        "CREATE DATABASE copied",
        "CREATE TABLE copied.t(id INT PRIMARY KEY, v INT)",
        "INSERT INTO copied.t SELECT seq, 0 FROM copied.seq_1_to_" + ROWS);
    var table = new TableName("copied", "t");
    var stop = new AtomicBoolean();
    try (var capture = Capture.of("copied", Capture.spec(database.port(), "copied.t"))) {
      capture.until(ends(4));
      var writes = Background.run(() -> write(stop));
      capture.request(new SnapshotRequest(Optional.of(table), List.of()));
      capture.until(ends(4));
      stop.set(true);
      writes.join();
      database.execute("INSERT INTO copied.t VALUES (0, 0)");
      List<Capture.Written> all = capture.until(r -> r.key().equals("{\"id\":0}"));
      Map<String, Integer> newest = new HashMap<>();
      for (Capture.Written record : all) {
        Matcher value = VALUE.matcher(Optional.ofNullable(record.value()).orElse(""));
        if (value.find()) {
          int v = Integer.parseInt(value.group(1));
          int earlier = newest.getOrDefault(record.key(), 0);
          assertTrue(v >= earlier, record + " comes after " + earlier);
          newest.put(record.key(), v);
        }
      }
      assertTrue(all.size() > 2 * ROWS, "the copy and changes: " + all.size());
      assertEquals(rows("copied.t"), Mirror.of(table, all));
    }
  }

  /** Each write has a greater number than all before it. */
  private void write(AtomicBoolean stop) {
    var random = new Random(1);
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement()) {
      for (int v = 1; !stop.get(); v++) {
        int id = 1 + random.nextInt(ROWS);
        statement.execute(
            v % 3 == 0
                ? "DELETE FROM copied.t WHERE id = " + id
                : "REPLACE INTO copied.t VALUES (" + id + ", " + v + ")");
      }
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void rowsThatTheBinlogLackedAreMendedByTheirKeys() throws Exception {
    database.execute(
        "CREATE DATABASE mended",
        "CREATE TABLE mended.t(id INT PRIMARY KEY, v INT)",
        "INSERT INTO mended.t VALUES (1, 1), (2, 2), (3, 3)");
    var table = new TableName("mended", "t");
    try (var capture = Capture.of("mended", Capture.spec(database.port(), "mended.t"))) {
      capture.until(ends(4));
      database.execute(
          "SET sql_log_bin = 0",
          "DELETE FROM mended.t WHERE id = 1",
          "UPDATE mended.t SET v = 20 WHERE id = 2",
          "UPDATE mended.t SET v = 30 WHERE id = 3");
      capture.request(new SnapshotRequest(Optional.of(table), List.of("1", "2")));
      List<Capture.Written> all = capture.until(ends(4));
      assertEquals(
          Map.of("2", "{\"id\":2,\"v\":20}", "3", "{\"id\":3,\"v\":3}"), Mirror.of(table, all));
      // The rows under an earlier primary key get no delete.
      database.execute("ALTER TABLE mended.t DROP PRIMARY KEY, ADD PRIMARY KEY (id, v)");
      all = capture.until(ends(4));
      assertEquals(2, Mirror.byKey(table, all).size());
      database.execute("ALTER TABLE mended.t DROP PRIMARY KEY, ADD PRIMARY KEY (v, id)");
      all = capture.until(ends(4));
      assertEquals(
          Set.of(new RowKey("20", "2"), new RowKey("30", "3")), Mirror.byKey(table, all).keySet());
      assertEquals(
          List.of("{\"id\":1}"),
          all.stream().filter(r -> r.value() == null).map(Capture.Written::key).toList());
    }
  }

  @Test
  void tablesThatAreCreatedRenamedAndDroppedAreFollowed() throws Exception {
    database.execute(
        "CREATE DATABASE moved",
        "CREATE DATABASE elsewhere",
        "CREATE TABLE moved.a(id INT PRIMARY KEY, v INT)",
        "INSERT INTO moved.a VALUES (1, 1)",
        "CREATE TABLE elsewhere.b(id INT PRIMARY KEY, v INT)",
        "INSERT INTO elsewhere.b VALUES (2, 2)");
    try (var capture = Capture.of("moved", Capture.spec(database.port(), "moved.*"))) {
      capture.until(ends(4));
      database.execute(
          "CREATE TABLE moved.c(id INT PRIMARY KEY, v INT)",
          "INSERT INTO moved.c VALUES (3, 3)",
          "RENAME TABLE elsewhere.b TO moved.b",
          "DROP TABLE moved.a");
      Predicate<Capture.Written> snapshots = ends(8);
      var seen = new HashSet<String>();
      List<Capture.Written> all =
          capture.until(
              r -> {
                seen.add(snapshots.test(r) ? "read" : r.leavesHeld(false) ? "held" : "");
                return seen.containsAll(Set.of("read", "held"));
              });
      assertTrue(all.stream().noneMatch(r -> r.key().contains("truncated")));
      assertEquals(Map.of(), Mirror.of(new TableName("moved", "a"), all));
      assertEquals(rows("moved.b"), Mirror.of(new TableName("moved", "b"), all));
      assertEquals(rows("moved.c"), Mirror.of(new TableName("moved", "c"), all));
    }
  }

  /** Matches the last record of some snapshots: each ends three partitions, the last one twice. */
  private static Predicate<Capture.Written> ends(int records) {
    int[] seen = {0};
    return record -> record.isEnd() && ++seen[0] == records;
  }

  private Map<String, String> rows(String table) throws SQLException {
    Map<String, String> rows = new TreeMap<>();
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement();
        ResultSet found = statement.executeQuery("SELECT id, v FROM " + table)) {
      while (found.next()) {
        rows.put(
            found.getString(1),
            "{\"id\":" + found.getString(1) + ",\"v\":" + found.getString(2) + "}");
      }
    }
    return rows;
  }
}
