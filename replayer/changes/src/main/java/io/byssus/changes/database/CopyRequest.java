package io.byssus.changes.database;

import io.byssus.keys.TableName;
import java.util.List;

/**
 * The rows that a {@link TableCopy} reads.
 *
 * @param firstKeys selects rows by the text of their first key column; null selects all rows, and
 *     an empty list none
 * @param cursor the {@link TableCopy#cursor} of an earlier copy; empty to start with the first row
 */
public record CopyRequest(
    TableName table, List<String> firstKeys, String cursor, SnapshotRate rate) {
  /** Whether the copy has no rows, and is opened only for its position. */
  public boolean isEmpty() {
    return firstKeys != null && firstKeys.isEmpty();
  }
}
