package io.byssus.wal;

/** Why a replica stopped and waits for an operator. It keeps its data, whatever the reason. */
public enum HaltReason {
  /** The log does not hold the record that must come next: it was cut or emptied. */
  NEXT_OFFSET_GONE,
  /** The log holds another history than the one that was applied. */
  EPOCH_CONTRADICTED,
  /** The log skipped an offset, which this log never does. */
  LOG_GAP,
  /** A record's checksum is wrong, again and again. */
  LOG_CORRUPT,
  /** The log belongs to another cluster, topic or incarnation than the data. */
  LOG_NOT_OURS,
  /** A record was written by a newer release. */
  NEWER_FORMAT,
  /** A record refers to namespace rules that the log never brought. */
  RULES_MISSING,
  /** The log begins after the replica's position, so the replica must install a snapshot. */
  NEEDS_SNAPSHOT,
  /** The next record is the mark of a load from files. The replica continues once it has them. */
  LOAD_NOT_BUILT,
  /** The disk or the database failed. */
  STORAGE_FAILED,
  /** A file of the replica is corrupt, truncated or missing, so the replica must be rebuilt. */
  FILE_DAMAGED,
  /** A fault of Byssus itself. */
  APPLY_FAILED
}
