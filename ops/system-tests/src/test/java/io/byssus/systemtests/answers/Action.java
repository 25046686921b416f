package io.byssus.systemtests.answers;

/** What happens to a table until it is corrected. {@link Migrations} performs it. */
enum Action {
  ADD_COLUMN,
  RENAME_COLUMN,
  /** The correction fills a new column, and gives it the old name. */
  DROP_COLUMN,
  RETYPE_COLUMN,
  DROP_KEY,
  RENAME_KEY,
  /** Widens the key to {@code BIGINT}, which changes its captured form. */
  RETYPE_KEY,
  RENAME_TABLE,
  /** The correction creates the table with the rows that it would have by then. */
  DROP_TABLE,
  /** Really deletes rows, so results must not keep them. */
  TRUNCATE,
  REVOKE_SELECT,
  /** Renames a masked column. */
  WITHHOLD,
  OVERSIZED_VALUE,
  /** Writes a divisor of 0. */
  UNUSABLE_VALUE,
  UNPUBLISH_TABLE,
  UNPUBLISH_ROWS,
  UNPUBLISH_COLUMNS,
  UNPUBLISH_UPDATES;

  /** Whether the action exists only in PostgreSQL. */
  boolean editsPublication() {
    return name().startsWith("UNPUBLISH_");
  }

  /** Whether a table cannot have both faults at the same time. */
  boolean conflictsWith(Action other) {
    return isExclusive() || other.isExclusive() || (editsPublication() && other.editsPublication());
  }

  private boolean isExclusive() {
    return this == DROP_TABLE || this == UNPUBLISH_COLUMNS;
  }

  /** Whether the action may hold a reader although the reader's query works. */
  boolean mayHold(boolean usesTable) {
    return switch (this) {
      case UNPUBLISH_UPDATES -> true;
      case DROP_KEY, RENAME_KEY, REVOKE_SELECT, WITHHOLD -> usesTable;
      default -> editsPublication() && usesTable;
    };
  }
}
