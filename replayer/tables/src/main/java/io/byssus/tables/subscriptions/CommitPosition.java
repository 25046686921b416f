package io.byssus.tables.subscriptions;

import java.util.Comparator;

/**
 * Where a database committed a change. Positions of one database server are in the order of its
 * commits.
 *
 * @param file the number of the binlog's file, or PostgreSQL's timeline; 0: not known
 * @param position in the file, or PostgreSQL's LSN
 * @param row of the event there
 */
record CommitPosition(long file, long position, int row) implements Comparable<CommitPosition> {
  static final CommitPosition UNKNOWN = new CommitPosition(0, 0, 0);

  private static final Comparator<CommitPosition> ORDER =
      Comparator.comparingLong(CommitPosition::file)
          .thenComparingLong(CommitPosition::position)
          .thenComparingInt(CommitPosition::row);

  /** The number of a binlog file such as {@code mariadb-bin.000017}; 0 where it has none. */
  static long fileNumber(String name) {
    String digits = name.substring(name.lastIndexOf('.') + 1);
    return digits.matches("[0-9]{1,18}") ? Long.parseLong(digits) : 0;
  }

  @Override
  public int compareTo(CommitPosition other) {
    return ORDER.compare(this, other);
  }
}
