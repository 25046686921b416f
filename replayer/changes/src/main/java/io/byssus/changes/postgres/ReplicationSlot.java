package io.byssus.changes.postgres;

import java.sql.SQLException;
import java.util.Optional;

/** The replication slot of a generation, and the publication that has the same name. */
record ReplicationSlot(String name) {
  private static final String UNDEFINED_OBJECT = "42704";
  private static final int TIMELINE_DIGITS = 8;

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

  /**
   * Identifies the sequence of changes that LSNs refer to. The text differs after a failover, a
   * point-in-time recovery or a restore into another server, and if the publication was replaced or
   * its options were changed. Each first snapshot replaces the publication.
   */
  String history(Session session) throws SQLException {
    return session.text(
        """
        SELECT concat_ws('/', left(pg_walfile_name(pg_current_wal_lsn()), 8), system_identifier,
          (SELECT oid || '/' || xmin FROM pg_publication WHERE pubname = ?))
        FROM pg_control_system()
        """,
        name);
  }

  static int timeline(String history) {
    return Integer.parseInt(history, 0, TIMELINE_DIGITS, 16);
  }

  /** Returns why the slot cannot supply exactly the changes after an offset. */
  Optional<String> obstacle(Session session, WalOffset offset) throws SQLException {
    State state = state(session).orElse(null);
    String slot = "replication slot " + name;
    if (state == null) {
      return Optional.of(slot + " no longer exists; it was dropped, or the server was replaced");
    }
    if (state.lost) {
      return Optional.of(slot + " was invalidated; check max_slot_wal_keep_size");
    }
    if (!history(session).equals(offset.history())) {
      return Optional.of(
          "the server was replaced or restored, or publication %s was changed".formatted(name));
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

  /** Describes the transaction for which a process that creates a slot is waiting. */
  static Optional<String> awaitedTransaction(Session session, int process) throws SQLException {
    return Optional.ofNullable(session.text(AWAITED, process))
        .map(
            transaction ->
                "the snapshot of all tables cannot start until transaction %s ends; commit it or roll it back"
                    .formatted(transaction));
  }

  /** Ends the connection of an earlier task, which may not have noticed that it was replaced. */
  void release(Session session) throws SQLException {
    session.text(
        "SELECT pg_terminate_backend(active_pid, 10000) FROM pg_replication_slots"
            + " WHERE slot_name = ? AND database = current_database()",
        name);
  }

  /** Drops the slot and the publication, if they exist. */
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
    session.execute("DROP PUBLICATION IF EXISTS " + name);
  }
}
