package io.byssus.systemtests.counting;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Optional;

/** A primary server and perhaps its standby, as an administrator uses them. */
public interface Database extends AutoCloseable {
  Duration TIMEOUT = Duration.ofMinutes(3);

  /** The port of the current primary. */
  int port();

  /** Connects the application to the current primary. */
  Connection connect() throws SQLException;

  /** Executes statements as a superuser, in the application's database. */
  void administer(String... statements) throws SQLException;

  /** The part of a table's name before the dot. */
  String schema();

  /** The settings of a change source besides address and login, each followed by a comma. */
  String settings();

  /** Creates a login for capture, which may use what its predecessor has created. */
  void createLogin(String user, String password, Optional<String> predecessor) throws SQLException;

  void setPassword(String user, String password) throws SQLException;

  /** Refuses new connections of a login. */
  void revokeLogin(String user) throws SQLException;

  /** Removes the log that capture has not read. Capture must be disconnected. */
  void loseLog() throws SQLException;

  /** Waits until the standby could take over capture. The application may write meanwhile. */
  void prepareSwitch() throws SQLException;

  /** Waits until the standby has every commit, kills the primary, and promotes the standby. */
  void switchPrimary() throws SQLException;

  @Override
  void close();

  /** Returns the first value of a query, or null without a row, and closes the connection. */
  static String value(Connection connection, String query) throws SQLException {
    try (connection;
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      return rows.next() ? rows.getString(1) : null;
    }
  }
}
