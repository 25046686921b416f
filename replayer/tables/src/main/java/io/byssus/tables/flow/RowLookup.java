package io.byssus.tables.flow;

import com.google.protobuf.ByteString;
import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import java.io.IOException;
import java.util.function.BiConsumer;

/** Reads rows from a change source's system, as capture would publish them. Not thread-safe. */
public interface RowLookup extends AutoCloseable {
  /**
   * Reads the rows that a query selects.
   *
   * @return false, without reading, if the system cannot select by the query's columns
   */
  boolean read(TableName table, RowQuery query, BiConsumer<RowKey, ByteString> rows)
      throws IOException;

  @Override
  void close();
}
