package io.byssus.changes.binlog;

import static io.byssus.changes.database.ChangeStream.RECONNECT_PAUSE;

import com.github.shyiko.mysql.binlog.BinaryLogClient;
import com.github.shyiko.mysql.binlog.event.EventHeader;
import com.github.shyiko.mysql.binlog.event.EventType;
import io.byssus.changes.binlog.ServerState.Identity;
import io.byssus.changes.database.AddressCheck;
import io.byssus.changes.database.LogEnd;
import io.byssus.tables.mysql.DatabaseConnection;
import io.byssus.tables.origin.DatabaseException;
import io.debezium.config.Configuration;
import io.debezium.connector.mariadb.MariaDbConnectorConfig;
import io.debezium.jdbc.JdbcConnection;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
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

  /** Shorter than the time after which the server ends an idle session. */
  private static final Duration PROBE_IDLE_TIMEOUT = Duration.ofSeconds(3);

  /** The task waits for a probe, and must not miss the failure of a silent binlog meanwhile. */
  private static final int PROBE_TIMEOUT_MILLIS = 10_000;

  private static final Logger log = LoggerFactory.getLogger(ServerConnections.class);

  private final Configuration jdbc;
  private final MariaDbConnectorConfig config;
  private final BinlogDatabase database;
  private final AddressCheck address;
  private final AtomicReference<Identity> identity = new AtomicReference<>();
  private volatile String moved;
  private ExactConnection probes;
  private long probedAt;
  private long checkedAt = System.nanoTime();

  ServerConnections(Configuration jdbc, MariaDbConnectorConfig config) {
    this.jdbc = jdbc;
    this.config = config;
    database = new BinlogDatabase(jdbc.asMap());
    address = new AddressCheck(jdbc.getString("database.hostname"), this::verifyAddress);
  }

  /**
   * Starts to check the address, and makes a binlog client fail if it reaches another server. A
   * connection of {@link #open} must have been used, and the client must not be connected yet.
   */
  void watch(BinaryLogClient binlog) {
    address.start();
    binlog.registerEventListener(
        event -> {
          EventHeader header = event.getHeader();
          // The sender creates this event itself. All others have the id of their first server.
          boolean artificial =
              header.getEventType() == EventType.ROTATE && header.getTimestamp() == 0;
          if (artificial && header.getServerId() != identity.get().serverId()) {
            throw new ConnectException(moved(new Identity(header.getServerId(), "")));
          }
        });
  }

  private void verifyAddress() throws SQLException {
    try (Connection connection = database.connect()) {
      verify(connection);
    }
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
          verify(current);
          try (Statement session = current.createStatement()) {
            session.execute("SET " + DatabaseConnection.TIMEOUTS);
          }
          verified = current;
        }
        return current;
      }
    };
  }

  /** The {@code server_id} of the server, once a connection has reached it. */
  long id() {
    return identity.get().serverId();
  }

  /** Queries the end of the binlog, on a connection that stays open while it is used. */
  LogEnd end(Function<BinlogPosition, BinlogBarrier> barrier) throws DatabaseException {
    probes = probes == null ? open() : probes;
    probedAt = System.nanoTime();
    try {
      probes.connection().setNetworkTimeout(Runnable::run, PROBE_TIMEOUT_MILLIS);
      ServerState state = probes.state();
      // In this order, the position includes all of these transactions.
      String gtids = state.gtidPosition();
      BinlogPosition end = state.binlogEnd();
      String offset = end.file() + ":" + end.offset();
      return new LogEnd(
          gtids.isEmpty() ? List.of(offset) : List.of(offset, gtids),
          barrier.apply(end)::isReached,
          Optional.of(address));
    } catch (SQLException e) {
      closeProbes();
      throw BinlogDatabase.failure(e);
    }
  }

  /** Ends the checks of the address, and closes the connection of {@link #end}. */
  void stop() {
    address.close();
    closeProbes();
  }

  private void closeProbes() {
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

  private void verify(Connection connection) throws SQLException {
    Identity found = new ServerState(connection).identity();
    if (!identity.compareAndSet(null, found) && !identity.get().equals(found)) {
      throw new SQLException(moved(found));
    }
  }

  /** Records that a connection has reached another server, and returns the message. */
  private String moved(Identity found) {
    Identity own = identity.get();
    String difference =
        found.serverId() == own.serverId()
            ? "it is %s instead of %s".formatted(found.instance(), own.instance())
            : "it has server_id %d instead of %d".formatted(found.serverId(), own.serverId());
    moved =
        "the server at the database's address has changed: " + difference + "; capture reconnects";
    return moved;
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
    if (lost && System.nanoTime() - checkedAt > RECONNECT_PAUSE.toNanos()) {
      boolean reachable = isReachable();
      checkedAt = System.nanoTime();
      if (reachable) {
        // The server would resend the last transaction; a new task skips the rows already written.
        throw new ConnectException("the connection to the binlog was lost");
      }
    }
    if (moved != null) {
      throw new ConnectException(moved);
    }
    SQLException failure = address.failure().orElse(null);
    if (failure != null && database.isRejection(failure)) {
      // Only a new task reads the password and the certificates again.
      throw new ConnectException(
          "the database rejected the login of the capture user: " + failure.getMessage());
    }
  }

  private boolean isReachable() {
    try {
      verifyAddress();
      return true;
    } catch (SQLException e) {
      return !Catalog.isDisconnect(e);
    }
  }
}
