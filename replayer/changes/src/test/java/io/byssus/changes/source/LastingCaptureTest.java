package io.byssus.changes.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.keys.TableName;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.tables.SnapshotRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What could bring a capture to a standstill, or leave rows behind for ever. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("slow")
class LastingCaptureTest {
  private static final SnapshotRequest ALL = new SnapshotRequest(Optional.empty(), List.of());

  private final EmbeddedMariaDb database = Servers.mariadb();

  @Test
  void aSnapshotOfAKeyThatNoRowCanHaveHoldsUpNothing() throws Exception {
    database.execute(
        "CREATE DATABASE misspelt",
        "CREATE TABLE misspelt.t(id INT PRIMARY KEY)",
        "INSERT INTO misspelt.t VALUES (1)");
    var table = Optional.of(new TableName("misspelt", "t"));
    try (var capture = Capture.of("misspelt", Capture.spec(database.port(), "misspelt.t"))) {
      capture.until(ends(4));
      capture.request(new SnapshotRequest(table, List.of("abc")));
      capture.request(new SnapshotRequest(table, List.of("1", "x")));
      List<Capture.Written> all = capture.until(ends(8));
      assertEquals(2, all.stream().filter(r -> r.key().equals("{\"id\":1}")).count());
    }
  }

  @Test
  void thePositionMovesOnWhileTheTablesRest() throws Exception {
    database.execute(
        "CREATE DATABASE resting",
        "CREATE TABLE resting.t(id INT PRIMARY KEY)",
        "CREATE TABLE resting.busy(id INT PRIMARY KEY)");
    try (var capture = Capture.of("resting", Capture.spec(database.port(), "resting.t"))) {
      capture.config().put("heartbeat.interval.ms", "100");
      capture.until(ends(4));
      String first = capture.file();
      database.execute("FLUSH BINARY LOGS", "INSERT INTO resting.busy VALUES (1)");
      while (capture.file().equals(first)) {
        capture.poll();
      }
    }
  }

  @Test
  void tablesThatAreGoneAreHeldAndEveryTopicHasAnEnd() throws Exception {
    database.execute(
        "CREATE DATABASE gone",
        "CREATE DATABASE gone2",
        "CREATE TABLE gone.a(id INT PRIMARY KEY)",
        "CREATE TABLE gone.keyless(id INT)",
        "CREATE TABLE gone2.b(id INT PRIMARY KEY)",
        "INSERT INTO gone2.b VALUES (2)");
    var spec = Capture.spec(database.port(), "gone.*", "gone2.*");
    try (var capture = Capture.of("gone", spec)) {
      capture.untilReady();
      database.execute(
          "TRUNCATE gone.keyless",
          "CREATE TABLE gone.c(id INT PRIMARY KEY)",
          "INSERT INTO gone.c VALUES (3)",
          "RENAME TABLE gone.c TO gone.d",
          "CREATE TABLE gone.brief(id INT PRIMARY KEY)",
          "INSERT INTO gone.brief VALUES (4)",
          "DROP TABLE gone.brief",
          "DROP DATABASE gone2");
      Predicate<Capture.Written> ends = ends(4);
      List<Capture.Written> all =
          capture.until(r -> r.table().equals(new TableName("gone", "d")) && ends.test(r));
      assertEquals(Map.of("3", "{\"id\":3}"), Mirror.of(new TableName("gone", "d"), all));
      Set<TableName> tables = all.stream().map(Capture.Written::table).collect(Collectors.toSet());
      // The rows of c and brief are skipped if the table is gone before its definition is read.
      assertEquals(
          Set.of("gone.a", "gone.d", "gone2.b"),
          tables.stream()
              .map(TableName::toString)
              .filter(name -> !Set.of("gone.c", "gone.brief").contains(name))
              .collect(Collectors.toSet()));
      for (TableName table : tables) {
        assertTrue(all.stream().anyMatch(r -> r.table().equals(table) && r.isEnd()), "" + table);
        if (!table.table().equals("d")) {
          assertEquals(Map.of(), Mirror.of(table, all), "" + table);
        }
      }
    }
  }

  @Test
  void aSnapshotOfAllHoldsTablesThatWereDroppedUnseen() throws Exception {
    database.execute(
        "CREATE DATABASE unseen",
        "CREATE TABLE unseen.a(id INT PRIMARY KEY)",
        "CREATE TABLE unseen.b(id INT PRIMARY KEY)",
        "INSERT INTO unseen.a VALUES (1)",
        "INSERT INTO unseen.b VALUES (2)");
    try (var capture = Capture.of("unseen", Capture.spec(database.port(), "unseen.*"))) {
      capture.untilReady();
      capture.stopTask();
      database.execute("SET sql_log_bin = 0", "DROP TABLE unseen.b");
      capture.request(ALL);
      List<Capture.Written> all = capture.until(ends(4));
      assertEquals(Map.of("1", "{\"id\":1}"), Mirror.of(new TableName("unseen", "a"), all));
      assertEquals(Map.of(), Mirror.of(new TableName("unseen", "b"), all));
    }
  }

  @Test
  void aTableThatIsCreatedJustBeforeTheFirstSnapshotHasAnEnd() throws Exception {
    database.execute("CREATE DATABASE late", "CREATE TABLE late.a(id INT PRIMARY KEY)");
    try (var capture = Capture.of("late", Capture.spec(database.port(), "late.*"))) {
      capture.poll();
      database.execute("CREATE TABLE late.b(id INT PRIMARY KEY)", "INSERT INTO late.b VALUES (1)");
      capture.until(r -> r.isEnd() && r.table().table().equals("b"));
    }
  }

  @Test
  void aTableThatMayNotBeReadHoldsUpNoOther() throws Exception {
    database.execute(
        "CREATE DATABASE secret",
        "CREATE TABLE secret.a(id INT PRIMARY KEY)",
        "CREATE USER reader IDENTIFIED BY '" + EmbeddedMariaDb.CAPTURE_PASSWORD + "'",
        "GRANT RELOAD, SHOW DATABASES, REPLICATION SLAVE, BINLOG MONITOR ON *.* TO reader",
        "GRANT SELECT, LOCK TABLES ON secret.* TO reader");
    try (var capture = Capture.of("secret", Capture.spec(database.port(), "secret.*"))) {
      capture.config().put("database.user", "reader");
      capture.until(ends(4));
      database.execute(
          "REVOKE SELECT ON secret.* FROM reader",
          "GRANT SELECT ON secret.a TO reader",
          "CREATE TABLE secret.b(id INT PRIMARY KEY)",
          "ALTER TABLE secret.a ADD COLUMN v INT");
      capture.until(ends(4));
    }
  }

  @Test
  void aTableThatFailsInTheFirstSnapshotEndsLaterAndHoldsUpNoOther() throws Exception {
    database.execute(
        "CREATE DATABASE partial",
        "CREATE TABLE partial.a(id INT PRIMARY KEY)",
        "CREATE TABLE partial.b(id INT PRIMARY KEY)",
        "INSERT INTO partial.a VALUES (1)",
        "INSERT INTO partial.b VALUES (2)",
        "CREATE USER partial IDENTIFIED BY '" + EmbeddedMariaDb.CAPTURE_PASSWORD + "'",
        "GRANT RELOAD, SHOW DATABASES, REPLICATION SLAVE, BINLOG MONITOR ON *.* TO partial",
        "GRANT SELECT ON partial.a TO partial",
        "GRANT INSERT ON partial.b TO partial");
    try (var capture = Capture.of("partial", Capture.spec(database.port(), "partial.*"))) {
      capture.config().put("database.user", "partial");
      capture.until(ends(4));
      database.execute("INSERT INTO partial.a VALUES (3)");
      List<Capture.Written> all = capture.until(r -> r.key().equals("{\"id\":3}"));
      assertTrue(all.stream().allMatch(r -> r.table().table().equals("a")), all.toString());
      capture.stopTask();
      database.execute("GRANT SELECT ON partial.b TO partial");
      all = capture.until(r -> r.isEnd() && r.table().table().equals("b"));
      assertEquals(Map.of("2", "{\"id\":2}"), Mirror.of(new TableName("partial", "b"), all));
    }
  }

  @Test
  void largeRowsAreCopiedAFewAtATime() throws Exception {
    database.execute(
        "CREATE DATABASE large",
        "CREATE TABLE large.t(id INT PRIMARY KEY, v LONGTEXT)",
        "INSERT INTO large.t SELECT seq, REPEAT('x', 1000000) FROM large.seq_1_to_12");
    var table = new TableName("large", "t");
    try (var capture = Capture.of("large", Capture.spec(database.port(), "large.t"))) {
      capture.until(ends(4));
      capture.request(new SnapshotRequest(Optional.of(table), List.of()));
      int rows = 0;
      while (rows < 12) {
        int now = capture.poll().size();
        assertTrue(now <= 5 + 4, now + " rows of a megabyte at once");
        rows += now;
      }
    }
  }

  /** Matches the last of so many ends of snapshots: three of each table, and one or two more. */
  private static Predicate<Capture.Written> ends(int records) {
    int[] seen = {0};
    return record -> record.isEnd() && ++seen[0] == records;
  }
}
