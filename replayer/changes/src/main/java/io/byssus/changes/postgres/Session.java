package io.byssus.changes.postgres;

import io.byssus.keys.TableName;
import io.byssus.tables.origin.DatabaseException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.postgresql.PGConnection;
import org.postgresql.core.BaseConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An SQL connection. Each statement commits, unless a {@code BEGIN} precedes it. */
final class Session implements AutoCloseable {
  static final String BEGIN_SNAPSHOT = "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY";

  private static final Logger log = LoggerFactory.getLogger(Session.class);
  private static final String INVALID_PARAMETER_VALUE = "22023";

  /**
   * A session must not wait long for a lock: the task polls no changes meanwhile. The timeout
   * exceeds the default {@code deadlock_timeout}, after which autovacuum yields its lock.
   */
  private static final String LOCK_TIMEOUT = "SET lock_timeout = '1500ms'";

  /** With these, the server ends the session of a replayer that stalls while it holds a lock. */
  private static final String TIMEOUTS =
      "SET idle_in_transaction_session_timeout = '5s'; SET tcp_user_timeout = '20s'";

  /** Planning the query of the catalog takes longer than executing it. */
  private static final String GENERIC_PLANS = "SET plan_cache_mode = force_generic_plan";

  private static final int QUICK_TIMEOUT_MILLIS = 10_000;

  private final Connection connection;

  /** Converts the current row of a result. */
  interface Mapper<T> {
    T map(ResultSet row) throws SQLException;
  }

  /** Runs statements of this session. */
  interface Queries<T> {
    T run() throws SQLException;
  }

  private Session(Connection connection) {
    this.connection = connection;
  }

  static Session of(Connection connection) throws SQLException {
    var session = new Session(connection);
    try {
      TruncatingInput.install(connection, WireFormat.COPY_TEXT);
      session.execute(String.join("; ", LOCK_TIMEOUT, TIMEOUTS, GENERIC_PLANS));
    } catch (SQLException e) {
      session.close();
      throw e;
    }
    return session;
  }

  /** Lets statements wait without a limit, but only for as long as this client is connected. */
  void allowLongWaits() throws SQLException {
    execute("SET lock_timeout = 0");
    try {
      execute("SET client_connection_check_interval = '1s'");
    } catch (SQLException e) {
      if (!state(e).equals(INVALID_PARAMETER_VALUE)) {
        throw e;
      }
      log.info("The server's operating system cannot detect a lost client: {}", e.getMessage());
    }
    connection.setNetworkTimeout(Runnable::run, 0);
  }

  /**
   * Runs queries whose time does not depend on the data, with a short read timeout. This detects a
   * frozen server, or a lost one behind a proxy, where TCP probes are still acknowledged.
   */
  <T> T quickly(Queries<T> queries) throws SQLException {
    int usual = connection.getNetworkTimeout();
    connection.setNetworkTimeout(Runnable::run, QUICK_TIMEOUT_MILLIS);
    try {
      return queries.run();
    } finally {
      if (!connection.isClosed()) {
        connection.setNetworkTimeout(Runnable::run, usual);
      }
    }
  }

  void execute(String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.setEscapeProcessing(false);
      statement.execute(sql);
    }
  }

  <T> List<T> query(String sql, Mapper<T> mapper, Object... parameters) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < parameters.length; i++) {
        statement.setObject(i + 1, parameters[i]);
      }
      List<T> rows = new ArrayList<>();
      try (ResultSet result = statement.executeQuery()) {
        while (result.next()) {
          rows.add(mapper.map(result));
        }
      }
      return rows;
    }
  }

  /** Returns the first value of a query, or null if there is no row. */
  String text(String sql, Object... parameters) throws SQLException {
    List<String> rows = query(sql, row -> row.getString(1), parameters);
    return rows.isEmpty() ? null : rows.get(0);
  }

  /** Ends the user's sessions with this application name, and takes the name. */
  void replace(String name) throws SQLException {
    text(
        "SELECT pg_terminate_backend(pid) FROM pg_stat_activity"
            + " WHERE application_name = ? AND usename = session_user",
        name);
    execute("SET application_name = " + literal(name));
  }

  /** The server's version, such as 170002 for 17.2. */
  int version() throws SQLException {
    return connection.unwrap(BaseConnection.class).getQueryExecutor().getServerVersionNum();
  }

  /** Starts a query whose rows are received one at a time. */
  RowCursor cursor(String select) throws SQLException {
    return new RowCursor(
        connection
            .unwrap(PGConnection.class)
            .getCopyAPI()
            .copyOut("COPY (" + select + ") TO STDOUT"));
  }

  @Override
  public void close() {
    disconnect(connection);
  }

  /** Closes a connection in any state, from any thread. Null is ignored. */
  static void disconnect(Connection connection) {
    try {
      if (connection != null) {
        connection.abort(Runnable::run);
      }
    } catch (SQLException e) {
      log.info("Failed to close a PostgreSQL connection: {}", e.getMessage());
    }
  }

  static String identifier(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }

  static String identifier(TableName table) {
    return identifier(table.database()) + "." + identifier(table.table());
  }

  /** Requires {@code standard_conforming_strings}, which every session sets. */
  static String literal(String text) {
    return "'" + text.replace("'", "''") + "'";
  }

  static boolean isDisconnect(SQLException e) {
    return state(e).startsWith("08") || state(e).startsWith("57P");
  }

  /**
   * Whether decoding has failed on the WAL's content: a value that cannot be converted or is too
   * large, damaged data, a missing segment, or a publication that did not exist at that point.
   */
  static boolean isUnreadableWal(SQLException e) {
    return state(e).matches("22...|XX...|54000|58P01|42704");
  }

  static boolean isLockTimeout(SQLException e) {
    return state(e).equals("55P03");
  }

  /** Whether the statement was cancelled, or has timed out. */
  static boolean isCancelled(SQLException e) {
    return state(e).equals("57014");
  }

  static boolean isLoginRefused(SQLException e) {
    return state(e).startsWith("28");
  }

  static String state(SQLException e) {
    return Objects.requireNonNullElse(e.getSQLState(), "");
  }

  /** Classifies a driver's exception. */
  static DatabaseException failure(SQLException e) {
    if (isLoginRefused(e)) {
      return new DatabaseException(DatabaseException.Kind.LOGIN_REFUSED, e);
    }
    boolean denied = state(e).equals("42501");
    return new DatabaseException(
        denied ? DatabaseException.Kind.NOT_ALLOWED : DatabaseException.Kind.OTHER, e);
  }
}
