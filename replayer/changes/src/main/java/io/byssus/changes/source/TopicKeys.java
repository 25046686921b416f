package io.byssus.changes.source;

import io.byssus.changes.database.Row;
import io.byssus.tables.TableName;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** Finds the rows that a table's topic contains. */
interface TopicKeys {
  /**
   * Returns the rows that have one of these partition keys, without their columns. Does a bounded
   * amount of work, and returns empty if the caller must call again.
   *
   * @param ends the result reflects at least the records before this offset of each partition
   * @return an iterator that is valid until the next call, and may throw {@link
   *     java.io.UncheckedIOException}
   */
  Optional<Iterator<Row>> rows(TableName table, List<String> partitionKeys, List<Long> ends)
      throws IOException;
}
