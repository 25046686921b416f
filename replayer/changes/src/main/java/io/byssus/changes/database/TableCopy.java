package io.byssus.changes.database;

import io.byssus.keys.RowKey;
import io.byssus.tables.origin.DatabaseException;
import java.util.List;
import java.util.Optional;

/**
 * The rows of a table, read in chunks while its {@link ChangeStream} continues. Every chunk
 * contains all changes that the stream had returned when the copy was opened, and no change after
 * its own position. A row may be emitted only after all changes before that position, and only if
 * it has not changed since the copy was opened. Used by the thread that polls the stream.
 */
public interface TableCopy extends AutoCloseable {
  /** The position of the current chunk. Before the first chunk, the position of the opening. */
  LogPosition position();

  /** The position for a row that the complete copy lacks. */
  default LogPosition position(RowKey missing) {
    return position();
  }

  /** Whether the table has a key. Rows of a table without one are not read. */
  boolean hasKey();

  /** The fields of a row's key in JSON; empty if they are the same for all tables. */
  default Optional<List<String>> keyColumns() {
    return Optional.empty();
  }

  /**
   * Describes the key and the captured columns, as far as they determine the JSON of a row. DDL
   * that needs no snapshot should keep it, because the changes that a snapshot finds are reported
   * only if it equals that of the previous one.
   */
  String schema();

  /** Reads the next chunk, unless rows are waiting or the stream reads the chunks itself. */
  default void read() throws DatabaseException {}

  /**
   * Whether the stream has returned all changes before the position.
   *
   * @param taken the number of records that the stream has returned since the last call
   */
  boolean isReached(int taken);

  /**
   * Whether the stream itself returns the rows, in the right order with the changes. Such a copy is
   * reached after its last row, and {@link #next} returns none.
   */
  default boolean isStreamed() {
    return false;
  }

  /** Whether the copy must start again with the first row, because the table was altered. */
  boolean isOutdated();

  /**
   * Whether {@link #next} can be called now. If not, the caller polls the stream and asks again.
   */
  default boolean isNextReady() {
    return true;
  }

  /** Returns the next row, or null after the last. */
  Row next() throws DatabaseException;

  /** Where a later copy of the whole table continues after the rows returned so far; or empty. */
  String cursor();

  @Override
  void close() throws DatabaseException;
}
