package io.byssus.changes.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.keys.TableName;
import io.byssus.mariadb.EmbeddedMariaDb;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class ChangeSourceTaskTest {
  private final EmbeddedMariaDb database = Servers.mariadb();

  @Test
  void rowsComeFirstThenTheEndInEveryPartitionThenChanges() throws Exception {
    database.execute(
        "CREATE DATABASE first_slice",
        "CREATE TABLE first_slice.orders(order_id INT PRIMARY KEY, note TEXT)",
        "CREATE TABLE first_slice.empty(id INT PRIMARY KEY)",
        "CREATE TABLE first_slice.keyless(n INT)",
        "INSERT INTO first_slice.orders VALUES (1, 'one'), (2, 'two'), (3, NULL)",
        "INSERT INTO first_slice.keyless VALUES (1)");
    try (var capture = Capture.of("slice", Capture.spec(database.port(), "first_slice.*"))) {
      List<Capture.Written> snapshot = capture.untilReady();
      var orders = new TableName("first_slice", "orders");
      assertEquals(
          List.of("{\"order_id\":1}", "{\"order_id\":2}", "{\"order_id\":3}"),
          snapshot.stream().filter(r -> !r.isEnd()).map(Capture.Written::key).toList());
      assertTrue(
          snapshot.stream()
              .filter(r -> !r.isEnd())
              .findFirst()
              .orElseThrow()
              .value()
              .startsWith(
                  "{\"op\":\"r\",\"before\":null,\"after\":{\"order_id\":1,\"note\":\"one\"}"),
          snapshot.toString());
      assertEquals(
          Set.of(0, 1, 2),
          snapshot.stream()
              .filter(r -> r.isEnd() && r.table().equals(orders))
              .map(Capture.Written::partition)
              .collect(Collectors.toSet()));
      database.execute(
          "UPDATE first_slice.orders SET note = 'zwei' WHERE order_id = 2",
          "DELETE FROM first_slice.orders WHERE order_id = 1");
      List<Capture.Written> all = capture.until(r -> r.value() == null);
      List<Capture.Written> changes = all.subList(snapshot.size(), all.size());
      assertEquals(
          List.of("{\"order_id\":2}", "{\"order_id\":1}", "{\"order_id\":1}"),
          changes.stream().map(Capture.Written::key).toList());
      assertTrue(
          changes
              .get(0)
              .value()
              .contains(
                  "\"before\":{\"order_id\":2,\"note\":\"two\"},\"after\":{\"order_id\":2,\"note\":\"zwei\"}"),
          changes.toString());
      assertTrue(changes.get(1).value().contains("\"after\":null"), changes.toString());
    }
  }

  @Test
  void theSuccessorContinuesTheFirstSnapshotAndEndsItOnce() throws Exception {
    database.execute(
        "CREATE DATABASE owed",
        "CREATE TABLE owed.t(id INT PRIMARY KEY)",
        "INSERT INTO owed.t VALUES (1), (2)");
    try (var capture = Capture.of("owed", Capture.spec(database.port(), "owed.t"))) {
      capture.chunkRows(1);
      List<Capture.Written> rows = capture.until(r -> r.key().equals("{\"id\":2}"));
      assertEquals(2, rows.size(), rows.toString());
      assertFalse(capture.isReady());
      capture.stopTask();

      List<Capture.Written> all = capture.untilReady();
      assertEquals(
          List.of(0, 1, 2, 2),
          all.stream().filter(Capture.Written::isEnd).map(Capture.Written::partition).toList());
      assertEquals(6, all.size(), all.toString());
      assertTrue(all.get(2).value().contains("\"begin\":0"), all.toString());

      capture.stopTask();
      database.execute("INSERT INTO owed.t VALUES (4)");
      assertEquals(7, capture.until(r -> r.key().equals("{\"id\":4}")).size());
    }
  }

  @Test
  void theEndsThatATaskOfAnEarlierReleaseOwedAreWrittenAfterANewSnapshot() throws Exception {
    database.execute(
        "CREATE DATABASE earlier",
        "CREATE TABLE earlier.t(id INT PRIMARY KEY)",
        "INSERT INTO earlier.t VALUES (1)");
    try (var capture = Capture.of("earlier", Capture.spec(database.port(), "earlier.t"))) {
      capture.untilReady();
      capture.stopTask();
      capture.forgetRecords();
      capture.addToOffset(
          "byssus_owed_ends", "[{\"database\":\"earlier\",\"table\":\"t\",\"begin\":[0,0,0]}]");

      List<Capture.Written> all = capture.untilReady();
      assertEquals(Map.of("1", "{\"id\":1}"), Mirror.of(new TableName("earlier", "t"), all));
      assertEquals(4, all.stream().filter(Capture.Written::isEnd).count());
    }
  }
}
