package io.byssus.changes.source;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.keys.TableName;
import io.byssus.mariadb.DatabaseServer;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.mysql.DatabaseConnection;
import io.byssus.tables.mysql.DatabaseConnection.Engine;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Global settings of the server that differ from their defaults. */
@Tag("slow")
class ServerSettingsTest {
  @TempDir Path folder;

  @Test
  void compressedEventsOfMariaDbAreRead() throws Exception {
    DatabaseServer server = Servers.mariadb();
    try (var db =
        new Scenario(server, "compressed", "CREATE TABLE t(id INT PRIMARY KEY, v TEXT)")) {
      db.capture().stopTask();
      server.execute("SET GLOBAL log_bin_compress = ON, GLOBAL log_bin_compress_min_len = 10");
      var wide = new StringBuilder("CREATE TABLE wide(id INT PRIMARY KEY");
      for (int i = 0; i < 300; i++) {
        wide.append(", c").append(i).append(" INT DEFAULT ").append(i);
      }
      db.execute(
          wide + ")",
          """
          INSERT INTO wide(id) VALUES (1), (2);
          UPDATE wide SET c299 = 0;
          DELETE FROM wide WHERE id = 1;
          ALTER TABLE t ADD a INT;
          INSERT INTO t VALUES (1, REPEAT('x', 35000), 1), (2, 'a long enough text', 2);
          ALTER TABLE t ADD b INT FIRST;
          UPDATE t SET b = 3 WHERE id = 2;
          DELETE FROM t WHERE id = 2;
          """);
      db.settle();
      db.assertMirrored();
      assertEquals(
          List.of(
              "c{\"id\":1,\"v\":\"" + "x".repeat(35_000) + "\",\"a\":1}",
              "c{\"id\":2,\"v\":\"a long enough text\",\"a\":2}",
              "u{\"b\":3,\"id\":2,\"v\":\"a long enough text\",\"a\":2}",
              "d{\"b\":3,\"id\":2,\"v\":\"a long enough text\",\"a\":2}"),
          db.changes("t"));
      assertEquals(5, db.changes("wide").size());
    } finally {
      server.execute(
          "SET GLOBAL log_bin_compress = OFF, GLOBAL log_bin_compress_min_len = DEFAULT");
    }
  }

  @ParameterizedTest
  @EnumSource
  void limitsOnQueriesCutNoSnapshot(Engine engine) throws Exception {
    DatabaseServer server = Servers.of(engine);
    String timeout = engine == Engine.MYSQL ? "max_execution_time" : "max_statement_time";
    server.execute(
        "SET GLOBAL sql_select_limit = 2, GLOBAL max_join_size = 1000, GLOBAL "
            + timeout
            + " = 9000");
    try (var db =
        new Scenario(
            server,
            "limited_" + engine.name().toLowerCase(Locale.ROOT),
            "CREATE TABLE t(id INT PRIMARY KEY)",
            "INSERT INTO t VALUES (1), (2), (3)")) {
      db.settle();
      assertEquals(Set.of("{id=1}", "{id=2}", "{id=3}"), db.mirror("t"));
      db.execute("ALTER TABLE t ADD v INT DEFAULT 7");
      db.settle();
      assertEquals(Set.of("{id=1, v=7}", "{id=2, v=7}", "{id=3, v=7}"), db.mirror("t"));

      DatabaseConnection database = (DatabaseConnection) Capture.spec(server, "a.b").origin();
      try (Connection connection = database.connect(file -> DatabaseServer.CAPTURE_PASSWORD);
          Statement statement = connection.createStatement();
          ResultSet row = statement.executeQuery("SELECT @@" + timeout)) {
        row.next();
        assertEquals(0, row.getDouble(1));
      }
    } finally {
      server.execute(
          "SET GLOBAL sql_select_limit = DEFAULT, GLOBAL max_join_size = DEFAULT, GLOBAL "
              + timeout
              + " = DEFAULT");
    }
  }

  @ParameterizedTest
  @EnumSource
  void uncommittedRowsAreNotReadWhateverTheDefaultIsolation(Engine engine) throws Exception {
    DatabaseServer server = Servers.of(engine);
    server.execute(
        "CREATE DATABASE dirty",
        "CREATE TABLE dirty.t(id INT PRIMARY KEY)",
        "INSERT INTO dirty.t VALUES (1)",
        "SET GLOBAL TRANSACTION ISOLATION LEVEL READ UNCOMMITTED");
    var table = new TableName("dirty", "t");
    ChangeSourceSpec spec = Capture.spec(server, "dirty.t");
    try (Connection writer = server.connect();
        Statement statement = writer.createStatement()) {
      statement.execute("BEGIN");
      statement.execute("UPDATE dirty.t SET id = 2");
      try (var capture = Capture.of("dirty-" + engine, spec);
          TableRows reader = Capture.rows(spec)) {
        assertEquals(Set.of("1"), Mirror.of(table, capture.untilReady()).keySet());
        assertTrue(reader.open(table));
        List<String> verified = new ArrayList<>();
        reader.after(Optional.empty(), 10, row -> verified.add(row.key().partitionKey()));
        assertEquals(List.of("1"), verified);
      }
      statement.execute("ROLLBACK");
    } finally {
      server.execute("SET GLOBAL TRANSACTION ISOLATION LEVEL REPEATABLE READ");
    }
  }

  @Test
  void aHiddenGeneratedPrimaryKeyShiftsNoColumn() throws Exception {
    DatabaseServer server = Servers.mysql();
    server.execute("SET GLOBAL show_gipk_in_create_table_and_information_schema = OFF");
    try (var db =
        new Scenario(
            server,
            "generated_key",
            "SET sql_generate_invisible_primary_key = ON",
            "CREATE TABLE t(id BIGINT NOT NULL UNIQUE, v BIGINT)",
            "INSERT INTO t VALUES (100, 7)")) {
      db.execute("INSERT INTO t VALUES (200, 8)");
      db.settle();
      assertEquals(
          Set.of("{my_row_id=1, id=100, v=7}", "{my_row_id=2, id=200, v=8}"), db.mirror("t"));
    } finally {
      server.execute("SET GLOBAL show_gipk_in_create_table_and_information_schema = ON");
    }
  }

  @Test
  void fractionalSecondsInTheFormatOfMariaDb53AreReadFromTheTable() throws Exception {
    try (var db =
        new Scenario(
            Servers.mariadb(),
            "old_times",
            """
            SET GLOBAL mysql56_temporal_format = OFF;
            CREATE TABLE t(id INT PRIMARY KEY, v DATETIME(6));
            CREATE TABLE whole(id INT PRIMARY KEY, v TIME);
            SET GLOBAL mysql56_temporal_format = ON;
            """)) {
      db.execute(
          "INSERT INTO t VALUES (1, '2026-01-02 03:04:05.678901')",
          "INSERT INTO whole VALUES (1, '10:20:30')");
      db.settle();
      assertEquals(Set.of("{id=1, v=2026-01-02T03:04:05.678901}"), db.mirror("t"));
      assertEquals(List.of("c{\"id\":1,\"v\":\"10:20:30\"}"), db.changes("whole"));
      assertTrue(
          db.warnings().toString().contains("ALTER TABLE old_times.t FORCE"),
          db.warnings().toString());

      db.execute("ALTER TABLE t FORCE", "INSERT INTO t VALUES (2, '2026-01-02 03:04:05.5')");
      db.settle();
      assertEquals(List.of("c{\"id\":2,\"v\":\"2026-01-02T03:04:05.5\"}"), db.changes("t"));
    }
  }

  @ParameterizedTest
  @CsvSource({"MARIADB, --binlog-ignore-db=b", "MYSQL, --binlog-do-db=a"})
  void aDatabaseThatIsNotLoggedIsReportedAndReadAgainOnceItIs(Engine engine, String option)
      throws Exception {
    Path data = folder.resolve("data");
    DatabaseServer server = Servers.start(engine, data, 0, option);
    try (var capture =
        Capture.of(
            "filtered-" + engine.name().toLowerCase(Locale.ROOT),
            Capture.spec(server, "a.*", "b.*"))) {
      server.execute(
          "CREATE DATABASE a",
          "CREATE DATABASE b",
          "CREATE TABLE a.t(id INT PRIMARY KEY)",
          "CREATE TABLE b.t(id INT PRIMARY KEY)",
          "INSERT INTO b.t VALUES (0)");
      var logged = new MirroredTable(capture, "a", "t");
      var filtered = new MirroredTable(capture, "b", "t");
      logged.awaitSnapshots(1);
      for (int id = 1; id <= 2; id++) {
        if (id == 2) {
          capture.stopTask();
          server.close();
          server = Servers.start(engine, data, server.port(), option);
        }
        server.execute(
            "INSERT INTO b.t VALUES (" + id + ")", "INSERT INTO a.t VALUES (" + id + ")");
        logged.awaitEqual(server);
        await()
            .pollInSameThread()
            .until(
                () ->
                    logged.poll().isEmpty()
                        && error(capture).contains("the binlog lacks this table's changes"));

        capture.stopTask();
        server.close();
        server = Servers.start(engine, data, server.port());
        filtered.awaitEqual(server);
        assertEquals("", error(capture));
      }
    } finally {
      server.kill();
    }
  }

  private static String error(Capture capture) {
    return capture.parts().stream()
        .filter(part -> part.getPart().equals("b.t"))
        .map(part -> part.getError())
        .findFirst()
        .orElse("");
  }
}
