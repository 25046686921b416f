package io.byssus.changes.source;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.mariadb.DatabaseServer;
import io.byssus.tables.mysql.DatabaseConnection.Engine;
import io.byssus.testkit.RandomRuns;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Capture of what MySQL does differently from MariaDB. */
@Tag("slow")
class MySqlCaptureTest {
  private final DatabaseServer mysql = Servers.mysql();

  @Test
  void aColdLoginCapturesTablesThatAreCreatedAndAlteredLater() throws Exception {
    mysql.execute(
        "CREATE DATABASE later",
        "CREATE TABLE later.first(id INT PRIMARY KEY, v VARCHAR(9))",
        "INSERT INTO later.first VALUES (1, 'Grüße')",
        // Empties the cache of caching_sha2_password.
        "FLUSH PRIVILEGES");
    try (var capture = Capture.of("mysql-later", Capture.spec(mysql, "later.*"))) {
      var first = new MirroredTable(capture, "later", "first");
      first.awaitSnapshots(1);
      mysql.execute(
          "INSERT INTO later.first VALUES (2, '😀')",
          "ALTER TABLE later.first ADD w INT DEFAULT 7");
      first.awaitEqual(mysql);
      capture.stopTask();
      mysql.execute("CREATE TABLE later.second (PRIMARY KEY (id)) SELECT * FROM later.first");
      var second = new MirroredTable(capture, "later", "second");
      second.awaitEqual(mysql);
      mysql.execute("DELETE FROM later.second WHERE id = 1");
      second.awaitEqual(mysql);
    }
  }

  @Test
  void aTransactionWithATaggedGtidIsCaptured(@TempDir Path data) throws Exception {
    try (DatabaseServer server =
            Servers.start(
                Engine.MYSQL,
                data.resolve("mysql"),
                0,
                "--gtid-mode=ON",
                "--enforce-gtid-consistency");
        var capture = Capture.of("mysql-tags", Capture.spec(server, "tags.t"))) {
      server.execute("CREATE DATABASE tags", "CREATE TABLE tags.t(id INT PRIMARY KEY)");
      var table = new MirroredTable(capture, "tags", "t");
      table.awaitSnapshots(1);
      server.execute(
          "SET gtid_next = 'AUTOMATIC:batch'",
          "INSERT INTO tags.t VALUES (1)",
          "SET gtid_next = 'AUTOMATIC'",
          "INSERT INTO tags.t VALUES (2)");
      table.awaitEqual(server);
      assertEquals(List.of("{\"id\":1}", "{\"id\":2}"), table.inserts());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"OFF", "ON"})
  void aTaskResumesWithinATransaction(String compression) throws Exception {
    String database = "resumed_" + compression;
    mysql.execute(
        "CREATE DATABASE " + database,
        "CREATE TABLE " + database + ".t(id INT PRIMARY KEY, v TEXT)");
    try (var capture = Capture.of("mysql-" + database, Capture.spec(mysql, database + ".t"))) {
      capture.config().put("max.batch.size", "100");
      var table = new MirroredTable(capture, database, "t");
      table.awaitSnapshots(1);
      mysql.execute(
          "SET binlog_transaction_compression = " + compression,
          "USE " + database,
          "INSERT INTO t WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i <"
              + " 500) SELECT i, REPEAT('x', 500) FROM n",
          "INSERT INTO t VALUES (501, 'last')");
      await().pollInSameThread().until(() -> table.poll().isEmpty() && !table.inserts().isEmpty());
      capture.stopTask();
      assertTrue(table.inserts().size() < 500);
      table.awaitEqual(mysql);
      capture.stopTask();
      mysql.execute("INSERT INTO " + database + ".t VALUES (502, 'after')");
      table.awaitEqual(mysql);
      assertEquals(
          IntStream.rangeClosed(1, 502).mapToObj(id -> "{\"id\":" + id + "}").toList(),
          table.inserts());
    }
  }

  @Test
  @Tag("random")
  void jsonFromTheBinlogHasTheServersText() throws Exception {
    mysql.execute(
        "CREATE DATABASE docs", "CREATE TABLE docs.t(id INT PRIMARY KEY, a JSON, n INT, b JSON)");
    try (var capture = Capture.of("mysql-json", Capture.spec(mysql, "docs.t"))) {
      var table = new MirroredTable(capture, "docs", "t");
      table.awaitSnapshots(1);
      RandomRuns.of("MySqlCaptureTest", 3, 200)
          .run(
              seed -> {
                mysql.execute(new RandomJson(seed.random()).statements("docs.t"));
                table.awaitEqual(mysql);
                // The next seed replaces all rows.
                table.forgetRows();
              });
      assertEquals(1, table.snapshots(), "the table was read again");
    }
    assertTrue(eventTypes().contains("Update_rows_partial"));
  }

  private List<String> eventTypes() throws SQLException {
    List<String> types = new ArrayList<>();
    try (Connection connection = mysql.connect();
        Statement statement = connection.createStatement()) {
      String file = null;
      try (ResultSet files = statement.executeQuery("SHOW BINARY LOGS")) {
        while (files.next()) {
          file = files.getString(1);
        }
      }
      try (ResultSet events = statement.executeQuery("SHOW BINLOG EVENTS IN '" + file + "'")) {
        while (events.next()) {
          types.add(events.getString("Event_type"));
        }
      }
    }
    return types;
  }
}
