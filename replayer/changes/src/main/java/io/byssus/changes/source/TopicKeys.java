package io.byssus.changes.source;

import io.byssus.changes.database.Row;
import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;

/** Finds the rows that a table's topic contains. An empty list of partition keys selects all. */
interface TopicKeys {
  /**
   * Reads the topic's partitions that hold some partition keys. Does a bounded amount of work.
   *
   * @param ends the records before this offset of each partition must be read
   * @return false if the caller must call again
   */
  boolean read(TableName table, List<String> partitionKeys, List<Long> ends) throws IOException;

  /** Omits a row until {@link #read} finds the record that the caller is about to write. */
  void rewritten(TableName table, RowKey key) throws IOException;

  /**
   * Returns rows that {@link #read} has found, without their columns.
   *
   * @param before selects the rows whose last record precedes this offset of its partition
   * @return an iterator that is valid until the next {@link #read}, and may throw {@link
   *     java.io.UncheckedIOException}
   */
  Iterator<Row> rows(TableName table, List<String> partitionKeys, List<Long> before);
}
