package io.byssus.changes.postgres;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.changes.source.SentProbe;
import io.byssus.databases.PostgresProcess;
import io.byssus.ports.FreePorts;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.testkit.Program;
import io.byssus.testkit.proxy.FaultProxy;
import io.byssus.testkit.proxy.ProxyLoop;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Failover slots and upgrades, which need a recent server. */
@Tag("slow")
class PostgresFailoverTest {
  private static final String TABLE = "public.orders";

  @TempDir private Path folder;
  private PostgresProcess server;
  private PostgresProcess standby;
  private Mirrors mirrors;

  @BeforeEach
  void startServer() throws Exception {
    server = start("primary", FreePorts.nextUntilExit());
    server.execute(
        PostgresDifferentialTest.SETUP,
        "CREATE TABLE orders (id int PRIMARY KEY, n int, large text)",
        "INSERT INTO orders VALUES (1, 0, noise(1, 300))");
    mirrors = new Mirrors(server, TABLE);
  }

  @AfterEach
  void stop() {
    try (PostgresProcess first = server;
        PostgresProcess second = standby) {
      if (mirrors != null) {
        mirrors.close();
      }
    }
  }

  @Test
  void captureContinuesOnAPromotedStandbyWithoutASnapshot() throws Exception {
    copyToStandby();
    startStandby();
    synchronizeSlot();
    standby.close();
    server.execute("INSERT INTO orders VALUES (2)");
    mirrors.until(() -> assertTrue(mirrors.error("capture").contains("slot standby")));
    assertEquals(List.of(), mirrors.changes(TABLE));
    startStandby();
    mirrors.awaitEqual(server, TABLE);
    long snapshots = mirrors.snapshots(TABLE);

    // The standby receives this change, and capture does not.
    mirrors.capture.stopTask();
    server.execute("INSERT INTO orders VALUES (3)");
    awaitStandby();
    promote();
    server.execute("INSERT INTO orders VALUES (4)");
    mirrors.awaitEqual(server, TABLE);
    mirrors.capture.stopTask();
    server.execute("DELETE FROM orders WHERE id = 2");
    mirrors.awaitEqual(server, TABLE);
    assertEquals(
        List.of("c{\"id\":2}", "c{\"id\":3}", "c{\"id\":4}", "d{\"id\":2}"),
        mirrors.changes(TABLE));
    assertEquals(snapshots, mirrors.snapshots(TABLE));
    assertEquals(List.of(), mirrors.capture.parts().get(0).getWarningsList());
    assertTrue(mirrors.records.toString().contains("\"timeline\":2"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aProbeAfterASwitchOverWaitsForTheNewPrimary(boolean passive) throws Exception {
    copyToStandby();
    startStandby();
    try (var loop = new ProxyLoop();
        FaultProxy address = loop.open(local(0), local(server.port()))) {
      mirrors.close();
      mirrors =
          new Mirrors(
              new ChangeSourceSpec(
                  Mirrors.origin(address.port()), List.of(TABLE), List.of(), List.of(), 2));
      synchronizeSlot();
      var before = new SentProbe(mirrors.capture, TABLE, passive);
      mirrors.until(() -> assertTrue(before.isComplete()));

      // The former primary could still complete the probe, because its standby is connected.
      address.redirect(local(standby.port()));
      var after = new SentProbe(mirrors.capture, TABLE, passive);
      mirrors.until(() -> assertTrue(after.isComplete() || !mirrors.failures.isEmpty()));
      assertFalse(after.isComplete());

      standby.administer("SELECT pg_promote()");
      standby.execute("INSERT INTO orders VALUES (2)");
      mirrors.until(() -> assertTrue(after.isComplete()));
      assertEquals(List.of("c{\"id\":2}"), mirrors.changes(TABLE));
      assertEquals(1, mirrors.snapshots(TABLE));
      mirrors.close();
      mirrors = null;
    }
  }

  private static InetSocketAddress local(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  @Test
  void aPromotedStandbyThatLacksTheStateOfARereadRowCausesASnapshot() throws Exception {
    copyToStandby();
    startStandby();
    synchronizeSlot();
    server.administer("GRANT pg_read_all_stats TO app");
    server.execute("UPDATE orders SET n = 1");
    String sent =
        "SELECT 1 FROM pg_stat_replication WHERE usename = 'capture' AND sent_lsn >= '%s'"
            .formatted(Mirrors.value(server, "SELECT pg_current_wal_flush_lsn()"));
    await().atMost(Duration.ofMinutes(1)).until(() -> Mirrors.value(server, sent) != null);
    standby.close();
    // The stream ends before this update, but capture reads its result for the previous one.
    server.execute("UPDATE orders SET n = 2");
    mirrors.awaitEqual(server, TABLE);
    mirrors.capture.stopTask();
    server.close();
    startStandby();
    promote();
    assertEquals("1", Mirrors.value(server, "SELECT n FROM orders"));
    mirrors.awaitEqual(server, TABLE);
    assertTrue(mirrors.capture.parts().get(0).getWarnings(0).contains("without all captured"));
  }

  @Test
  void aPublicationFromBeforeVersion18IsCorrectedEvenIfCaptureCannotStart() throws Exception {
    server.execute(
        "ALTER TABLE orders ADD twice int GENERATED ALWAYS AS (n * 2) STORED, REPLICA IDENTITY"
            + " FULL");
    mirrors.awaitEqual(server, TABLE);
    mirrors.capture.stopTask();
    // This is the state after pg_upgrade.
    server.administer(
        "ALTER PUBLICATION " + mirrors.slot() + " SET (publish_generated_columns = none)");
    assertThrows(SQLException.class, () -> server.execute("UPDATE orders SET n = 1"));
    server.administer("ALTER ROLE capture NOREPLICATION");
    mirrors.until(() -> assertFalse(mirrors.failures.isEmpty()));
    server.administer("ALTER ROLE capture REPLICATION");
    server.execute("UPDATE orders SET n = 1");
    mirrors.awaitEqual(server, TABLE);
  }

  private void copyToStandby() throws Exception {
    server.close();
    Files.writeString(
        folder.resolve("primary/pg_hba.conf"), "host replication all 127.0.0.1/32 trust\n", APPEND);
    PostgresProcess.copy(folder.resolve("primary"), folder.resolve("standby"));
    Files.createFile(folder.resolve("standby/standby.signal"));
    server = start("primary", server.port(), "synchronized_standby_slots=standby");
    server.administer("SELECT pg_create_physical_replication_slot('standby', true)");
  }

  private void startStandby() throws IOException {
    standby =
        start(
            "standby",
            FreePorts.nextUntilExit(),
            "primary_conninfo=host=127.0.0.1 user=postgres dbname=shop port=" + server.port(),
            "primary_slot_name=standby",
            "hot_standby_feedback=on");
  }

  /** Captures the table, and waits until the standby has a permanent copy of the slot. */
  private void synchronizeSlot() throws Exception {
    mirrors.awaitReady().awaitEqual(server, TABLE);
    String synced = "SELECT count(*) FROM pg_replication_slots WHERE synced AND NOT temporary";
    mirrors.until(
        () -> {
          server.administer("SELECT pg_log_standby_snapshot()");
          awaitStandby();
          standby.administer("SELECT pg_sync_replication_slots()");
          assertEquals("1", Mirrors.value(standby, synced));
        });
  }

  /** Waits until the standby has the WAL, and has reported that to the primary. */
  @SuppressWarnings("InlineFormatString")
  private void awaitStandby() throws SQLException {
    String end = Mirrors.value(server, "SELECT pg_current_wal_flush_lsn()");
    String received =
        "SELECT 1 FROM pg_replication_slots WHERE slot_name = 'standby' AND restart_lsn >= '%s'";
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> Mirrors.value(server, received.formatted(end)) != null);
  }

  /** Replaces the primary with the standby, at the same address. */
  private void promote() throws Exception {
    server.close();
    standby.administer("SELECT pg_promote()");
    standby.close();
    server = start("standby", server.port());
  }

  private PostgresProcess start(String data, int port, String... settings) throws IOException {
    return PostgresProcess.start(
        Program.POSTGRESQL18.require(), folder.resolve(data), port, settings);
  }
}
