package io.byssus.changes.source;

import static io.byssus.changes.source.Replication.awaitRow;
import static io.byssus.changes.source.Replication.replicate;
import static io.byssus.proto.internal.v1.ConnectionCheck.CONNECTION_CHECK_OTHER_DATABASE;
import static io.byssus.proto.internal.v1.ConnectionCheck.CONNECTION_CHECK_PASSED;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.keys.TableName;
import io.byssus.mariadb.DatabaseServer;
import io.byssus.tables.SnapshotRequest;
import io.byssus.tables.mysql.DatabaseConnection.Engine;
import io.byssus.testkit.proxy.FaultProxy;
import io.byssus.testkit.proxy.ProxyLoop;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Fail-overs, restores and purged binlogs, with real servers. */
@Tag("slow")
class ReplacedServerTest {
  private static final AtomicInteger SOURCES = new AtomicInteger();

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({"MARIADB, true", "MYSQL, true", "MYSQL, false"})
  void captureContinuesOnAPromotedReplica(Engine engine, boolean gtids) throws Exception {
    try (DatabaseServer primary = start(engine, "primary", 0, 1, gtids);
        DatabaseServer replica = start(engine, "replica", 0, 2, gtids);
        Capture capture = capture(primary)) {
      replicate(engine, primary, replica, gtids);
      // The replica's file numbers are lower.
      primary.execute("FLUSH BINARY LOGS", "FLUSH BINARY LOGS");
      MirroredTable table = createTable(primary, capture);
      primary.execute("ALTER TABLE shop.t ADD w INT DEFAULT 7", insert(2));
      table.awaitSnapshots(2);
      table.awaitEqual(primary);
      capture.stopTask();
      primary.execute(insert(3), "DELETE FROM shop.t WHERE id = 1", insert(4));
      awaitRow(replica, 4);
      primary.kill();
      replica.execute("STOP REPLICA", "RESET REPLICA ALL", insert(5));

      capture.config().put("database.port", String.valueOf(replica.port()));
      table.awaitEqual(replica);
      table.awaitSnapshots(gtids ? 2 : 3);
      for (int id = 6; id <= 7; id++) {
        capture.stopTask();
        replica.execute(insert(id));
        table.awaitEqual(replica);
      }
      assertEquals(gtids ? 2 : 3, table.snapshots());
      assertEquals(
          (gtids ? List.of(3, 4, 5, 6, 7) : List.of(6, 7))
              .stream().map(id -> "{\"id\":" + id + "}").toList(),
          // Insert 2 may be part of the snapshot that follows the ALTER TABLE.
          table.inserts().stream().filter(key -> !key.equals("{\"id\":2}")).toList());

      replica.execute("ALTER TABLE shop.t DROP v", insert(8));
      table.awaitEqual(replica);
      capture.stopTask();
      replica.execute(insert(9));
      table.awaitEqual(replica);
    }
  }

  @ParameterizedTest
  @CsvSource({"MARIADB, false", "MARIADB, true", "MYSQL, false"})
  void aProbeAfterASwitchOverWaitsForTheNewPrimary(Engine engine, boolean passive)
      throws Exception {
    try (DatabaseServer primary = start(engine, "primary", 0, 1, true);
        DatabaseServer replica = start(engine, "replica", 0, 2, true);
        var loop = new ProxyLoop();
        FaultProxy address = loop.open(local(0), local(primary.port()));
        Capture capture = capture(primary)) {
      capture.config().put("database.port", String.valueOf(address.port()));
      replicate(engine, primary, replica, true);
      MirroredTable table = createTable(primary, capture);
      primary.execute(insert(0));
      awaitRow(replica, 0);
      awaitProbe(table, new SentProbe(capture, "shop.t", passive));

      replica.execute("STOP REPLICA", "RESET REPLICA ALL", insert(2));
      address.redirect(local(replica.port()));
      awaitProbe(table, new SentProbe(capture, "shop.t", passive));
      assertEquals(List.of("{\"id\":0}", "{\"id\":2}"), table.inserts());
      assertEquals(1, table.snapshots());
    }
  }

  private static void awaitProbe(MirroredTable table, SentProbe probe) {
    await()
        .atMost(Duration.ofSeconds(90))
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(1))
        .until(() -> table.poll().isEmpty() && probe.isComplete());
  }

  private static InetSocketAddress local(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  @ParameterizedTest
  @EnumSource
  void aNewAddressContinuesOnlyInTheSameDatabase(Engine engine) throws Exception {
    try (DatabaseServer primary = start(engine, "primary", 0, 1, true);
        DatabaseServer replica = start(engine, "replica", 0, 2, true);
        Capture capture = capture(primary)) {
      replicate(engine, primary, replica, true);
      MirroredTable table = createTable(primary, capture);
      awaitRow(replica, 1);
      replica.execute("STOP REPLICA");
      primary.execute(insert(2));
      table.awaitEqual(primary);

      // Without the last captured transaction, the replica could be any copy.
      capture.reconnect(true, Map.of("database.port", String.valueOf(replica.port())));
      primary.execute(insert(3));
      await()
          .atMost(ConnectionGuard.CATCH_UP_TIMEOUT.multipliedBy(6))
          .pollInSameThread()
          .until(
              () ->
                  table.poll().isEmpty()
                      && capture.connectionCheck() == CONNECTION_CHECK_OTHER_DATABASE);
      assertTrue(status(capture).contains("apply the previous ones"), status(capture));

      replica.execute("START REPLICA");
      table.awaitEqual(primary);
      assertEquals(CONNECTION_CHECK_PASSED, capture.connectionCheck());
      assertEquals(1, table.snapshots());
      assertTrue(table.inserts().contains("{\"id\":3}"), table.inserts()::toString);
    }
  }

  @ParameterizedTest
  @EnumSource
  void tablesAreReadAgainIfThePromotedReplicaLacksCapturedChanges(Engine engine) throws Exception {
    try (DatabaseServer primary = start(engine, "primary", 0, 1, true);
        DatabaseServer replica = start(engine, "replica", 0, 2, true);
        Capture capture = capture(primary)) {
      replicate(engine, primary, replica, true);
      MirroredTable table = createTable(primary, capture);
      awaitRow(replica, 1);
      replica.execute("STOP REPLICA", "RESET REPLICA ALL");
      primary.execute(insert(2));
      table.awaitEqual(primary);
      replica.execute(insert(4), insert(5), insert(6));
      capture.config().put("database.port", String.valueOf(replica.port()));
      capture.stopTask();
      table.awaitEqual(replica);
    }
  }

  @ParameterizedTest
  @CsvSource({"MARIADB, true", "MYSQL, true", "MYSQL, false"})
  void tablesAreReadAgainAfterARestoreOfTheDataDirectory(Engine engine, boolean gtids)
      throws Exception {
    int port;
    try (DatabaseServer server = start(engine, "data", 0, 1, gtids)) {
      port = server.port();
      server.execute(
          "CREATE DATABASE shop",
          "CREATE TABLE shop.t(id INT PRIMARY KEY, v INT DEFAULT 0)",
          insert(1));
    }
    DatabaseServer.copyData(folder.resolve("data"), folder.resolve("backup"));
    try (DatabaseServer server = start(engine, "data", port, 1, gtids);
        Capture capture = capture(server)) {
      var table = new MirroredTable(capture, "shop", "t");
      table.awaitSnapshots(1);
      server.execute("DELETE FROM shop.t", "ALTER TABLE shop.t ADD w INT DEFAULT 7", insert(2));
      table.awaitEqual(server);
      server.kill();
      try (DatabaseServer restored = start(engine, "backup", port, 1, gtids)) {
        // File names, offsets and GTIDs that capture has passed are used again.
        restored.execute(
            IntStream.range(10, 30).mapToObj(ReplacedServerTest::insert).toArray(String[]::new));
        table.awaitEqual(restored);
        assertTrue(status(capture).contains("restored from a backup"), status(capture));
        restored.execute(insert(30));
        table.awaitEqual(restored);
        capture.stopTask();
        restored.execute(insert(31));
        table.awaitEqual(restored);
        capture.stopTask();
        restored.kill();
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void aRestartIsNoRestoreButADumpInANewServerIs(Engine engine) throws Exception {
    try (DatabaseServer first = start(engine, "data", 0, 1, false);
        Capture capture = capture(first)) {
      MirroredTable table = createTable(first, capture);
      first.execute(insert(2));
      table.awaitEqual(first);
      // To capture, this is a switch-over that leaves the old connection open.
      first.execute("SET GLOBAL server_id = 5", "ALTER TABLE shop.t ADD w INT DEFAULT 7");
      String failure =
          await().pollInSameThread().until(table::poll, Optional::isPresent).get().getMessage();
      assertTrue(failure.contains("server_id 5 instead of 1"), failure);
      table.awaitSnapshots(2);
      table.awaitEqual(first);
      first.kill();
      try (DatabaseServer restarted = start(engine, "data", first.port(), 1, false)) {
        restarted.execute(insert(3));
        table.awaitEqual(restarted);
        assertEquals(2, table.snapshots());
        restarted.kill();
      }
      try (DatabaseServer fresh = start(engine, "fresh", first.port(), 1, false)) {
        fresh.execute(
            "SET sql_log_bin = 0",
            "CREATE DATABASE shop",
            "CREATE TABLE shop.t(id INT PRIMARY KEY, v INT DEFAULT 0)",
            insert(1));
        table.awaitEqual(fresh);
        capture.stopTask();
        fresh.kill();
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void aBinlogThatLacksOnlyTheLastTransactionIsNoticed(Engine engine) throws Exception {
    Path binlog = folder.resolve("data/binlog.000001");
    try (DatabaseServer server = start(engine, "data", 0, 1, false);
        Capture capture = capture(server)) {
      MirroredTable table = createTable(server, capture);
      long size = Files.size(binlog);
      server.execute(insert(2));
      table.awaitEqual(server);
      capture.stopTask();
      server.kill();
      Files.write(binlog, Arrays.copyOf(Files.readAllBytes(binlog), (int) size));
      try (DatabaseServer restored = start(engine, "data", server.port(), 1, false)) {
        table.awaitSnapshots(2);
        table.awaitEqual(restored);
        capture.stopTask();
        restored.kill();
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"MARIADB, true", "MYSQL, true", "MYSQL, false"})
  void tablesAreReadAgainIfUnreadBinlogWasPurged(Engine engine, boolean gtids) throws Exception {
    try (DatabaseServer server = start(engine, "data", 0, 1, gtids);
        Capture capture = capture(server)) {
      MirroredTable table = createTable(server, capture);
      capture.stopTask();
      server.execute("DELETE FROM shop.t", "ALTER TABLE shop.t ADD w INT DEFAULT 7", insert(2));
      purge(server, "binlog.000002");
      table.awaitSnapshots(2);
      table.awaitEqual(server);
      assertTrue(status(capture).contains("has purged binlog"), status(capture));
      assertEquals(List.of("{\"id\":1}"), table.deletes());

      server.execute(insert(3));
      table.awaitEqual(server);
      // The offset of a row lies before its transaction; after a statement it moves on at once.
      server.execute("TRUNCATE shop.t");
      table.awaitEqual(server);
      await()
          .pollInSameThread()
          .until(() -> table.poll().isEmpty() && capture.isBetweenTransactions());
      capture.stopTask();
      purge(server, "binlog.000003");
      server.execute(insert(4));
      table.awaitEqual(server);
      // GTIDs prove that nothing is missing.
      table.awaitSnapshots(gtids ? 2 : 3);
    }
  }

  @ParameterizedTest
  @EnumSource
  void aSnapshotOfAllTablesSkipsOnlyABinlogThatCannotBeRead(Engine engine) throws Exception {
    var all = new SnapshotRequest(Optional.empty(), List.of());
    try (DatabaseServer server = start(engine, "data", 0, 1, false);
        Capture capture = capture(server)) {
      MirroredTable table = createTable(server, capture);
      capture.stopTask();
      server.execute(insert(2), "DELETE FROM shop.t WHERE id = 2", insert(3));
      server.execute("SET sql_log_bin = 0", "DELETE FROM shop.t WHERE id = 1");
      capture.request(all);
      table.awaitSnapshots(2);
      assertEquals(List.of("{\"id\":2}", "{\"id\":3}"), table.inserts());
      assertEquals(List.of("{\"id\":2}", "{\"id\":1}"), table.deletes());
      server.execute("SET sql_log_bin = 0", "CREATE TABLE shop.unlogged(id INT PRIMARY KEY)");
      capture.request(all);
      table.awaitSnapshots(3);
      var unlogged = new TableName("shop", "unlogged");
      await().pollInSameThread().until(() -> table.poll().isEmpty() && capture.hasTopic(unlogged));
      assertEquals(List.of(), capture.gaps());

      capture.stopTask();
      Instant lost = Instant.now();
      server.execute("FLUSH BINARY LOGS", insert(4), "FLUSH BINARY LOGS");
      // The index still lists the file, so only the server's error 1236 reveals the loss.
      Files.write(folder.resolve("data/binlog.000002"), new byte[100]);
      String failure =
          await().pollInSameThread().until(table::poll, Optional::isPresent).get().getMessage();
      assertTrue(failure.contains("with: byssus changes snapshot"), failure);
      capture.request(all);
      table.awaitSnapshots(4);
      capture.stopTask();
      server.execute(insert(5));
      table.awaitEqual(server);
      assertEquals(4, table.snapshots());
      assertEquals(1, capture.gaps().size(), status(capture));
      String[] words = capture.gaps().get(0).split(":? ", -1);
      assertTrue(
          Instant.parse(words[6]).isBefore(lost) && Instant.parse(words[8]).isAfter(lost),
          status(capture));
      assertEquals(3, table.keys("{\"byssus\":\"watermark\",\"text\":\"changes may").size());
    }
  }

  /** Starts a binlog file and purges the earlier ones, as soon as no reader has them open. */
  private static void purge(DatabaseServer server, String file) {
    server.execute(
        "SET @unused = 0 /*M! , GLOBAL slave_connections_needed_for_purge = 0 */",
        "FLUSH BINARY LOGS");
    await()
        .atMost(Duration.ofSeconds(30))
        .until(
            () -> {
              server.execute("PURGE BINARY LOGS TO '" + file + "'");
              try (Connection connection = server.connect();
                  Statement statement = connection.createStatement();
                  ResultSet oldest = statement.executeQuery("SHOW BINARY LOGS")) {
                return oldest.next() && oldest.getString(1).equals(file);
              }
            });
  }

  private DatabaseServer start(Engine engine, String name, int port, int id, boolean gtids)
      throws Exception {
    List<String> options = new ArrayList<>(List.of("--server-id=" + id));
    if (engine == Engine.MARIADB) {
      options.add("--log-slave-updates");
    } else if (gtids) {
      options.addAll(List.of("--gtid-mode=ON", "--enforce-gtid-consistency"));
    }
    return Servers.start(engine, folder.resolve(name), port, options.toArray(String[]::new));
  }

  private static Capture capture(DatabaseServer server) {
    return Capture.of("replaced-" + SOURCES.incrementAndGet(), Capture.spec(server, "shop.*"));
  }

  private static MirroredTable createTable(DatabaseServer server, Capture capture) {
    server.execute(
        "CREATE DATABASE shop",
        "CREATE TABLE shop.t(id INT PRIMARY KEY, v INT DEFAULT 0)",
        insert(1));
    var table = new MirroredTable(capture, "shop", "t");
    table.awaitSnapshots(1);
    return table;
  }

  private static String insert(int id) {
    return "INSERT INTO shop.t (id) VALUES (" + id + ")";
  }

  private static String status(Capture capture) {
    return CaptureStatus.of(capture.config().get(ChangeSourceConfig.TOPICS))
        .orElseThrow()
        .parts()
        .toString();
  }
}
