package io.byssus.systemtests.counting;

import static io.byssus.systemtests.counting.Database.value;
import static org.awaitility.Awaitility.await;

import io.byssus.mariadb.DatabaseServer;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.mariadb.EmbeddedMySql;
import io.byssus.testkit.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** MySQL or MariaDB, with GTIDs. */
final class BinlogDatabase implements Database {
  private final Engine engine;
  private volatile DatabaseServer primary;
  private DatabaseServer standby;

  BinlogDatabase(Engine engine, Path directory, boolean withStandby) throws IOException {
    this.engine = engine;
    primary = start(directory.resolve("primary"), 1);
    if (withStandby) {
      standby = start(directory.resolve("standby"), 2);
      replicate();
    }
    primary.execute("CREATE DATABASE " + schema());
  }

  private DatabaseServer start(Path data, int id) throws IOException {
    String serverId = "--server-id=" + id;
    return engine == Engine.MARIADB
        ? EmbeddedMariaDb.start(
            data,
            0,
            List.of(serverId, "--log-slave-updates", "--slave-connections-needed-for-purge=0"))
        : EmbeddedMySql.start(
            Program.MYSQL.require(),
            data,
            0,
            List.of(serverId, "--gtid-mode=ON", "--enforce-gtid-consistency", "--sync-binlog=0"));
  }

  private void replicate() {
    // The primary's binlog creates this user.
    standby.execute("SET sql_log_bin = 0", "DROP USER " + DatabaseServer.CAPTURE_USER);
    if (engine == Engine.MARIADB) {
      standby.execute(
          "RESET MASTER",
          "CHANGE MASTER TO MASTER_HOST='127.0.0.1', MASTER_USER='root', MASTER_SSL=0,"
              + " MASTER_USE_GTID=slave_pos, MASTER_PORT="
              + port());
    } else {
      standby.execute(
          "CHANGE REPLICATION SOURCE TO SOURCE_HOST='127.0.0.1', SOURCE_USER='root',"
              + " SOURCE_AUTO_POSITION=1, SOURCE_PORT="
              + port());
    }
    standby.execute("START REPLICA");
    // As on a server that has run for longer, the primary's files have the higher numbers.
    primary.execute("FLUSH BINARY LOGS", "FLUSH BINARY LOGS");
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
  public void administer(String... statements) {
    primary.execute(statements);
  }

  @Override
  public String schema() {
    return "shop";
  }

  @Override
  public String settings() {
    return "";
  }

  @Override
  public void createLogin(String user, String password, Optional<String> predecessor) {
    primary.execute(
        "CREATE USER %s IDENTIFIED BY '%s'".formatted(user, password),
        "GRANT SELECT, RELOAD, SHOW DATABASES, REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO "
            + user);
  }

  @Override
  public void setPassword(String user, String password) {
    primary.execute("ALTER USER %s IDENTIFIED BY '%s'".formatted(user, password));
  }

  @Override
  public void revokeLogin(String user) {
    primary.execute("ALTER USER " + user + " ACCOUNT LOCK");
  }

  @Override
  public void loseLog() throws SQLException {
    primary.execute("FLUSH BINARY LOGS");
    String file =
        value(connect(), engine == Engine.MYSQL ? "SHOW BINARY LOG STATUS" : "SHOW MASTER STATUS");
    // The server keeps a file while a reader has it open.
    await("the binlog is purged")
        .atMost(TIMEOUT)
        .until(
            () -> {
              primary.execute("PURGE BINARY LOGS TO '" + file + "'");
              return file.equals(value(connect(), "SHOW BINARY LOGS"));
            });
  }

  @Override
  public void prepareSwitch() {
    // A replica with GTIDs needs nothing from capture.
  }

  @Override
  public void switchPrimary() {
    primary.execute("CREATE DATABASE switched");
    await("the standby has every commit")
        .atMost(TIMEOUT)
        .until(() -> value(standby.connect(), "SHOW DATABASES LIKE 'switched'") != null);
    primary.kill();
    standby.execute("STOP REPLICA", "RESET REPLICA ALL");
    primary = standby;
    standby = null;
  }

  @Override
  public void close() {
    primary.kill();
    if (standby != null) {
      standby.kill();
    }
  }
}
