package io.byssus.changes.binlog;

import com.github.shyiko.mysql.binlog.GtidSet;
import com.github.shyiko.mysql.binlog.MariadbGtidSet;
import com.github.shyiko.mysql.binlog.event.Event;
import com.github.shyiko.mysql.binlog.event.MariadbGtidEventData;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A set of transactions, in MariaDB's notation ({@code 0-1-17}, the last one of each domain) or in
 * MySQL's ({@code UUID:1-17}). Not thread-safe.
 */
public final class Gtids {
  private static final Pattern TAG = Pattern.compile(":[A-Za-z_]");

  private GtidSet set;

  /** Parses a set; null is the empty set. */
  Gtids(String text) {
    set = text == null || text.isEmpty() ? null : GtidSet.parse(text);
  }

  /** The GTID of the transaction that a {@code MARIADB_GTID} event starts, or null. */
  static String of(Event event) {
    MariadbGtidEventData data = event.getData();
    return data instanceof MySqlEvents.Begin mysql
        ? mysql.gtid()
        : Integer.toUnsignedString((int) data.getDomainId())
            + "-"
            + event.getHeader().getServerId()
            + "-"
            + data.getSequence();
  }

  /** Adds a transaction, unless it is null, and returns the set's text, or null if it is empty. */
  String add(String gtid) {
    if (gtid != null && set == null) {
      set = GtidSet.parse(gtid);
    } else if (gtid != null) {
      set.add(gtid);
    }
    return set == null ? null : set.toString();
  }

  /** Whether a set of MySQL 8.3 or later has tags, which the binlog library cannot handle. */
  static boolean hasTags(String text) {
    return TAG.matcher(text).find();
  }

  /**
   * Whether a server has executed all transactions of a set.
   *
   * @param executed MySQL's {@code gtid_executed} or MariaDB's {@code gtid_binlog_state}
   */
  static boolean isExecuted(String gtids, String executed) {
    return MariadbGtidSet.isMariaGtidSet(gtids) == MariadbGtidSet.isMariaGtidSet(executed)
        && GtidSet.parse(gtids).isContainedWithin(GtidSet.parse(executed));
  }

  /** Whether one position is at or before another, even if the primary changed between them. */
  public static boolean isAtOrBefore(String first, String second) {
    if (!MariadbGtidSet.isMariaGtidSet(first) || !MariadbGtidSet.isMariaGtidSet(second)) {
      return isExecuted(first, second);
    }
    Map<Long, Long> limits = sequences(second);
    return sequences(first).entrySet().stream()
        .allMatch(domain -> domain.getValue() <= limits.getOrDefault(domain.getKey(), -1L));
  }

  private static Map<Long, Long> sequences(String position) {
    Map<Long, Long> sequences = new HashMap<>();
    for (String text : position.split(",", -1)) {
      var gtid = MariadbGtidSet.MariaGtid.parse(text.strip());
      sequences.put(gtid.getDomainId(), gtid.getSequence());
    }
    return sequences;
  }
}
