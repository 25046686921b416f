package io.byssus.changes.postgres;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;

/** The replication slot of a generation. */
final class ReplicationSlot {
  private static final int WAL_PAGE_BYTES = 8 << 10;

  /** A write after each switch of segments would keep an idle server archiving. */
  private static final int MIN_SEGMENT_BYTES = 1 << 20;

  private static final String UNDEFINED_OBJECT = "42704";
  private static final int FIRST_FAILOVER_VERSION = 170_000;

  private static final String ABSENT_STANDBY =
      """
      SELECT name FROM regexp_split_to_table(
        lower(current_setting('synchronized_standby_slots', true)), '[\\s,"]+') AS name
      WHERE name <> '' AND NOT EXISTS (SELECT FROM pg_replication_slots
        WHERE slot_name = name AND (active OR restart_lsn >= pg_current_wal_flush_lsn()))
      """;

  private static final String STATE =
      """
      SELECT confirmed_flush_lsn - '0/0', wal_status = 'lost', active_pid, pg_current_wal_lsn() - '0/0'
      FROM pg_replication_slots WHERE slot_name = ? AND database = current_database()
      """;

  private static final String AWAITED =
      """
      SELECT concat(transactionid, coalesce(
        (SELECT format(' (process %s, database %s)', pid, datname) FROM pg_stat_activity
          WHERE backend_xid = transactionid LIMIT 1),
        (SELECT format(' (prepared as %L, database %s)', gid, database) FROM pg_prepared_xacts
          WHERE transaction = transactionid)))
      FROM pg_locks WHERE pid = ? AND locktype = 'transactionid' AND NOT granted
      """;

  private static final String FOREIGN_OWNER =
      "SELECT quote_ident(current_user) FROM pg_publication"
          + " WHERE pubname = ? AND NOT pg_has_role(pubowner, 'USAGE')";

  private final PostgresSettings settings;
  private final String name;

  ReplicationSlot(PostgresSettings settings) {
    this.settings = settings;
    name = settings.slotName();
  }

  String name() {
    return name;
  }

  /**
   * Creates the slot once the open transactions have ended, and returns the LSN at which it starts.
   * The server would not detect a lost client during the equivalent replication command.
   */
  long create(Session session) throws SQLException {
    return Long.parseLong(
        session.text(
            "SELECT lsn - '0/0' FROM pg_create_logical_replication_slot(?, 'pgoutput')", name));
  }

  /**
   * Lets standbys synchronize the slot, if the server supports that. This also covers a slot that
   * an earlier release created. The slot must not be in use.
   */
  void enableFailover(Session session, Connection replication) throws SQLException {
    String disabled =
        "SELECT 1 FROM pg_replication_slots WHERE slot_name = ? AND NOT failover AND"
            + " invalidation_reason IS NULL";
    if (session.version() >= FIRST_FAILOVER_VERSION && session.text(disabled, name) != null) {
      try (Statement statement = replication.createStatement()) {
        statement.execute("ALTER_REPLICATION_SLOT " + name + " (FAILOVER true)");
      }
    }
  }

  /** Describes a disconnected standby that must receive the WAL before a failover slot does. */
  static Optional<String> absentStandby(Session session) throws SQLException {
    return Optional.ofNullable(session.text(ABSENT_STANDBY))
        .map(
            standby ->
                ("the server sends no changes until a standby connects to replication slot %s;"
                        + " start that standby, or remove the slot from synchronized_standby_slots")
                    .formatted(standby));
  }

  /**
   * The state of a slot.
   *
   * @param confirmed the server no longer sends transactions that committed before this LSN
   * @param reader the ID of the process that streams from the slot; 0 if there is none
   * @param end the end of the WAL
   */
  record State(long confirmed, boolean lost, int reader, long end) {}

  Optional<State> state(Session session) throws SQLException {
    return session
        .query(
            STATE, r -> new State(r.getLong(1), r.getBoolean(2), r.getInt(3), r.getLong(4)), name)
        .stream()
        .findFirst();
  }

  /** See {@link WalHistory}. */
  String history(Session session) throws SQLException {
    return WalHistory.current(session, settings.publicationName());
  }

  /** Returns why the slot cannot supply the changes after an offset. */
  Optional<String> obstacle(Session session, WalOffset offset) throws SQLException {
    State state = state(session).orElse(null);
    String slot = "replication slot " + name;
    if (state == null) {
      return Optional.of(slot + " no longer exists; it was dropped, or the server was replaced");
    }
    if (state.lost) {
      return Optional.of(slot + " was invalidated; check max_slot_wal_keep_size");
    }
    String history = WalHistory.withOptionsOf(offset.history(), history(session));
    if (!WalHistory.contains(settings, history, offset)) {
      return Optional.of(
          "the server was replaced or restored without all captured changes, or publication %s was dropped"
              .formatted(settings.publicationName()));
    }
    if (state.end < offset.lsn()) {
      return Optional.of("the WAL ends before the last captured change; the server was restored");
    }
    return state.confirmed > offset.lsn()
        ? Optional.of(slot + " was advanced past the last captured change")
        : Optional.empty();
  }

  /**
   * Writes a record to the WAL and returns its LSN. Every transaction that is visible now committed
   * before it. The record is flushed, so a stream reaches it even if the database is idle.
   */
  static long mark(Session session) throws SQLException {
    return Long.parseLong(
        session.text("SELECT pg_logical_emit_message(true, 'byssus', '') - '0/0'"));
  }

  /**
   * The end of the WAL that is on disk. The end of a page can lie within a record, which only a
   * write flushes.
   */
  static long flushed(Session session) throws SQLException {
    long lsn = Long.parseLong(session.text("SELECT pg_current_wal_flush_lsn() - '0/0'"));
    return lsn % WAL_PAGE_BYTES == 0 && lsn % MIN_SEGMENT_BYTES != 0 ? mark(session) : lsn;
  }

  /** Describes the transaction for which a process that creates a slot is waiting. */
  static Optional<String> awaitedTransaction(Session session, int process) throws SQLException {
    return Optional.ofNullable(session.text(AWAITED, process)).map(ReplicationSlot::delayedBy);
  }

  static String delayedBy(String transaction) {
    return "the snapshot of all tables cannot start until transaction %s ends; commit it or roll it back"
        .formatted(transaction);
  }

  /** Ends the connection of an earlier task, which may not have noticed that it was replaced. */
  void release(Session session) throws SQLException {
    session.text(
        "SELECT pg_terminate_backend(active_pid, 10000) FROM pg_replication_slots"
            + " WHERE slot_name = ? AND database = current_database()",
        name);
  }

  /** Describes capture's own publication if it belongs to an earlier login, with the next step. */
  Optional<String> foreignPublication(Session session) throws SQLException {
    return Optional.ofNullable(session.text(FOREIGN_OWNER, name))
        .map(
            user ->
                ("publication %1$s belongs to another user, so capture cannot add tables to it,"
                        + " remove tables from it, or drop it; execute ALTER PUBLICATION %1$s OWNER"
                        + " TO %2$s")
                    .formatted(name, user));
  }

  /** Drops the slot and capture's own publication, if they exist. */
  void drop(Session session) throws SQLException {
    release(session);
    try {
      session.text(
          "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots"
              + " WHERE slot_name = ? AND database = current_database()",
          name);
    } catch (SQLException e) {
      if (!Session.state(e).equals(UNDEFINED_OBJECT)) {
        throw e;
      }
    }
    if (settings.existingPublication().isEmpty()) {
      Optional<String> problem = foreignPublication(session);
      if (problem.isPresent()) {
        throw new SQLException(problem.get());
      }
      session.execute("DROP PUBLICATION IF EXISTS " + name);
    }
  }
}
