package io.byssus.tables.flow;

import com.google.protobuf.ByteString;
import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.tables.origin.DatabaseException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** The rows with which a copy is compared. Not thread-safe. */
public interface SourceRows extends AutoCloseable {
  /**
   * A row.
   *
   * @param key its key in the store
   * @param json its columns, whatever their size is
   */
  record Row(RowKey key, ByteString json) {}

  /** Selects a table, and returns whether it exists and has a key. */
  boolean open(TableName table) throws DatabaseException;

  /**
   * Reads the rows that follow the last row of the previous call; fewer than {@code max} only at
   * the end.
   */
  void after(Optional<RowKey> last, int max, Consumer<Row> rows) throws DatabaseException;

  /** Reads the existing rows among some keys. */
  void withKeys(Collection<RowKey> keys, Consumer<Row> rows) throws DatabaseException;

  /** Returns the keys that have a row. */
  Set<RowKey> present(Collection<RowKey> keys) throws DatabaseException;

  /** The names of the selected table's primary key columns. */
  List<String> keyNames();

  @Override
  void close();
}
