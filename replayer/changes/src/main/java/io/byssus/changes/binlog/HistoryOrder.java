package io.byssus.changes.binlog;

import io.debezium.document.Document;
import io.debezium.relational.history.HistoryRecordComparator;
import java.util.Comparator;

/**
 * Decides which records of the schema history precede a stored offset. Debezium's comparator treats
 * the GTIDs of two MariaDB primaries as unrelated, cannot parse MySQL's, and without GTIDs falls
 * back to timestamps in seconds.
 */
final class HistoryOrder extends HistoryRecordComparator {
  private static final Comparator<Document> BY_EVENT =
      Comparator.comparingLong(position -> number(position, "event"));

  private static final Comparator<Document> BY_FILE =
      Comparator.<Document, BinlogPosition>comparing(
              position -> new BinlogPosition(position.getString("file"), number(position, "pos")))
          .thenComparing(BY_EVENT);

  private final boolean everyTransactionHasGtid;

  HistoryOrder(boolean everyTransactionHasGtid) {
    this.everyTransactionHasGtid = everyTransactionHasGtid;
  }

  @Override
  protected boolean isPositionAtOrBefore(Document recorded, Document desired) {
    String before = recorded.getString("gtids");
    String after = desired.getString("gtids");
    if ((before == null) != (after == null)) {
      return before == null;
    }
    if (before != null
        && !(Gtids.isAtOrBefore(before, after) && Gtids.isAtOrBefore(after, before))) {
      return Gtids.isAtOrBefore(before, after);
    }
    if (recorded.has("snapshot") && before != null) {
      return true;
    }
    return (before != null && everyTransactionHasGtid ? BY_EVENT : BY_FILE)
            .compare(recorded, desired)
        <= 0;
  }

  private static long number(Document position, String key) {
    return position.has(key) ? position.getNumber(key).longValue() : 0;
  }
}
