package io.byssus.changes.binlog;

import io.byssus.changes.columns.ExactFieldReader;
import io.byssus.tables.mysql.DatabaseConnection;
import io.debezium.config.Configuration;
import io.debezium.connector.binlog.gtid.GtidSet;
import io.debezium.connector.mariadb.MariaDbConnectorConfig;
import io.debezium.connector.mariadb.jdbc.MariaDbConnection;
import io.debezium.connector.mariadb.jdbc.MariaDbConnectionConfiguration;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.Predicate;

/** A connection whose queries return every column exactly. */
class ExactConnection extends MariaDbConnection {
  ExactConnection(Configuration jdbc, MariaDbConnectorConfig config) {
    super(
        new MariaDbConnectionConfiguration(withSocketSettings(jdbc)), new ExactFieldReader(config));
  }

  private static Configuration withSocketSettings(Configuration jdbc) {
    Configuration.Builder all = jdbc.edit();
    DatabaseConnection.SOCKET_SETTINGS.forEach(
        (name, value) -> all.with(BinlogDatabase.DRIVER + name, value));
    return all.build();
  }

  /** Debezium disables auto-commit, so a query would leave a transaction and its locks open. */
  @Override
  public synchronized Connection connection(boolean initialize) throws SQLException {
    boolean wasConnected = isConnected();
    Connection current = super.connection(initialize);
    if (!wasConnected) {
      current.setAutoCommit(true);
    }
    return current;
  }

  ServerState state() throws SQLException {
    return new ServerState(connection());
  }

  /** None, so that Debezium leaves the start of the binlog to {@link BinlogStart}. */
  @Override
  public GtidSet filterGtidSet(
      Predicate<String> sources, String offset, GtidSet available, GtidSet purged) {
    return null;
  }
}
