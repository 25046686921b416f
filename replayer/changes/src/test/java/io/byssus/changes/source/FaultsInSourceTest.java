package io.byssus.changes.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.changes.database.ClusterClients;
import io.byssus.keys.TableName;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.model.Formats;
import io.byssus.tables.LargeValues;
import io.byssus.tables.SnapshotRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.connect.errors.ConnectException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What happens to a database while nobody follows it, and rows and statements out of the ordinary.
 */
@Tag("slow")
class FaultsInSourceTest {
  @TempDir Path folder;

  @Test
  void changedColumnsAndKeysAndEmptiedTablesAndHugeRowsAreFollowed() throws Exception {
    EmbeddedMariaDb database = Servers.mariadb();
    database.execute(
        "CREATE DATABASE altered",
        "CREATE TABLE altered.t(id INT PRIMARY KEY, v LONGTEXT)",
        "INSERT INTO altered.t VALUES (1, 'a'), (2, 'b')");
    var table = new TableName("altered", "t");
    try (var capture = Capture.of("altered", Capture.spec(database.port(), "altered.t"))) {
      capture.until(r -> r.isEnd() && r.partition() == 2);
      database.execute(
          "ALTER TABLE altered.t ADD COLUMN w INT DEFAULT 7 FIRST",
          "UPDATE altered.t SET id = 20 WHERE id = 2",
          "UPDATE altered.t SET v = REPEAT('x', 2000000) WHERE id = 1",
          "INSERT INTO altered.t VALUES (8, 3, 'c')");
      List<Capture.Written> all =
          capture.until(r -> r.key().equals("{\"id\":3}")).stream()
              .filter(r -> r.key().startsWith("{\"id\""))
              // The snapshot that the new column calls for comes meanwhile.
              .filter(r -> r.value() == null || !r.value().startsWith("{\"op\":\"r\""))
              .toList();
      assertEquals(
          List.of("d", "tombstone", "c", "u", "c"),
          all.subList(all.size() - 5, all.size()).stream()
              .map(r -> r.value() == null ? "tombstone" : r.value().substring(7, 8))
              .toList());
      Capture.Written huge = all.get(all.size() - 2);
      assertTrue(huge.value().contains("\"after\":null,\"too_large\":2000"), huge.value());
      assertTrue(all.get(all.size() - 1).value().contains("{\"w\":8,\"id\":3,\"v\":\"c\"}"));
      try (var upgraded = ClusterClients.register(capture.config(), null, () -> Formats.HIGHEST)) {
        database.execute("UPDATE altered.t SET w = 5 WHERE id = 1");
        String row = "{\"w\":%d,\"id\":1,\"v\":" + LargeValues.ERROR.toJson() + "}";
        String change = "\"before\":" + row.formatted(7) + ",\"after\":" + row.formatted(5);
        capture.until(r -> r.value() != null && r.value().contains(change));
      }
      database.execute("TRUNCATE altered.t", "INSERT INTO altered.t VALUES (9, 4, 'd')");
      all = capture.until(r -> r.key().equals("{\"id\":4}"));
      assertEquals(Map.of("4", "{\"w\":9,\"id\":4,\"v\":\"d\"}"), Mirror.of(table, all));
    }
  }

  @Test
  void aDatabaseThatIsDownIsReportedUntilItIsBack() throws Exception {
    Path data = folder.resolve("down");
    EmbeddedMariaDb first = EmbeddedMariaDb.start(data, 0, List.of());
    try (var capture = Capture.of("down", Capture.spec(first.port(), "shop.t"))) {
      first.execute(
          "CREATE DATABASE shop",
          "CREATE TABLE shop.t(id INT PRIMARY KEY)",
          "INSERT INTO shop.t VALUES (1)");
      capture.until(r -> r.isEnd() && r.partition() == 2);
      assertEquals("", error(capture));
      first.kill();
      while (error(capture).isEmpty()) {
        capture.poll();
      }
      try (var database = EmbeddedMariaDb.start(data, first.port(), List.of())) {
        database.execute("INSERT INTO shop.t VALUES (2)");
        capture.untilByAny(r -> r.key().equals("{\"id\":2}"));
        capture.poll();
        assertEquals("", error(capture));
      }
    } finally {
      first.kill();
    }
  }

  private static String error(Capture capture) {
    return CaptureStatus.of(capture.config().get(ChangeSourceConfig.TOPICS))
        .orElseThrow()
        .parts()
        .get(0)
        .getError();
  }

  @Test
  void aNewColumnIsInTheRowsThatWereThereBefore() throws Exception {
    EmbeddedMariaDb database = Servers.mariadb();
    database.execute(
        "CREATE DATABASE widened",
        "CREATE TABLE widened.t(id INT PRIMARY KEY)",
        "INSERT INTO widened.t VALUES (1)");
    try (var capture = Capture.of("widened", Capture.spec(database.port(), "widened.t"))) {
      capture.until(r -> r.isEnd() && r.partition() == 2);
      database.execute("ALTER TABLE widened.t ADD COLUMN w INT NOT NULL DEFAULT 7");
      capture.until(r -> r.value() != null && r.value().contains("{\"id\":1,\"w\":7}"));
    }
  }

  @Test
  void aSnapshotThatTheDatabaseRefusesEndsTheTaskSoThatTheNextReadsTheNewPassword()
      throws Exception {
    EmbeddedMariaDb database = Servers.mariadb();
    database.execute(
        "CREATE DATABASE refused",
        "CREATE TABLE refused.t(id INT PRIMARY KEY)",
        "CREATE USER changed IDENTIFIED BY 'first'",
        "GRANT ALL ON *.* TO changed");
    var table = new TableName("refused", "t");
    try (var capture = Capture.of("refused", Capture.spec(database.port(), "refused.t"))) {
      capture.config().put("database.user", "changed");
      capture.config().put("database.password", "first");
      capture.until(r -> r.isEnd() && r.partition() == 2);
      database.execute("ALTER USER changed IDENTIFIED BY 'second'");
      capture.request(new SnapshotRequest(Optional.of(table), List.of()));
      String message =
          assertThrows(ConnectException.class, () -> capture.until(r -> false)).getMessage();
      assertTrue(message.contains("rejected the login of the capture user"), message);
      capture.stopTask();
      capture.config().put("database.password", "second");
      capture.until(r -> r.isEnd() && r.partition() == 2);
    }
  }

  @Test
  void ddlAfterANewPasswordEndsTheTaskInsteadOfSkippingRows() throws Exception {
    EmbeddedMariaDb database = Servers.mariadb();
    database.execute(
        "CREATE DATABASE rotated",
        "CREATE TABLE rotated.t(id INT PRIMARY KEY, v INT DEFAULT 0)",
        "CREATE USER rotated IDENTIFIED BY 'first'",
        "GRANT ALL ON *.* TO rotated");
    try (var capture = Capture.of("rotated", Capture.spec(database.port(), "rotated.t"))) {
      capture.config().putAll(Map.of("database.user", "rotated", "database.password", "first"));
      capture.untilReady();
      database.execute(
          "ALTER USER rotated IDENTIFIED BY 'second'",
          "ALTER TABLE rotated.t ADD INDEX (v)",
          "INSERT INTO rotated.t (id) VALUES (1)");
      assertThrows(ConnectException.class, () -> capture.until(r -> false));
      capture.stopTask();
      capture.config().put("database.password", "second");
      List<Capture.Written> records = capture.until(r -> r.key().equals("{\"id\":1}"));
      String insert = records.get(records.size() - 1).value();
      assertTrue(insert.startsWith("{\"op\":\"c\""), records::toString);
    }
  }
}
