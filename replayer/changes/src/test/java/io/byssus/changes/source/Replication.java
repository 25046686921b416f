package io.byssus.changes.source;

import static org.awaitility.Awaitility.await;

import io.byssus.mariadb.DatabaseServer;
import io.byssus.tables.mysql.DatabaseConnection.Engine;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLSyntaxErrorException;
import java.sql.Statement;
import java.time.Duration;

/** Replication between two MariaDB or MySQL servers. */
final class Replication {
  private Replication() {}

  static void replicate(
      Engine engine, DatabaseServer primary, DatabaseServer replica, boolean gtids) {
    // The primary's binlog creates it.
    replica.execute("SET sql_log_bin = 0", "DROP USER " + DatabaseServer.CAPTURE_USER);
    if (engine == Engine.MARIADB) {
      replica.execute(
          "RESET MASTER",
          "CHANGE MASTER TO MASTER_HOST='127.0.0.1', MASTER_USER='root', MASTER_SSL=0,"
              + " MASTER_USE_GTID=slave_pos, MASTER_PORT="
              + primary.port());
    } else {
      replica.execute(
          "CHANGE REPLICATION SOURCE TO SOURCE_HOST='127.0.0.1', SOURCE_USER='root', SOURCE_AUTO_POSITION=%d, SOURCE_PORT=%d"
              .formatted(gtids ? 1 : 0, primary.port()));
    }
    replica.execute("START REPLICA");
  }

  static void awaitRow(DatabaseServer server, int id) {
    await()
        .atMost(Duration.ofSeconds(30))
        .ignoreExceptionsInstanceOf(SQLSyntaxErrorException.class)
        .until(
            () -> {
              try (Connection connection = server.connect();
                  Statement statement = connection.createStatement();
                  ResultSet row = statement.executeQuery("SELECT 1 FROM shop.t WHERE id = " + id)) {
                return row.next();
              }
            });
  }
}
