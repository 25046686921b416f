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
 *
 * <p>A new login needs a new owner of the publication, which changes the {@code xmin} of its row as
 * a new option does. The text therefore ends with the {@link #details} that distinguish them.
 */
final class WalHistory {
  private static final int TIMELINE_DIGITS = 8;

  private static final String CURRENT =
      """
      SELECT concat_ws('/', left(pg_walfile_name(pg_current_wal_lsn()), 8), system_identifier,
        (SELECT concat(oid, '/', xmin, ' ', pubowner, ' ',
            md5((to_jsonb(p) - 'pubowner' - 'pubname')::text))
          FROM pg_publication p WHERE pubname = ?))
      FROM pg_control_system()
      """;

  private WalHistory() {}

  static String current(Session session, String publication) throws SQLException {
    return session.text(CURRENT, publication);
  }

  /** The text without its details, as earlier releases store and compare it. */
  static String identity(String history) {
    return history.split(" ", 2)[0];
  }

  /** A space and the publication's owner, then a space and a digest of its options; or empty. */
  static String details(String history) {
    return history.substring(identity(history).length());
  }

  /** Whether two texts have the same server and publication, apart from the latter's owner. */
  private static boolean isSameOrigin(String first, String second) {
    String[] one = first.substring(TIMELINE_DIGITS).split(" ", -1);
    String[] other = second.substring(TIMELINE_DIGITS).split(" ", -1);
    return one[0].equals(other[0])
        || (one.length > 1
            && other.length > 1
            && withoutXmin(one[0]).equals(withoutXmin(other[0]))
            && !one[1].equals(other[1])
            && one[2].equals(other[2]));
  }

  private static String withoutXmin(String origin) {
    return origin.substring(0, origin.lastIndexOf('/'));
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
    if (timeline(history) < timeline(stored) || !isSameOrigin(history, stored)) {
      return false;
    }
    if (timeline(history) == timeline(stored)) {
      return true;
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
