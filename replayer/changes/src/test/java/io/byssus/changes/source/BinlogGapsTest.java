package io.byssus.changes.source;

import static io.byssus.changes.source.Replication.awaitRow;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.clustermap.health.SkippedChanges;
import io.byssus.mariadb.DatabaseServer;
import io.byssus.tables.mysql.DatabaseConnection.Engine;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Clock;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Capture reports the committed changes that it does not deliver individually. */
@Tag("slow")
class BinlogGapsTest {
  private static final String DATABASE = "CREATE DATABASE shop";
  private static final String TABLE = "CREATE TABLE shop.t(id INT PRIMARY KEY)";

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({"MARIADB, true", "MARIADB, false", "MYSQL, true", "MYSQL, false"})
  void aReplicaFromADumpHasAGapOnlyIfTheDumpIsNewerThanCapture(Engine engine, boolean newer)
      throws Exception {
    try (DatabaseServer primary = start(engine, 1);
        DatabaseServer replica = start(engine, 2);
        Capture capture = capture("dump-" + engine + newer, primary)) {
      MirroredTable table = createTable(primary, capture);
      primary.execute(insert(2));
      table.awaitEqual(primary);
      await()
          .pollInSameThread()
          .until(() -> table.poll().isEmpty() && capture.isBetweenTransactions());
      capture.stopTask();
      replica.execute("SET sql_log_bin = 0", DATABASE, TABLE, insert(1), insert(2));
      if (newer) {
        primary.execute(insert(3));
        replica.execute("SET sql_log_bin = 0", insert(3));
      }
      follow(engine, primary, replica);
      primary.execute(insert(4));
      awaitRow(replica, 4);
      primary.kill();
      replica.execute("STOP REPLICA", "RESET REPLICA ALL", "FLUSH BINARY LOGS");

      capture.config().put("database.port", String.valueOf(replica.port()));
      table.awaitEqual(replica);
      assertEquals(newer ? 1 : 0, capture.gaps().size(), capture.gaps()::toString);
      assertEquals(
          newer ? List.of("{\"id\":2}") : List.of("{\"id\":2}", "{\"id\":4}"), table.inserts());
    }
  }

  @ParameterizedTest
  @EnumSource
  void rowsBetweenTwoMigrationsAreReportedAsSkipped(Engine engine) throws Exception {
    try (DatabaseServer server = start(engine, 1);
        Capture capture = capture("migrations-" + engine, server)) {
      MirroredTable table = createTable(server, capture);
      capture.stopTask();
      server.execute(
          "ALTER TABLE shop.t ADD p INT DEFAULT 7",
          "ALTER TABLE shop.t MODIFY p DECIMAL(12) DEFAULT 7");
      table.awaitSnapshots(2);
      assertEquals(List.of(), capture.gaps());

      capture.stopTask();
      server.execute("ALTER TABLE shop.t ADD q INT DEFAULT 7", insert(2));
      long committed = Clock.systemUTC().millis();
      server.execute(insert(3), "ALTER TABLE shop.t MODIFY q DECIMAL(12) DEFAULT 7");
      table.awaitEqual(server);
      assertEquals(1, capture.gaps().size(), capture.gaps()::toString);
      SkippedChanges gap = SkippedChanges.parse(capture.gaps().get(0)).orElseThrow();
      assertTrue(gap.fromMs() <= committed && committed <= gap.toMs(), gap::toString);
    }
  }

  /** Starts replication at the primary's current position, as a restored dump does. */
  private static void follow(Engine engine, DatabaseServer primary, DatabaseServer replica)
      throws SQLException {
    if (engine == Engine.MARIADB) {
      replica.execute(
          "RESET MASTER",
          "SET GLOBAL gtid_slave_pos = '%s'".formatted(variable(primary, "gtid_binlog_pos")),
          "CHANGE MASTER TO MASTER_HOST='127.0.0.1', MASTER_USER='root', MASTER_SSL=0,"
              + " MASTER_USE_GTID=slave_pos, MASTER_PORT="
              + primary.port());
    } else {
      replica.execute(
          "RESET BINARY LOGS AND GTIDS",
          "SET GLOBAL gtid_purged = '%s'".formatted(variable(primary, "gtid_executed")),
          "CHANGE REPLICATION SOURCE TO SOURCE_HOST='127.0.0.1', SOURCE_USER='root',"
              + " SOURCE_AUTO_POSITION=1, SOURCE_PORT="
              + primary.port());
    }
    replica.execute("START REPLICA");
  }

  private static String variable(DatabaseServer server, String name) throws SQLException {
    try (Connection connection = server.connect();
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("SELECT @@global." + name)) {
      row.next();
      return row.getString(1);
    }
  }

  private DatabaseServer start(Engine engine, int id) throws Exception {
    Path data = folder.resolve("server-" + id);
    String serverId = "--server-id=" + id;
    return engine == Engine.MARIADB
        ? Servers.start(engine, data, 0, serverId, "--log-slave-updates")
        : Servers.start(engine, data, 0, serverId, "--gtid-mode=ON", "--enforce-gtid-consistency");
  }

  private static Capture capture(String name, DatabaseServer server) {
    return Capture.of(name.toLowerCase(Locale.ROOT), Capture.spec(server, "shop.*"));
  }

  private static MirroredTable createTable(DatabaseServer server, Capture capture) {
    server.execute(DATABASE, TABLE, insert(1));
    var table = new MirroredTable(capture, "shop", "t");
    table.awaitSnapshots(1);
    return table;
  }

  private static String insert(int id) {
    return "INSERT INTO shop.t (id) VALUES (" + id + ")";
  }
}
