package io.byssus.engine.verify;

import io.byssus.keys.RowKey;
import io.byssus.tables.origin.DatabaseException;
import java.util.Set;

/**
 * A time in which rows and their mirrored states are read. At its end it is known of which rows
 * both are the same moment's.
 */
public interface ChangeWindow {
  /** Begins: from now on changes of these rows are noted. Before any of them is read. */
  void begin(Set<RowKey> rows) throws InterruptedException;

  /**
   * Returns once the mirror has everything that the database had committed before this call. After
   * the rows were read from the table, and before they are from the mirror.
   *
   * @return false where there is no such table any more: nobody follows it then
   */
  boolean awaitMirror(TableCheck table) throws DatabaseException, InterruptedException;

  /** Looks whether the table is there. */
  interface TableCheck {
    boolean isThere() throws DatabaseException, InterruptedException;
  }

  /** Ends it; returns the rows that did not change in it. */
  Set<RowKey> end();
}
