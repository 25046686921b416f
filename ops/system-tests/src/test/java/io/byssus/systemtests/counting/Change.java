package io.byssus.systemtests.counting;

import java.time.Instant;

/**
 * An entry of the application's journal. Keys are not used again, so a key has one deletion.
 *
 * @param number increases in commit order; an insert or update stores it in the row
 * @param action the action during which it was committed
 * @param began a time before its transaction
 * @param ended a time after its commit
 */
record Change(int number, int key, Kind kind, Action action, Instant began, Instant ended) {
  enum Kind {
    INSERT,
    UPDATE,
    DELETE
  }

  /** The state in which it leaves its row. */
  RowState state() {
    return new RowState(key, kind == Kind.DELETE ? RowState.DELETED : number);
  }
}
