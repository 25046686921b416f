package io.byssus.changes.database;

/**
 * The rows of a table at one position of a {@link ChangeStream}. A row may be emitted only after
 * all changes before that position, and only if it has not changed since the copy was opened. Used
 * by the thread that polls the stream.
 */
public interface TableCopy extends AutoCloseable {
  /**
   * The copy contains no change after this position. It contains every change that the stream had
   * returned when it was opened, and possibly some between the two.
   */
  LogPosition position();

  /** Whether the table has a key. Rows of a table without one are not read. */
  boolean hasKey();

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

  /** Whether a new copy is needed, because the table was altered or is about to be. */
  boolean isOutdated();

  /**
   * Whether {@link #next} can be called now. If not, the caller polls the stream and asks again.
   */
  default boolean isNextReady() {
    return true;
  }

  /** Returns the next row, or null after the last. */
  Row next() throws DatabaseException;

  @Override
  void close() throws DatabaseException;
}
