package io.byssus.changes.binlog;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.Map;

/** The queries about the binlog in which MariaDB and MySQL differ. */
record ServerState(Connection connection) {
  /** Whether the server is MySQL. This does not depend on the engine that a definition names. */
  boolean isMySql() throws SQLException {
    return !connection.getMetaData().getDatabaseProductVersion().contains("MariaDB");
  }

  String id() throws SQLException {
    return value("SELECT @@server_id");
  }

  /** The position after the last transaction in the binlog. */
  BinlogPosition binlogEnd() throws SQLException {
    var version = connection.getMetaData();
    // Renamed in MySQL 8.2; the old name was removed in 8.4.
    boolean renamed =
        isMySql()
            && version.getDatabaseMajorVersion() * 100 + version.getDatabaseMinorVersion() >= 802;
    try (Statement statement = connection.createStatement();
        ResultSet row =
            statement.executeQuery(renamed ? "SHOW BINARY LOG STATUS" : "SHOW MASTER STATUS")) {
      if (!row.next()) {
        throw new SQLException("the database writes no binlog; start it with log_bin=binlog");
      }
      return new BinlogPosition(row.getString(1), row.getLong(2));
    }
  }

  /** The size of each binlog file that is not purged. */
  Map<String, Long> binlogSizes() throws SQLException {
    Map<String, Long> sizes = new HashMap<>();
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SHOW BINARY LOGS")) {
      while (rows.next()) {
        sizes.put(rows.getString(1), rows.getLong(2));
      }
    }
    return sizes;
  }

  /** The GTIDs at the end of the binlog; empty if there are none, or if some have tags. */
  String gtidPosition() throws SQLException {
    String gtids = isMySql() ? gtidHistory() : value("SELECT @@gtid_binlog_pos");
    return Gtids.hasTags(gtids) ? "" : gtids;
  }

  /** All transactions that the binlog has or had, by the server that first executed them. */
  String gtidHistory() throws SQLException {
    return value(isMySql() ? "SELECT @@global.gtid_executed" : "SELECT @@gtid_binlog_state")
        .replace("\n", "");
  }

  /** Whether the binlog can be requested by GTIDs. */
  boolean supportsGtids() throws SQLException {
    return !isMySql()
        || (value("SELECT @@gtid_mode").equals("ON") && !Gtids.hasTags(gtidHistory()));
  }

  private String value(String query) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(query)) {
      row.next();
      return row.getString(1);
    }
  }
}
