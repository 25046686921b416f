package io.byssus.changes.postgres;

import io.byssus.keys.TableName;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.connect.errors.ConnectException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps exactly the tables that can be captured in a publication. It lists them one by one, because
 * PostgreSQL rejects updates and deletes in a published table that has no replica identity. An
 * {@link ExistingPublication} is only read.
 *
 * <p>A new table is first added <em>provisionally</em>, with a row filter that is always true, and
 * counts as unpublished. When its {@link OpenWriters} have ended, it is added again without the
 * filter. That also invalidates what the WAL sender has cached while it decoded their transactions.
 *
 * <p>No statement blocks writers or waits for an application's lock. A waiting statement could
 * deadlock with a migration, and the server might then abort the migration.
 */
final class Publication {
  private static final Logger log = LoggerFactory.getLogger(Publication.class);
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** Limits the polling of a large catalog to a tenth of the time. */
  private static final int CATALOG_PAUSE_FACTOR = 10;

  /** Exceeds the default {@code deadlock_timeout}, after which autovacuum yields its lock. */
  private static final String AUTOVACUUM_TIMEOUT = "SET LOCAL lock_timeout = '1500ms'";

  /** The process whose lock prevents publishing a table; 0 for autovacuum, which has no user. */
  private static final String LOCK_HOLDER =
      """
      SELECT CASE WHEN usesysid IS NULL THEN 0 ELSE pid END
      FROM pg_locks JOIN pg_stat_activity USING (pid)
      WHERE relation = ?::oid AND granted AND datname = current_database()
        AND mode NOT IN ('AccessShareLock', 'RowShareLock', 'RowExclusiveLock', 'SIReadLock')
      """;

  /** A table without a replica identity, under a lock that can last long and admits writers. */
  private static final String REJECTING_UPDATES =
      """
      SELECT 1 FROM pg_class c WHERE c.oid = ?::oid AND relkind = 'r' AND relreplident <> 'f'
        AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisvalid AND indimmediate
          AND CASE relreplident WHEN 'd' THEN indisprimary WHEN 'i' THEN indisreplident END)
        AND EXISTS (SELECT FROM pg_locks JOIN pg_database d ON d.oid = database
          WHERE relation = c.oid AND datname = current_database() AND granted
            AND mode = 'ShareUpdateExclusiveLock')
      """;

  private static final String MEMBERS =
      """
      SELECT prrelid, prrelid::regclass, prqual IS NOT NULL FROM pg_publication_rel
      WHERE prpubid = (SELECT oid FROM pg_publication WHERE pubname = ?)
      """;

  private record Member(long table, String sql, boolean provisional) {}

  private record Failure(String message, long retryAt) {}

  private final String name;
  private final boolean existing;
  private final Catalog catalog;
  private final OpenWriters writers = new OpenWriters();

  /** The last failure to add or remove a table, by the table's OID. */
  private final Map<Long, Failure> failures = new HashMap<>();

  /** The tables that matched {@link #REJECTING_UPDATES} in the last poll. */
  private Set<Long> rejecting = Set.of();

  private long nextPoll = System.nanoTime();

  Publication(PostgresSettings settings, Catalog catalog) {
    name = settings.publicationName();
    existing = settings.existingPublication().isPresent();
    this.catalog = catalog;
  }

  /**
   * Creates the publication with its tables. The slot must be created afterwards. A table that
   * cannot be added now is left to {@link #poll}.
   */
  void create(Session session) throws SQLException {
    if (existing) {
      return;
    }
    session.execute("CREATE PUBLICATION " + name + " WITH (publish_via_partition_root = true)");
    GeneratedColumns.publish(session, name);
    for (TableDefinition table : catalog.tables(session).values()) {
      if (table.obstacle() == null) {
        // The creation of the slot waits for all running transactions.
        add(session, table, "ADD TABLE " + table.sql());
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
    writers.retain(tables.values());
    if (!existing && update(session, tables.values())) {
      tables = catalog.tables(session);
    }
    nextPoll = System.nanoTime() + pause;
    return tables;
  }

  /** Returns why a snapshot of a table cannot start yet. */
  Optional<String> delay(Session session, TableDefinition table) throws SQLException {
    if (existing) {
      return writers.find(session, table).map(Publication::awaiting);
    }
    Failure failure = failures.get(table.oid());
    return table.published()
        ? Optional.empty()
        : Optional.of(
            "it cannot be added to the publication until older transactions or locks have ended"
                + (failure == null ? "" : " (" + failure.message + ")"));
  }

  private static String awaiting(String writer) {
    return writer + " may have written to it before it was published; commit it or roll it back";
  }

  /** Returns whether the publication has changed. */
  private boolean update(Session session, Collection<TableDefinition> tables) throws SQLException {
    Set<Long> wanted =
        tables.stream()
            .filter(table -> table.obstacle() == null)
            .map(TableDefinition::oid)
            .collect(Collectors.toSet());
    failures.values().removeIf(failure -> System.nanoTime() - failure.retryAt > 10 * RETRY_NANOS);
    boolean changed = false;
    Set<Long> provisional = new HashSet<>();
    List<Member> members =
        session.query(
            MEMBERS, r -> new Member(r.getLong(1), r.getString(2), r.getBoolean(3)), name);
    List<Member> remaining = new ArrayList<>();
    for (Member member : members) {
      if (!wanted.contains(member.table)) {
        String drop = "DROP TABLE ONLY " + member.sql;
        if (alter(session, member.table, member.sql, () -> true, drop)) {
          changed = true;
        } else {
          remaining.add(member);
        }
      } else if (member.provisional) {
        provisional.add(member.table);
      }
    }
    dropIfUpdatesFail(session, remaining);
    for (TableDefinition table : tables) {
      if (table.obstacle() == null && !table.published()) {
        changed |= publish(session, table, provisional.contains(table.oid()));
      }
    }
    return changed;
  }

  /**
   * Removing a table needs the lock that {@code CREATE INDEX CONCURRENTLY} holds until it ends.
   * Dropping the publication needs none, but the next task must then read all tables again.
   */
  private void dropIfUpdatesFail(Session session, List<Member> unwanted) throws SQLException {
    Set<Long> before = rejecting;
    rejecting = new HashSet<>();
    for (Member member : unwanted) {
      if (session.text(REJECTING_UPDATES, member.table) == null) {
        continue;
      }
      if (before.contains(member.table)) {
        session.execute("DROP PUBLICATION " + name);
        throw new ConnectException(
            ("capture dropped publication %s, because %s has no replica identity and was locked, so"
                    + " its updates failed; a new snapshot of all tables follows")
                .formatted(name, member.sql));
      }
      rejecting.add(member.table);
    }
  }

  private boolean publish(Session session, TableDefinition table, boolean isProvisional)
      throws SQLException {
    String add = "ADD TABLE " + table.sql();
    if (!isProvisional) {
      writers.forget(table);
      if (!add(session, table, add + " WHERE (true)")) {
        return false;
      }
    }
    Optional<String> writer = writers.find(session, table);
    if (writer.isPresent()) {
      failures.put(table.oid(), new Failure(awaiting(writer.get()), System.nanoTime()));
      return false;
    }
    return add(session, table, "DROP TABLE " + table.sql(), add);
  }

  /** Adds a table, unless it has been renamed or can no longer be captured. */
  private boolean add(Session session, TableDefinition table, String... actions)
      throws SQLException {
    Condition valid =
        () ->
            catalog.isNow(
                session, table, now -> now.obstacle() == null && now.name().equals(table.name()));
    return alter(session, table.oid(), Session.identifier(table.name()), valid, actions);
  }

  private interface Condition {
    boolean holds() throws SQLException;
  }

  /** Alters the publication if a condition holds while the table is locked against DDL. */
  private boolean alter(
      Session session, long oid, String table, Condition condition, String... actions)
      throws SQLException {
    Failure last = failures.get(oid);
    if (last != null && System.nanoTime() - last.retryAt < 0) {
      return false;
    }
    String holder = session.text(LOCK_HOLDER, oid);
    boolean waits = "0".equals(holder);
    if (holder != null && !waits) {
      failures.put(oid, new Failure("process " + holder + " has locked it", System.nanoTime()));
      return false;
    }
    try {
      String lock = "LOCK TABLE ONLY " + table + " IN SHARE UPDATE EXCLUSIVE MODE";
      session.execute("BEGIN; " + (waits ? AUTOVACUUM_TIMEOUT + "; " + lock : lock + " NOWAIT"));
      boolean holds = condition.holds();
      for (int i = 0; holds && i < actions.length; i++) {
        session.execute("ALTER PUBLICATION " + name + " " + actions[i]);
      }
      session.execute("COMMIT");
      failures.remove(oid);
      return holds;
    } catch (SQLException e) {
      if (Session.isDisconnect(e)) {
        throw e;
      }
      session.execute("ROLLBACK");
      log.warn(
          "Failed to alter publication {} for {}, will retry: {}", name, table, e.getMessage());
      long pause = Session.isLockTimeout(e) && !waits ? 0 : RETRY_NANOS;
      failures.put(oid, new Failure(e.getMessage(), System.nanoTime() + pause));
      return false;
    }
  }
}
