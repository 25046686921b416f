package io.byssus.changes.binlog;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** The queries about the binlog in which MariaDB and MySQL differ. */
record ServerState(Connection connection) {
  /** Whether the server is MySQL. This does not depend on the engine that a definition names. */
  boolean isMySql() throws SQLException {
    return !connection.getMetaData().getDatabaseProductVersion().contains("MariaDB");
  }

  String id() throws SQLException {
    return value("SELECT @@server_id");
  }

  /**
   * Identifies a server. Unrelated servers, copies and the nodes of a Galera cluster often share a
   * {@code server_id}, so {@code instance} has the host name, the port and MySQL's UUID.
   */
  record Identity(long serverId, String instance) {}

  Identity identity() throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row =
            statement.executeQuery(
                "SELECT @@server_id, CONCAT_WS(':', @@hostname, @@port /*!80000 , @@server_uuid"
                    + " */)")) {
      row.next();
      return new Identity(row.getLong(1), row.getString(2));
    }
  }

  /** The position after the last transaction in the binlog. */
  BinlogPosition binlogEnd() throws SQLException {
    List<String> status = binlogStatus();
    return new BinlogPosition(status.get(0), Long.parseLong(status.get(1)));
  }

  BinlogFilter binlogFilter() throws SQLException {
    List<String> status = binlogStatus();
    return new BinlogFilter(status.get(2), status.get(3));
  }

  private List<String> binlogStatus() throws SQLException {
    var version = connection.getMetaData();
    // Renamed in MySQL 8.2; the old name was removed in 8.4.
    boolean renamed =
        isMySql()
            && version.getDatabaseMajorVersion() * 100 + version.getDatabaseMinorVersion() >= 802;
    try (Statement statement = connection.createStatement();
        ResultSet row =
            statement.executeQuery(renamed ? "SHOW BINARY LOG STATUS" : "SHOW MASTER STATUS")) {
      if (!row.next()) {
        throw new SQLException("the database's binlog is disabled; start it with log_bin=binlog");
      }
      return List.of(row.getString(1), row.getString(2), row.getString(3), row.getString(4));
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

  /** The position after the last transaction that queries can see. Only MariaDB reports it. */
  BinlogPosition visibleEnd() throws SQLException {
    Map<String, String> status = new HashMap<>();
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SHOW STATUS LIKE 'binlog_snapshot_%'")) {
      while (rows.next()) {
        status.put(rows.getString(1).toLowerCase(Locale.ROOT), rows.getString(2));
      }
    }
    return new BinlogPosition(
        status.get("binlog_snapshot_file"), Long.parseLong(status.get("binlog_snapshot_position")));
  }

  /** MariaDB's GTIDs at a position; empty if there are none. */
  String gtidsAt(BinlogPosition position) throws SQLException {
    try (PreparedStatement query = connection.prepareStatement("SELECT BINLOG_GTID_POS(?, ?)")) {
      query.setString(1, position.file());
      query.setLong(2, position.offset());
      try (ResultSet row = query.executeQuery()) {
        row.next();
        return Objects.toString(row.getString(1), "");
      }
    }
  }

  /** All transactions that the binlog has or had, by the server that first executed them. */
  String gtidHistory() throws SQLException {
    return value(isMySql() ? "SELECT @@global.gtid_executed" : "SELECT @@gtid_binlog_state")
        .replace("\n", "");
  }

  /** The transactions before the oldest binlog file; empty if there are none. */
  String purgedGtids() throws SQLException {
    if (isMySql()) {
      return value("SELECT @@global.gtid_purged").replace("\n", "");
    }
    return gtidsAt(new BinlogPosition(value("SHOW BINARY LOGS"), 4));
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
