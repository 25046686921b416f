package io.byssus.changes.postgres;

import java.util.Map;
import java.util.Objects;

/**
 * Where a stream resumes. An LSN is a position in the WAL.
 *
 * @param history see {@link WalHistory}
 * @param lsn all transactions that committed before this LSN were captured
 * @param changes how many changes were captured of the transaction that committed at {@code lsn}
 * @param lastLsn where the latest transaction that was read committed; 0 if there was none
 * @param lastMicros when that transaction committed, which distinguishes it from one in another
 *     history
 * @param ahead see {@link RereadRows#state}
 */
record WalOffset(
    String history, long lsn, long changes, long lastLsn, long lastMicros, String ahead) {
  static final String LSN = "lsn";

  static WalOffset of(Map<String, ?> stored) {
    return new WalOffset(
        stored.get("history") + Objects.toString(stored.get("publication"), ""),
        (Long) stored.get(LSN),
        (Long) stored.get("changes"),
        (Long) stored.get("last_lsn"),
        (Long) stored.get("last_micros"),
        (String) stored.get("ahead"));
  }

  Map<String, ?> toMap() {
    return Map.of(
        "history",
        WalHistory.identity(history),
        "publication",
        WalHistory.details(history),
        LSN,
        lsn,
        "changes",
        changes,
        "last_lsn",
        lastLsn,
        "last_micros",
        lastMicros,
        "ahead",
        ahead);
  }

  /** The offset after a change of a transaction. */
  WalOffset after(Pgoutput.Transaction transaction, long index, String nowAhead) {
    long commit = transaction.lsn();
    return new WalOffset(history, commit, index + 1, commit, transaction.micros(), nowAhead);
  }

  /** The offset between two transactions. */
  WalOffset at(long next, String nowAhead) {
    return new WalOffset(history, next, 0, lastLsn, lastMicros, nowAhead);
  }

  /** The same offset in a history that contains it. */
  WalOffset in(String later) {
    return new WalOffset(later, lsn, changes, lastLsn, lastMicros, ahead);
  }

  /** The captured rows reflect no transaction that committed at or after this LSN. */
  long reach() {
    return RereadRows.parse(ahead).values().stream().reduce(changes > 0 ? lsn + 1 : lsn, Math::max);
  }

  /** The position of a change that committed at an LSN, or of a snapshot. */
  WalPosition position(long at, int row) {
    return new WalPosition(WalHistory.timeline(history), at, row);
  }
}
