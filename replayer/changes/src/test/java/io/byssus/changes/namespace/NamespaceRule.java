package io.byssus.changes.namespace;

/** The rules of {@link NamespaceStream}. The model fails if any one of them is switched off. */
enum NamespaceRule {
  /** A first snapshot starts at positions that were read linearizably. */
  LINEARIZABLE_START,
  /** A chunk is read at or after the position up to which its shard's changes were emitted. */
  CHUNK_NOT_BEHIND_CHANGES,
  /** A chunk is emitted after all changes up to its position. */
  CHANGES_BEFORE_CHUNK,
  /** An empty chunk waits too, because the end of the snapshot deletes the rows that it lacks. */
  EMPTY_CHUNK_WAITS,
  /** A chunk is emitted before all changes after its position. */
  CHUNK_BEFORE_LATER_CHANGES,
  /** A lagging replica does not move the position of a shard backwards. */
  POSITION_NEVER_DECREASES,
  /** Lost changes lead to a new snapshot. */
  SNAPSHOT_AFTER_GAP,
  /** A namespace with another id leads to a new snapshot. */
  SNAPSHOT_AFTER_NEW_ID,
  /** A task that starts during the first snapshot starts that snapshot again. */
  SNAPSHOT_AFTER_CRASH,
  /** A watermark follows the changes up to a linearizable position of every shard. */
  LINEARIZABLE_WATERMARK
}
