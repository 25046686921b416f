package io.byssus.changes.source;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.keys.TableName;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.tables.SnapshotRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The delete records that follow a cascade. */
@Tag("slow")
class CascadeTest {
  private final EmbeddedMariaDb database = Servers.mariadb();

  private void create(String name, int items) throws Exception {
    database.execute(
        "CREATE DATABASE " + name,
        "USE " + name,
        "CREATE TABLE orders(id INT PRIMARY KEY)",
        "CREATE TABLE items(o INT, n INT, PRIMARY KEY (o, n),"
            + " FOREIGN KEY (o) REFERENCES orders(id) ON DELETE CASCADE)",
        "INSERT INTO orders VALUES (1), (11)",
        "INSERT INTO items SELECT id, seq FROM orders, seq_1_to_" + items);
  }

  @Test
  void theDeletesOfAllChildrenPrecedeALaterWatermark() throws Exception {
    create("tenant", 12_000);
    var items = new TableName("tenant", "items");
    try (var capture = Capture.of("tenant", Capture.spec(database, "tenant.items"))) {
      capture.untilReady();
      capture.forgetRecords();
      database.execute("DELETE FROM tenant.orders WHERE id = 1");
      capture.request(SnapshotRequest.ofWatermark(items, "after"));
      List<Capture.Written> records = capture.until(r -> r.key().contains("watermark"));
      assertEquals(12_000, deletes(records).size());
      assertTrue(deletes(records).stream().allMatch(key -> key.startsWith("{\"o\":1,")));
      assertFalse(records.stream().anyMatch(Capture.Written::isEnd));
    }
  }

  @Test
  void rowsThatATruncationOrASnapshotHasRemovedAreNotDeletedAgain() throws Exception {
    create("removed", 3);
    var items = new TableName("removed", "items");
    try (var capture = Capture.of("removed", Capture.spec(database, "removed.items"))) {
      capture.untilReady();
      database.execute("SET sql_log_bin = 0", "DELETE FROM removed.items WHERE n = 1");
      capture.request(new SnapshotRequest(Optional.of(items), List.of()));
      assertEquals(
          Set.of(key(1, 1), key(11, 1)),
          Set.copyOf(deletes(capture.until(Capture.Written::isEnd))));
      capture.forgetRecords();
      database.execute("DELETE FROM removed.orders WHERE id = 1");
      assertEquals(List.of(key(1, 2), key(1, 3)), deletes(capture.until(is(key(1, 3)))));

      capture.forgetRecords();
      database.execute(
          "TRUNCATE removed.items",
          "INSERT INTO removed.items VALUES (11, 9)",
          "DELETE FROM removed.orders");
      Predicate<Capture.Written> last = is(key(11, 9)).and(r -> r.value() == null);
      assertEquals(List.of(key(11, 9)), deletes(capture.until(last)));
    }
  }

  @Test
  void aCascadeDoesNotWaitForTheEndOfASnapshot() throws Exception {
    create("turns", 2_000);
    try (var capture = Capture.of("turns", Capture.spec(database, "turns.items"))) {
      capture.config().put(ChangeSourceConfig.SNAPSHOT_RATE, "10");
      capture.until(is(key(1, 1)));
      database.execute("DELETE FROM turns.orders WHERE id = 1");
      capture.until(is(key(1, 1)).and(r -> r.value() == null));
      assertFalse(capture.isReady());
      capture.until(r -> r.key().startsWith("{\"o\":11,"));
    }
  }

  @Test
  void aWaitDoesNotEndWhileAForeignKeyOnTheWayIsUnreadable() throws Exception {
    create("unseen", 1);
    database.execute(
        "USE unseen",
        "CREATE TABLE shops(id INT PRIMARY KEY)",
        "INSERT INTO shops VALUES (1), (11)",
        "ALTER TABLE orders ADD FOREIGN KEY (id) REFERENCES shops(id) ON DELETE CASCADE",
        "CREATE USER unseen IDENTIFIED BY '" + EmbeddedMariaDb.CAPTURE_PASSWORD + "'",
        "GRANT RELOAD, SHOW DATABASES, REPLICATION SLAVE, BINLOG MONITOR ON *.* TO unseen",
        "GRANT SELECT ON unseen.items TO unseen");
    try (var capture = Capture.of("unseen", Capture.spec(database, "unseen.items"))) {
      capture.config().put("database.user", "unseen");
      List<Capture.Written> records = new ArrayList<>(capture.untilReady());
      database.execute("DELETE FROM unseen.shops WHERE id = 1");
      var probe = new SentProbe(capture, "unseen.items", false);
      ConditionFactory polling = await().atMost(Duration.ofMinutes(1)).pollInSameThread();
      polling.until(
          () -> {
            records.addAll(capture.poll());
            assertFalse(probe.isComplete());
            return probe.heldBy().contains("foreign keys that lead to the table unseen.items");
          });
      database.execute("GRANT SELECT ON unseen.* TO unseen");
      polling.until(
          () -> {
            records.addAll(capture.poll());
            return probe.isComplete();
          });
      assertEquals(1, Mirror.of(new TableName("unseen", "items"), records).size());
    }
  }

  private static String key(int order, int line) {
    return "{\"o\":%d,\"n\":%d}".formatted(order, line);
  }

  private static Predicate<Capture.Written> is(String key) {
    return record -> record.key().equals(key);
  }

  private static List<String> deletes(List<Capture.Written> records) {
    return records.stream()
        .filter(r -> r.value() != null && r.value().startsWith("{\"op\":\"d\""))
        .map(Capture.Written::key)
        .toList();
  }
}
