package io.byssus.changes.source;

/** The rules of snapshots in chunks that {@link CopyModel} can leave out. */
enum CopyRule {
  /** A chunk's rows wait until the stream has passed a position taken after their read. */
  CHUNK_WAITS,
  /** A row whose key has changed since the copy was opened is left to the stream. */
  CHANGED_KEYS,
  /** The cursor is committed with the rows before it. */
  ONE_TRANSACTION,
  /** A cursor is used only in the order in which it was read. */
  ORDER_CHECKED,
  /** A redefinition discards the cursor. */
  REDEFINITION_RESTARTS,
  /** A table that becomes suspect after its copy has started is copied again. */
  LATER_REQUEST,
  /** The rows to delete come from an index that has reached the topic's end. */
  CURRENT_INDEX,
  /** A row that the copy has written is not deleted, although the index lacks that record. */
  REWRITTEN_ROWS,
  /** A resumed copy deletes no row that was written since its snapshot began. */
  BEFORE_BEGIN,
  /** A request for all tables waits for the end of the log, whose changes could hide newer rows. */
  ALL_AWAITS_END,
  /** A watermark follows the copies that the commits before its request need. */
  WATERMARK_WAITS,
  /** A probe waits for the end of the database's log, not for the stream's own position. */
  PROBE_QUERIES_DATABASE,
  /** A probe waits for the snapshots that were requested before its end, also unread ones. */
  PROBE_AWAITS_REQUESTS,
  /** Without stored causes, a new task treats the table of every unfinished request as stale. */
  UNSETTLED_AFTER_RESTART,
  /** A migration of some columns does not replace an earlier cause of the table's snapshot. */
  CAUSES_ADD_UP,
  /** A cut lies at a commit, not at the end of a poll. */
  CUT_AT_COMMIT,
  /** A new task, which may resume within a transaction, first reaches the end of the log. */
  CUT_AFTER_START,
  /** A cut omits a table that needs a snapshot. */
  CUT_OMITS_UNSETTLED,
  /** It also omits the table if the snapshot ends after the commit, in the same poll. */
  UNSETTLED_AT_COMMIT
}
