package io.byssus.changes.binlog;

import io.debezium.config.Configuration;
import java.sql.SQLException;
import java.util.Map;

/** How a stored offset relates to the binlog of the server that now has the source's address. */
enum Resumption {
  /** The offset's file is unchanged. */
  BY_FILE(null),
  /** The server is the same, but only the offset's GTIDs are usable. */
  BY_GTID(null),
  /** Another server has all transactions of the offset. */
  FAIL_OVER(null),
  RESTORED(
      "its binlog no longer contains changes that were already captured, for example because it was"
          + " restored from a backup"),
  PURGED(
      "it has purged binlog files that were not captured yet; raise binlog_expire_logs_seconds to"
          + " keep them longer"),
  SEEDED(
      "its binlog starts after changes that were not captured yet, for example because it is a"
          + " replica that was created from a newer backup"),
  REPLACED(
      "a different server now responds at the database's address, and without GTIDs capture cannot"
          + " continue there (MySQL needs gtid_mode=ON and GTIDs without tags)");

  /**
   * Marks an offset whose file position may lie before its GTIDs: a server that is asked for GTIDs
   * starts at the beginning of a file and skips transactions.
   */
  static final String GTID_ONLY = "byssus_gtid_only";

  private final String obstacle;

  Resumption(String obstacle) {
    this.obstacle = obstacle;
  }

  /** Why capture cannot continue from the offset; null if it can. */
  String obstacle() {
    return obstacle;
  }

  /** Compares an offset, taken after the first snapshot, with the server. */
  static Resumption of(Map<String, ?> offset, ServerState server, Configuration config)
      throws SQLException {
    String file = (String) offset.get("file");
    String stamp = (String) offset.get(FileStamps.KEY);
    String gtids = (String) offset.get("gtids");
    Map<String, Long> sizes = server.binlogSizes();
    var readTo =
        (Number)
            offset.get(offset.containsKey(StreamOffset.READ_TO) ? StreamOffset.READ_TO : "pos");
    boolean reachesOffset = sizes.getOrDefault(file, -1L) >= readTo.longValue();
    if (stamp != null && sizes.containsKey(file) && stamp.equals(FileStamps.read(config, file))) {
      if (!reachesOffset) {
        return RESTORED;
      }
      return offset.containsKey(GTID_ONLY) ? BY_GTID : BY_FILE;
    }
    // Offsets of earlier releases have no stamp.
    boolean sameServer = stamp == null || FileStamps.serverId(stamp).equals(server.id());
    boolean purged =
        sizes.keySet().stream()
            .allMatch(f -> BinlogPosition.number(f) > BinlogPosition.number(file));
    if (stamp != null && sameServer && !purged) {
      return RESTORED;
    }
    if (gtids != null && server.supportsGtids()) {
      String captured = new Gtids(gtids).add((String) offset.get(StreamOffset.GTID));
      if (!Gtids.isExecuted(captured, server.gtidHistory())) {
        return RESTORED;
      }
      String gone = server.purgedGtids();
      if (!gone.isEmpty() && !Gtids.isAtOrBefore(gone, gtids)) {
        return PURGED;
      }
      if (!server.isMySql() && !new BinlogGtids(server.connection()).continues(gtids)) {
        return SEEDED;
      }
      return sameServer ? BY_GTID : FAIL_OVER;
    }
    if (!sameServer) {
      return REPLACED;
    }
    if (purged) {
      return PURGED;
    }
    return reachesOffset ? BY_FILE : RESTORED;
  }
}
