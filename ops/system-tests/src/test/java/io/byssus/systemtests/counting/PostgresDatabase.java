package io.byssus.systemtests.counting;

import static io.byssus.databases.PostgresProcess.CAPTURE_USER;
import static io.byssus.systemtests.counting.Database.value;
import static org.awaitility.Awaitility.await;

import io.byssus.databases.PostgresProcess;
import io.byssus.ports.FreePorts;
import io.byssus.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;

/** PostgreSQL 18, whose standby synchronizes capture's slots as the manual describes. */
final class PostgresDatabase implements Database {
  private static final Duration POLL = Duration.ofMillis(300);
  private static final String LOGICAL_SLOTS =
      " FROM pg_replication_slots WHERE slot_type = 'logical'";
  private static final String ACCESS =
      """
      host all +%s 127.0.0.1/32 scram-sha-256
      host all all 127.0.0.1/32 trust
      host replication all 127.0.0.1/32 trust
      """
          .formatted(CAPTURE_USER);

  private final Path directory;
  private volatile PostgresProcess primary;
  private PostgresProcess standby;

  PostgresDatabase(Path directory, boolean withStandby) throws IOException, SQLException {
    this.directory = directory;
    primary = start("primary");
    Files.writeString(directory.resolve("primary/pg_hba.conf"), ACCESS);
    primary.administer("SELECT pg_reload_conf()");
    if (withStandby) {
      primary.close();
      PostgresProcess.copy(directory.resolve("primary"), directory.resolve("standby"));
      Files.createFile(directory.resolve("standby/standby.signal"));
      primary = start("primary", "synchronized_standby_slots=standby");
      primary.administer("SELECT pg_create_physical_replication_slot('standby', true)");
      standby =
          start(
              "standby",
              "primary_conninfo=host=127.0.0.1 user=postgres dbname=shop port=" + primary.port(),
              "primary_slot_name=standby",
              "hot_standby_feedback=on",
              "wal_receiver_status_interval=1",
              "sync_replication_slots=on");
    }
  }

  private PostgresProcess start(String data, String... settings) throws IOException {
    return PostgresProcess.start(
        Program.POSTGRESQL18.require(),
        directory.resolve(data),
        FreePorts.nextUntilExit(),
        settings);
  }

  @Override
  public int port() {
    return primary.port();
  }

  @Override
  public Connection connect() throws SQLException {
    return primary.connect();
  }

  @Override
  public void administer(String... statements) throws SQLException {
    primary.administer(statements);
  }

  @Override
  public String schema() {
    return "public";
  }

  @Override
  public String settings() {
    return "database: " + PostgresProcess.DATABASE + ",";
  }

  @Override
  public void createLogin(String user, String password, Optional<String> predecessor)
      throws SQLException {
    primary.administer(
        "CREATE ROLE %s LOGIN REPLICATION PASSWORD '%s' IN ROLE %s"
            .formatted(user, password, predecessor.orElse(CAPTURE_USER)));
  }

  @Override
  public void setPassword(String user, String password) throws SQLException {
    primary.administer("ALTER ROLE %s PASSWORD '%s'".formatted(user, password));
  }

  @Override
  public void revokeLogin(String user) throws SQLException {
    primary.administer("ALTER ROLE " + user + " NOLOGIN");
  }

  @Override
  public void loseLog() throws SQLException {
    awaitNone("SELECT 1" + LOGICAL_SLOTS + " AND active", "capture's connections end");
    primary.administer("SELECT pg_drop_replication_slot(slot_name)" + LOGICAL_SLOTS);
  }

  @Override
  public void prepareSwitch() throws SQLException {
    String slots = "SELECT string_agg(slot_name, ',' ORDER BY slot_name)" + LOGICAL_SLOTS;
    String expected = value(primary.connectAsSuperuser(), slots);
    await("the standby has capture's slots")
        .atMost(TIMEOUT)
        .pollInterval(POLL)
        .until(
            () -> {
              // Both statements only shorten the wait: the slots advance, and the worker wakes up.
              primary.administer("SELECT pg_log_standby_snapshot()");
              standby.administer("SELECT pg_reload_conf()");
              String ready = " AND synced AND NOT temporary AND invalidation_reason IS NULL";
              return expected.equals(value(standby.connectAsSuperuser(), slots + ready));
            });
  }

  @Override
  public void switchPrimary() throws SQLException {
    String end = value(primary.connectAsSuperuser(), "SELECT pg_current_wal_flush_lsn()");
    awaitNone(
        "SELECT 1 FROM pg_replication_slots WHERE slot_name = 'standby' AND restart_lsn < '%s'"
            .formatted(end),
        "the standby has every commit");
    primary.close();
    standby.administer("SELECT pg_promote()");
    primary = standby;
    standby = null;
  }

  private void awaitNone(String query, String what) {
    await(what).atMost(TIMEOUT).until(() -> value(primary.connectAsSuperuser(), query) == null);
  }

  @Override
  public void close() {
    primary.close();
    if (standby != null) {
      standby.close();
    }
  }
}
