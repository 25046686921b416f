package io.byssus.changes.postgres;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.postgresql.replication.LogSequenceNumber;

/**
 * Identifies the sequence of changes that LSNs refer to, as a text that is stored in offsets. The
 * text starts with the timeline, which differs after a failover or a point-in-time recovery. The
 * rest differs after a restore into another server, and if the publication was replaced or its
 * options were changed.
 */
final class WalHistory {
  private static final int TIMELINE_DIGITS = 8;

  private static final String CURRENT =
      """
      SELECT concat_ws('/', left(pg_walfile_name(pg_current_wal_lsn()), 8), system_identifier,
        (SELECT oid || '/' || xmin FROM pg_publication WHERE pubname = ?))
      FROM pg_control_system()
      """;

  private WalHistory() {}

  static String current(Session session, String publication) throws SQLException {
    return session.text(CURRENT, publication);
  }

  static int timeline(String history) {
    return Integer.parseInt(history, 0, TIMELINE_DIGITS, 16);
  }

  /**
   * Whether the server's history contains everything that was captured up to an offset. A promoted
   * standby does if its timeline branched off after that point.
   */
  static boolean contains(PostgresSettings settings, String history, WalOffset offset)
      throws SQLException {
    String stored = offset.history();
    if (history.equals(stored)) {
      return true;
    }
    if (timeline(history) <= timeline(stored)
        || !history.substring(TIMELINE_DIGITS).equals(stored.substring(TIMELINE_DIGITS))) {
      return false;
    }
    try (Connection connection = settings.connectForReplication();
        Statement statement = connection.createStatement();
        ResultSet file = statement.executeQuery("TIMELINE_HISTORY " + timeline(history))) {
      file.next();
      return end(file.getString("content"), timeline(stored)) >= offset.reach();
    }
  }

  /** Gives a history the options of a stored one, if both have the same server and publication. */
  static String withOptionsOf(String stored, String history) {
    String publication = stored.substring(TIMELINE_DIGITS, stored.lastIndexOf('/') + 1);
    return history.startsWith(publication, TIMELINE_DIGITS)
        ? history.substring(0, TIMELINE_DIGITS) + stored.substring(TIMELINE_DIGITS)
        : history;
  }

  /** Whether the publication's options have changed since an offset from which the slot resumes. */
  static boolean hasOtherOptions(PostgresSettings settings, String history, WalOffset offset)
      throws SQLException {
    String timeline = offset.history().substring(0, TIMELINE_DIGITS);
    return !contains(settings, timeline + history.substring(TIMELINE_DIGITS), offset);
  }

  /** Returns the LSN at which an ancestor in a timeline history file ends; -1 if it is absent. */
  private static long end(String file, int ancestor) {
    return file.lines()
        .map(line -> line.strip().split("\\s+", 3))
        .filter(fields -> fields.length > 1 && fields[0].equals(String.valueOf(ancestor)))
        .mapToLong(fields -> LogSequenceNumber.valueOf(fields[1]).asLong())
        .findFirst()
        .orElse(-1);
  }
}
