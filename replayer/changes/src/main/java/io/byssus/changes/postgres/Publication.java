package io.byssus.changes.postgres;

import io.byssus.tables.TableName;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps exactly the tables that can be captured in a publication. It lists them one by one, because
 * PostgreSQL rejects updates and deletes in a published table that has no replica identity.
 *
 * <p>The stream would lack the writes that an open transaction made before its table was added, and
 * so would a snapshot. A table is therefore added under a lock that excludes writers. If that times
 * out, it is added <em>provisionally</em>, with a row filter that is always true, and counts as
 * unpublished. When all older transactions have ended, it is added again without the filter. That
 * also invalidates what the WAL sender has cached while it decoded those transactions.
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
      SELECT oid, prrelid, prrelid::regclass, prqual IS NOT NULL FROM pg_publication_rel
      WHERE prpubid = (SELECT oid FROM pg_publication WHERE pubname = ?)
      """;

  private record Member(long oid, long table, String sql, boolean provisional) {}

  private enum Mode {
    UNLOCKED,
    EXCLUDING_WRITERS,
    PROVISIONAL
  }

  private record Failure(String message, long nanos) {}

  private final String name;
  private final Catalog catalog;
  private final Map<TableName, Failure> failures = new HashMap<>();

  /** For each provisional member, the ID of a transaction that started after it was added. */
  private final Map<Member, String> provisional = new HashMap<>();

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
        tryAdd(session, table, Mode.UNLOCKED, false);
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
    List<Member> members =
        session.query(
            MEMBERS,
            r -> new Member(r.getLong(1), r.getLong(2), r.getString(3), r.getBoolean(4)),
            name);
    provisional.keySet().retainAll(Set.copyOf(members));
    for (Member member : members) {
      if (!wanted.contains(member.table)) {
        try {
          session.execute("ALTER PUBLICATION " + name + " DROP TABLE ONLY " + member.sql);
          changed = true;
        } catch (SQLException e) {
          failed("remove " + member.sql + " from", e);
        }
      } else if (member.provisional && !provisional.containsKey(member)) {
        provisional.put(member, session.text("SELECT pg_current_xact_id()"));
      }
    }
    failures.values().removeIf(failure -> System.nanoTime() - failure.nanos > 10 * RETRY_NANOS);
    for (TableDefinition table : tables) {
      Failure last = failures.get(table.name());
      boolean due = last == null || System.nanoTime() - last.nanos > RETRY_NANOS;
      if (table.obstacle() == null && !table.published() && due) {
        changed |= publish(session, table);
      }
    }
    return changed;
  }

  private boolean publish(Session session, TableDefinition table) throws SQLException {
    for (var member : provisional.entrySet()) {
      if (member.getKey().table == table.oid()) {
        String olderHaveEnded = "SELECT 1 WHERE pg_snapshot_xmin(pg_current_snapshot()) > ?::xid8";
        boolean ended = session.text(olderHaveEnded, member.getValue()) != null;
        return tryAdd(session, table, ended ? Mode.UNLOCKED : Mode.EXCLUDING_WRITERS, true);
      }
    }
    return tryAdd(session, table, Mode.EXCLUDING_WRITERS, false);
  }

  private boolean tryAdd(Session session, TableDefinition table, Mode mode, boolean isMember)
      throws SQLException {
    try {
      add(session, table, mode, isMember);
      return true;
    } catch (SQLException e) {
      failed("add " + table.name() + " to", e);
      failures.put(table.name(), new Failure(e.getMessage(), System.nanoTime()));
      return mode == Mode.EXCLUDING_WRITERS
          && !isMember
          && Session.isCancelled(e)
          && tryAdd(session, table, Mode.PROVISIONAL, false);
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
    return "it cannot be added to the publication until older transactions or locks have ended"
        + (failure == null ? "" : " (" + failure.message + ")");
  }

  /** Adds a table, unless it can no longer be captured. */
  private void add(Session session, TableDefinition table, Mode mode, boolean isMember)
      throws SQLException {
    String alter = "; ALTER PUBLICATION " + name;
    try {
      session.execute(
          "BEGIN"
              + (isMember ? alter + " DROP TABLE " + table.sql() : "")
              + (alter + " ADD TABLE " + table.sql())
              + (mode == Mode.PROVISIONAL ? " WHERE (true)" : ""));
      // The lock of that statement keeps the key and the replica identity as they are.
      boolean valid = catalog.isNow(session, table, now -> now.obstacle() == null);
      if (valid && mode == Mode.EXCLUDING_WRITERS) {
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
