package io.byssus.tables.subscriptions;

import io.byssus.proto.internal.v1.PartitionPosition;
import java.util.Comparator;

/**
 * Where a database committed a change. Positions of one database server are in the order of its
 * commits.
 *
 * @param file the number of the binlog's file, or PostgreSQL's timeline; 0: not known
 * @param position in the file, or PostgreSQL's LSN
 * @param row of the event there
 * @param server the {@code server_id} of the server that has the binlog; 0: not known
 */
record CommitPosition(long file, long position, int row, long server) {
  static final CommitPosition UNKNOWN = new CommitPosition(0, 0, 0, 0);

  private static final Comparator<CommitPosition> ORDER =
      Comparator.comparingLong(CommitPosition::file)
          .thenComparingLong(CommitPosition::position)
          .thenComparingInt(CommitPosition::row);

  /** The number of a binlog file such as {@code mariadb-bin.000017}; 0 where it has none. */
  static long fileNumber(String name) {
    String digits = name.substring(name.lastIndexOf('.') + 1);
    return digits.matches("[0-9]{1,18}") ? Long.parseLong(digits) : 0;
  }

  /** Records that a subscriber has read the change at this position. */
  void addTo(PartitionPosition.Builder seen, long commitMs) {
    if (!equals(UNKNOWN)) {
      seen.setCommitFile(file)
          .setCommitPosition(position)
          .setCommitRow(row)
          .setCommitServer(server)
          .setLatestCommitMs(Math.max(seen.getLatestCommitMs(), commitMs));
    }
  }

  /**
   * Whether the change at this position is among those that a subscriber has read. A failover or a
   * restore can make the positions of later changes lower, so the times are compared too.
   */
  boolean isIn(PartitionPosition seen, long commitMs) {
    if (equals(UNKNOWN)) {
      return false;
    }
    var last =
        new CommitPosition(
            seen.getCommitFile(),
            seen.getCommitPosition(),
            seen.getCommitRow(),
            seen.getCommitServer());
    long latestMs = seen.getLatestCommitMs();
    if (server != last.server && server != 0 && last.server != 0) {
      return commitMs < latestMs;
    }
    // The cursors of release 4 and earlier have no time.
    return ORDER.compare(this, last) <= 0 && (latestMs == 0 || commitMs <= latestMs);
  }
}
