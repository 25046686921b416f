package io.byssus.changes.postgres;

import io.byssus.tables.TableName;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps exactly the tables that can be captured in a publication. It lists them one by one, because
 * PostgreSQL rejects updates and deletes in a published table that has no replica identity.
 */
final class Publication {
  private static final Logger log = LoggerFactory.getLogger(Publication.class);
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** Limits the polling of a large catalog to a tenth of the time. */
  private static final int CATALOG_PAUSE_FACTOR = 10;

  /** The longest delay for the application's writes. It is below {@code deadlock_timeout}. */
  private static final String WRITER_TIMEOUT = "250ms";

  private static final String MEMBERS =
      """
      SELECT prrelid, prrelid::regclass FROM pg_publication_rel
      WHERE prpubid = (SELECT oid FROM pg_publication WHERE pubname = ?)
      """;

  private record Failure(String message, long nanos) {}

  private final String name;
  private final Catalog catalog;
  private final Map<TableName, Failure> failures = new HashMap<>();
  private long nextPoll = System.nanoTime();

  Publication(String name, Catalog catalog) {
    this.name = name;
    this.catalog = catalog;
  }

  /**
   * Creates the publication with its tables. The slot must be created afterwards. A table that
   * cannot be added now is left to {@link #poll}.
   */
  void create(Session session) throws SQLException {
    // Since version 18, a full replica identity must not contain an unpublished column.
    boolean generated = Integer.parseInt(session.text("SHOW server_version_num")) >= 180_000;
    session.execute(
        "CREATE PUBLICATION %s WITH (publish_via_partition_root = true%s)"
            .formatted(name, generated ? ", publish_generated_columns = stored" : ""));
    for (TableDefinition table : catalog.tables(session).values()) {
      if (table.obstacle() == null) {
        // The creation of the slot waits for all running transactions.
        tryAdd(session, table, false);
      }
    }
  }

  /** Whether it is time for {@link #poll}. */
  boolean isDue() {
    return System.nanoTime() - nextPoll >= 0;
  }

  /** Adds and removes tables, and returns the selected tables. A later call retries what fails. */
  Map<TableName, TableDefinition> poll(Session session) throws SQLException {
    long began = System.nanoTime();
    Map<TableName, TableDefinition> tables = catalog.tables(session);
    long pause = Math.max(POLL_NANOS, CATALOG_PAUSE_FACTOR * (System.nanoTime() - began));
    if (update(session, tables.values())) {
      tables = catalog.tables(session);
    }
    nextPoll = System.nanoTime() + pause;
    return tables;
  }

  /** Returns whether the publication has changed. */
  private boolean update(Session session, Collection<TableDefinition> tables) throws SQLException {
    Set<Long> wanted =
        tables.stream()
            .filter(table -> table.obstacle() == null)
            .map(TableDefinition::oid)
            .collect(Collectors.toSet());
    boolean changed = false;
    for (var member : session.query(MEMBERS, r -> Map.entry(r.getLong(1), r.getString(2)), name)) {
      if (!wanted.contains(member.getKey())) {
        try {
          session.execute("ALTER PUBLICATION " + name + " DROP TABLE ONLY " + member.getValue());
          changed = true;
        } catch (SQLException e) {
          failed("remove " + member.getValue() + " from", e);
        }
      }
    }
    failures.values().removeIf(failure -> System.nanoTime() - failure.nanos > 10 * RETRY_NANOS);
    for (TableDefinition table : tables) {
      Failure last = failures.get(table.name());
      boolean due = last == null || System.nanoTime() - last.nanos > RETRY_NANOS;
      if (table.obstacle() == null && !table.published() && due) {
        changed |= tryAdd(session, table, true);
      }
    }
    return changed;
  }

  private boolean tryAdd(Session session, TableDefinition table, boolean excludeWriters)
      throws SQLException {
    try {
      add(session, table, excludeWriters);
      return true;
    } catch (SQLException e) {
      failed("add " + table.name() + " to", e);
      failures.put(table.name(), new Failure(e.getMessage(), System.nanoTime()));
      return false;
    }
  }

  private void failed(String action, SQLException e) throws SQLException {
    if (Session.isDisconnect(e)) {
      throw e;
    }
    log.warn("Failed to {} publication {}, will retry: {}", action, name, e.getMessage());
  }

  /** Describes why a table is not published yet. */
  String delay(TableName table) {
    Failure failure = failures.get(table);
    return "it cannot be added to the publication while other transactions write to it or lock it"
        + (failure == null ? "" : " (" + failure.message + ")");
  }

  /**
   * Adds a table, unless it can no longer be captured.
   *
   * @param excludeWriters whether to commit at a moment when no open transaction has written to the
   *     table. The earlier writes of such a transaction would be neither streamed nor in a
   *     snapshot.
   */
  private void add(Session session, TableDefinition table, boolean excludeWriters)
      throws SQLException {
    try {
      session.execute("BEGIN; ALTER PUBLICATION " + name + " ADD TABLE " + table.sql());
      // The lock of that statement keeps the key and the replica identity as they are.
      boolean valid = catalog.isNow(session, table, TableDefinition::isCaptured);
      if (valid && excludeWriters) {
        session.execute("SET LOCAL statement_timeout = '" + WRITER_TIMEOUT + "'");
        session.execute("LOCK TABLE " + table.sql() + " IN SHARE MODE");
      }
      session.execute(valid ? "COMMIT" : "ROLLBACK");
    } catch (SQLException e) {
      if (Session.isDisconnect(e)) {
        throw e;
      }
      session.execute("ROLLBACK");
      throw new SQLException(
          "failed to publish " + table.name() + ": " + e.getMessage(), e.getSQLState(), e);
    }
  }
}
