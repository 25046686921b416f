package io.byssus.simulation.loads;

/**
 * The rules of {@code ops/decisions/0117-loads-from-files.md}. Where production code enforces a
 * rule, the model switches it off by bypassing that code or by undoing its effect.
 */
enum Rule {
  /** A part is named by its hash, so a late task cannot overwrite it. */
  NAME_BY_HASH,
  /** Only the parts that the commit lists are loaded. */
  LISTED_ONLY,
  /** The first commit wins. */
  ONE_MANIFEST,
  /** Only a shard's first LoadFiles record counts. */
  FIRST_RECORD,
  /** That record's position is the version under LOG_ORDER. */
  FROM_LOG,
  /** Among duplicates under LOG_ORDER, the later part of the list wins. */
  LIST_ORDER,
  /** The builder checks the hash of each part. */
  CHECKSUM,
  /** The builder checks the records of each part. */
  VALIDATE,
  /** The mark is issued once every serving replica has built its files. */
  BUILT_FIRST,
  /** Built files survive a crash. */
  SYNC_BUILD,
  /** Only a mark or a drop in the log deletes built files. */
  LOG_DISCARDS,
  /** The files and the shard's position are ingested together. */
  ATOMIC_INGEST,
  /** So is the version bound. */
  RAISE_BOUNDS,
  /** A replica without files waits at the mark. */
  WAIT_AT_MARK,
  /** If a part is lost, it installs a later snapshot. */
  SNAPSHOT_INSTEAD,
  /** Parts stay until every floor belongs to a backup that began after the load ended. */
  FLOOR_FIRST,
  /** A cancelled load ends when every shard has applied its drop. */
  DROP_FIRST,
  /** The folders of unknown loads stay. */
  SPARE_UNKNOWN,
  /** The tail of a restore ignores pending loads. */
  RESTORE_FORGETS
}
