package io.byssus.changes.database;

import io.byssus.keys.TableName;
import io.byssus.tables.flow.RowQuery;
import io.byssus.tables.origin.DatabaseException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Reads the current rows of one table at a time, for verification. A key is the texts of its
 * columns, and a row is the JSON that its mirror must have. The readers of SQL databases use the
 * server's own text, and so also detect errors in the decoding of changes.
 */
public interface TableReader extends AutoCloseable {
  /**
   * Selects a table and reads its current definition.
   *
   * @return false if the table does not exist or has no key
   */
  boolean open(TableName table) throws DatabaseException;

  /** The names of the key columns. */
  List<String> keyNames();

  /** All columns, as {@link #open} has found them; empty unless they are declared. */
  default Optional<ColumnNotice.Columns> declaredColumns() {
    return Optional.empty();
  }

  /**
   * Reads up to {@code limit} rows in key order, after {@code last} or, if empty, from the start.
   */
  void after(List<String> last, int limit, BiConsumer<List<String>, byte[]> rows)
      throws DatabaseException;

  /** Reads the rows that have these keys. */
  void withKeys(Collection<List<String>> keys, BiConsumer<List<String>, byte[]> rows)
      throws DatabaseException;

  /**
   * Reads the rows whose captured, unmasked columns have given values.
   *
   * @return false, without reading, if the system cannot select by these columns
   */
  default boolean matching(RowQuery query, BiConsumer<List<String>, byte[]> rows)
      throws DatabaseException {
    return false;
  }

  /** Limits the time of each later query, if a locked table could otherwise block it. */
  default void setTimeout(int seconds) {}

  /** Reports which of these keys have a row. */
  void keys(Collection<List<String>> keys, Consumer<List<String>> present) throws DatabaseException;

  @Override
  void close();
}
