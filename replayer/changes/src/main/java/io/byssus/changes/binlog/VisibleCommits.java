package io.byssus.changes.binlog;

import io.byssus.runtime.Await;
import io.byssus.tables.origin.DatabaseException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Ensures that a {@link BinlogTableCopy} sees every change that the stream has returned. Both
 * servers can send a transaction to binlog readers before queries can see it. MariaDB reports how
 * far queries see. MySQL does not, so there the copy waits for the commits in flight. No writer is
 * blocked. Used by the thread that polls the stream.
 */
final class VisibleCommits {
  private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(2);

  /** Applies to each table, because a common limit would delay the first snapshots of busy ones. */
  private static final Duration FLUSH_INTERVAL = Duration.ofSeconds(10);

  /** A transaction holds this lock from before it is logged until it is visible. */
  private static final String COMMITS_IN_FLIGHT =
      "SELECT CONCAT_WS(' ', owner_thread_id, owner_event_id, object_instance_begin)"
          + " FROM performance_schema.metadata_locks WHERE object_type = 'COMMIT'"
          + " AND lock_type = 'INTENTION_EXCLUSIVE' AND lock_status = 'GRANTED'";

  private static final String LOCKS_ARE_INSTRUMENTED =
      "SELECT 1 FROM performance_schema.setup_instruments i, performance_schema.setup_consumers c"
          + " WHERE i.name = 'wait/lock/metadata/sql/mdl' AND i.enabled = 'YES'"
          + " AND c.name = 'global_instrumentation' AND c.enabled = 'YES'";

  private static final int TABLE_ACCESS_DENIED = 1142;

  /** The topics that have had records since the last wait; null before the first wait. */
  private Set<String> changed;

  /** When each topic last caused a flush, within the last {@link #FLUSH_INTERVAL}. */
  private final Map<String, Long> flushed = new HashMap<>();

  private final LongSupplier nanos;

  VisibleCommits(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /** Records that the stream has returned a change or a notice of a table. */
  void returned(String topic) {
    if (changed != null) {
      changed.add(topic);
    }
  }

  /**
   * Returns a position up to which queries see the changes of a table that the stream returned.
   *
   * @throws DatabaseException if the table would cause a second flush within the interval
   */
  BinlogPosition position(Connection connection, String topic)
      throws SQLException, DatabaseException {
    var server = new ServerState(connection);
    if (!server.isMySql()) {
      if (changed == null) {
        // The caller knows the positions that this task has returned, but not its predecessor's.
        BinlogPosition end = server.binlogEnd();
        awaitCommits(() -> server.visibleEnd().compareTo(end) >= 0);
        changed = new HashSet<>();
      }
      return server.visibleEnd();
    }
    if (changed == null || changed.contains(topic)) {
      long now = nanos.getAsLong();
      flushed.values().removeIf(at -> now - at >= FLUSH_INTERVAL.toNanos());
      if (flushed.containsKey(topic)) {
        throw new DatabaseException(
            DatabaseException.Kind.NOT_READY,
            new IllegalStateException(
                "capture runs FLUSH BINARY LOGS at most every %d s for a table; enable performance_schema and grant SELECT on it to avoid this delay"
                    .formatted(FLUSH_INTERVAL.toSeconds())));
      }
      if (await(connection)) {
        flushed.put(topic, now);
      }
      changed = new HashSet<>();
    }
    return server.binlogEnd();
  }

  /**
   * Waits until queries on MySQL see every transaction that is in the binlog now.
   *
   * @return whether that needed a flush, which starts a new binlog file
   */
  static boolean await(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      if (canSeeCommits(statement)) {
        Set<String> waiting = values(statement, COMMITS_IN_FLIGHT);
        awaitCommits(
            () -> {
              waiting.retainAll(values(statement, COMMITS_IN_FLIGHT));
              return waiting.isEmpty();
            });
        return false;
      }
      // The server closes a binlog file only after all its transactions have committed.
      statement.execute("FLUSH BINARY LOGS");
      return true;
    }
  }

  /** Whether {@link #await} works without a flush, which needs the privilege RELOAD. */
  static boolean canSeeCommits(Statement statement) throws SQLException {
    try {
      values(statement, COMMITS_IN_FLIGHT);
      return !values(statement, LOCKS_ARE_INSTRUMENTED).isEmpty();
    } catch (SQLException e) {
      if (e.getErrorCode() == TABLE_ACCESS_DENIED) {
        return false;
      }
      throw e;
    }
  }

  private static void awaitCommits(Await.Poll<Boolean, SQLException> visible) throws SQLException {
    try {
      if (!Await.until(COMMIT_TIMEOUT, POLL_INTERVAL, visible)) {
        throw new SQLException(
            "the snapshot cannot start yet, because a commit in the database has not finished after"
                + " "
                + COMMIT_TIMEOUT.toSeconds()
                + " s");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SQLException("interrupted while waiting for commits", e);
    }
  }

  private static Set<String> values(Statement statement, String query) throws SQLException {
    Set<String> values = new HashSet<>();
    try (ResultSet rows = statement.executeQuery(query)) {
      while (rows.next()) {
        values.add(rows.getString(1));
      }
    }
    return values;
  }
}
