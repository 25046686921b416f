package io.byssus.engine.verify;

import io.byssus.keys.RowKey;
import io.byssus.tables.TableRecord;
import java.util.HashSet;
import java.util.Set;

/**
 * Which of some rows have not changed while they were looked at, by what their table's topic got
 * meanwhile. Of the others nothing can be said: the row and its mirrored state may be of different
 * moments.
 */
public final class UnchangedRows {
  private final Set<RowKey> rows;

  /** Nothing has happened yet. */
  public UnchangedRows(Set<RowKey> rows) {
    this.rows = new HashSet<>(rows);
  }

  /** Takes note of a record. */
  public void see(TableRecord record) {
    if (record instanceof TableRecord.Written written) {
      rows.remove(written.key());
    } else if (record instanceof TableRecord.TooLarge large) {
      rows.remove(large.key());
    } else if (record instanceof TableRecord.Deleted deleted) {
      rows.remove(deleted.key());
    } else if (record instanceof TableRecord.EndOfSnapshot end && !end.partitionKeys().isEmpty()) {
      rows.removeIf(row -> end.partitionKeys().contains(row.partitionKey()));
    } else if (!(record instanceof TableRecord.Watermark)) {
      // A snapshot of the table may stand for changes that are in no record.
      rows.clear();
    }
  }

  /** Says that something unknown has happened. */
  public void seeUnknown() {
    rows.clear();
  }

  /** Those that have not changed. */
  public Set<RowKey> left() {
    return Set.copyOf(rows);
  }
}
