package io.byssus.changes.binlog;

import static io.byssus.changes.database.ChangeStream.RECONNECT_PAUSE;

import io.byssus.changes.database.DatabaseException;
import io.byssus.changes.database.LogEnd;
import io.byssus.tables.mysql.DatabaseConnection;
import io.debezium.config.Configuration;
import io.debezium.connector.mariadb.MariaDbConnectorConfig;
import io.debezium.jdbc.JdbcConnection;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.apache.kafka.connect.errors.ConnectException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a task's JDBC connections and ensures that all reach the same server. After a switch-over
 * the binlog connection may survive on the old primary, whose positions mean nothing on the new
 * one. {@link #open} is thread-safe.
 */
final class ServerConnections {
  /** For each session that reads rows, because the server's default may allow dirty reads. */
  static final String READ_COMMITTED = "SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED";

  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(30);

  /** Shorter than the time after which the server ends an idle session. */
  private static final Duration PROBE_IDLE_TIMEOUT = Duration.ofSeconds(3);

  private static final Logger log = LoggerFactory.getLogger(ServerConnections.class);

  private final Configuration jdbc;
  private final MariaDbConnectorConfig config;
  private final AtomicReference<String> serverId = new AtomicReference<>();
  private volatile String moved;
  private ExactConnection probes;
  private long probedAt;
  private long checkedAt = System.nanoTime();

  ServerConnections(Configuration jdbc, MariaDbConnectorConfig config) {
    this.jdbc = jdbc;
    this.config = config;
  }

  /** Creates a connection, which connects on first use. */
  ExactConnection open() {
    return new ExactConnection(jdbc, config) {
      private Connection verified;

      @Override
      @SuppressWarnings("ReferenceEquality") // The superclass reconnects by itself.
      public synchronized Connection connection(boolean initialize) throws SQLException {
        Connection current = super.connection(initialize);
        if (current != verified) {
          verify(new ServerState(current).id());
          try (Statement session = current.createStatement()) {
            session.execute("SET " + DatabaseConnection.TIMEOUTS);
          }
          verified = current;
        }
        return current;
      }
    };
  }

  /** Queries the end of the binlog, on a connection that stays open while it is used. */
  LogEnd end(Function<BinlogPosition, BinlogBarrier> barrier) throws DatabaseException {
    probes = probes == null ? open() : probes;
    probedAt = System.nanoTime();
    try {
      ServerState state = probes.state();
      // In this order, the position includes all of these transactions.
      String gtids = state.gtidPosition();
      BinlogPosition end = state.binlogEnd();
      String offset = end.file() + ":" + end.offset();
      return new LogEnd(
          gtids.isEmpty() ? List.of(offset) : List.of(offset, gtids),
          barrier.apply(end)::isReached);
    } catch (SQLException e) {
      closeProbes();
      throw BinlogDatabase.failure(e);
    }
  }

  void closeProbes() {
    close(probes);
    probes = null;
  }

  /** Closes a connection, which connects again if it is used later. Null is ignored. */
  static void close(JdbcConnection connection) {
    try {
      if (connection != null) {
        connection.close();
      }
    } catch (SQLException e) {
      log.warn("Failed to close a database connection", e);
    }
  }

  /**
   * Ends the session that has this name, which an earlier task may have left behind, and takes the
   * name. A user lock serves as the name; no other client waits for it.
   */
  static void replaceSession(Statement session, String name) throws SQLException {
    try {
      try (ResultSet holder = session.executeQuery("SELECT IS_USED_LOCK('" + name + "')")) {
        if (holder.next() && holder.getLong(1) > 0) {
          session.execute("KILL " + holder.getLong(1));
        }
      }
      session.execute("DO GET_LOCK('" + name + "', 1)");
    } catch (SQLException e) {
      if (Catalog.isDisconnect(e)) {
        throw e;
      }
      // The session has ended meanwhile, or the server has no user locks. Its timeouts remain.
      log.debug("Failed to end an earlier session: {}", e.getMessage());
    }
  }

  private void verify(String id) throws SQLException {
    if (!serverId.compareAndSet(null, id) && !serverId.get().equals(id)) {
      moved =
          "the server at the database's address has changed: it has server_id %s instead of %s; capture reconnects"
              .formatted(id, serverId.get());
      throw new SQLException(moved);
    }
  }

  /**
   * Fails the task if a new one must take over. Called at every poll.
   *
   * @param lost whether the binlog connection has ended
   */
  void check(boolean lost) {
    if (System.nanoTime() - probedAt > PROBE_IDLE_TIMEOUT.toNanos()) {
      closeProbes();
    }
    if (System.nanoTime() - checkedAt > (lost ? RECONNECT_PAUSE : CHECK_INTERVAL).toNanos()) {
      boolean reachable = isReachable();
      checkedAt = System.nanoTime();
      if (lost && reachable) {
        // The server would resend the last transaction; a new task skips the rows already written.
        throw new ConnectException("the connection to the binlog was lost");
      }
    }
    if (moved != null) {
      throw new ConnectException(moved);
    }
  }

  private boolean isReachable() {
    try (ExactConnection probe = open()) {
      probe.connection();
      return true;
    } catch (SQLException e) {
      return !Catalog.isDisconnect(e);
    }
  }
}
