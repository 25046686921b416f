package io.byssus.changes.binlog;

import com.github.shyiko.mysql.binlog.MariadbGtidSet.MariaGtid;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds where a MariaDB binlog starts. A replica that was loaded from a dump lists no earlier
 * transactions, and sends a client that asks for an older GTID whatever it has.
 */
record BinlogGtids(Connection connection) {
  private static final int PAGE = 1_000;

  /** The list of earlier transactions is among a file's first events. */
  private static final int HEADER_EVENTS = 4;

  /** Whether the binlog has, or had, the transactions that directly follow a GTID position. */
  boolean continues(String position) throws SQLException {
    List<String> files =
        new ServerState(connection)
            .binlogSizes().keySet().stream()
                .sorted(Comparator.comparingLong(BinlogPosition::number))
                .toList();
    for (String text : position.split(",", -1)) {
      if (!text.isBlank() && !continues(MariaGtid.parse(text.strip()), files)) {
        return false;
      }
    }
    return true;
  }

  private boolean continues(MariaGtid last, List<String> files) throws SQLException {
    var origin =
        Pattern.compile("[ ,\\[]%d-%d-(\\d+)".formatted(last.getDomainId(), last.getServerId()));
    int listing = 0;
    while (listing < files.size() && find(files.get(listing), "Gtid_list", origin).isEmpty()) {
      listing++;
    }
    // The oldest file's list names purged transactions, which the caller compares.
    return listing == 0
        || find(files.get(listing - 1), "Gtid", origin).stream()
            .anyMatch(first -> first <= last.getSequence() + 1);
  }

  /** The sequence number in a file's first event of a type that names a domain and server. */
  private OptionalLong find(String file, String type, Pattern origin) throws SQLException {
    boolean header = type.equals("Gtid_list");
    try (PreparedStatement query =
        connection.prepareStatement("SHOW BINLOG EVENTS IN ? FROM ? LIMIT ?")) {
      long from = 4;
      int read;
      do {
        query.setString(1, file);
        query.setLong(2, from);
        query.setInt(3, header ? HEADER_EVENTS : PAGE);
        read = 0;
        try (ResultSet events = query.executeQuery()) {
          for (; events.next(); read++) {
            // The next page repeats this event, because not every event has an end position.
            from = events.getLong("Pos");
            if (events.getString("Event_type").equals(type)) {
              Matcher gtid = origin.matcher(events.getString("Info"));
              if (gtid.find()) {
                return OptionalLong.of(Long.parseLong(gtid.group(1)));
              }
            }
          }
        }
      } while (read == PAGE);
    }
    return OptionalLong.empty();
  }
}
