package io.byssus.simulation.snapshots;

/**
 * The rules of the design. Each can be switched off; {@link SnapshotModelTest} lists a seed that
 * then violates an invariant.
 */
enum Rule {
  // Uploads

  /** Every upload attempt has its own folder. */
  UNIQUE_KEYS,
  /** An object is reused for a file with the same hash, not with the same name. */
  REUSE_BY_CONTENT,
  /** Only objects of the newest snapshot are reused. */
  REUSE_FROM_NEWEST,
  /** A snapshot is recorded only with the next sequence. */
  NEXT_SEQUENCE,
  /** The leader finds every object in its own store before it records a snapshot. */
  LEADER_VERIFIES,
  /** The leader requests a full snapshot if the newest one is incomplete. */
  AUDIT,
  /** Once per scrub period, a task reads the base's objects before it reuses any. */
  SCRUB,
  /** A snapshot that reuses objects without reading them keeps its base's scrub time. */
  INHERIT_SCRUB_TIME,
  /** A failed download reports the damaged object, not the snapshot. */
  NAME_THE_OBJECT,

  // Building a replica

  /** A download goes into a separate directory, which is renamed when it is complete. */
  STAGING,
  /** A download checks the hash of every file. */
  CHECKSUMS,
  /** A snapshot replaces only a replica that is behind the log. A diverged replica halts. */
  ONLY_BEHIND,
  /** An empty replica replays from offset 0 only in the first log; later ones need the origin. */
  ORIGIN_BEFORE_REPLAY,
  /** A replica flushes before it first reports that it is at the log's end. */
  FLUSH_BEFORE_READY,

  // Garbage collection and backups

  /** Objects with a sequence above the newest snapshot's are kept. */
  SPARE_OPEN_SEQUENCE,
  /** Nothing is deleted if the newest snapshot's manifest is missing. */
  NEWEST_MANIFEST,
  /** A backup expires only after the file of a later one is stored. */
  KEEP_STORED_BACKUP,

  // The floor

  /** The floor is a snapshot that is complete in the store. */
  FLOOR_COMPLETE,
  /** The floor is a snapshot whose last record is in the log, with the same leader epoch. */
  FLOOR_IN_LOG,
  /** The floor does not pass a listed replica. */
  REPLICAS_HOLD,
  /** The floor does not pass a build. */
  BUILDS_HOLD,
  /** A download holds the floor at its snapshot's sequence, not at its offset. */
  HOLD_BY_SEQUENCE,
  /** A dead server does not hold the floor. */
  DEAD_RELEASE,
  /** A new floor drops all earlier snapshots from the list, including those at the same offset. */
  DROP_BY_SEQUENCE,
  /** The log is trimmed only to a committed floor. */
  COMMIT_FIRST,
  /** The log keeps the record before the floor. */
  LAST_RECORD,

  // Log recovery

  /** The old log refuses writes before the origin is chosen. */
  SEAL,
  /** The choice waits for a report from every listed server that is not dead. */
  WAIT_FOR_LIVE_SERVERS,
  /** The choice does not wait for builds to finish. */
  SKIP_BUILDS,
  /** A build can become the origin. */
  BUILDS_ARE_CANDIDATES,
  /** The newest snapshot can become the origin. */
  SNAPSHOT_IS_CANDIDATE,
  /** If the newest snapshot is the current log's origin, it competes with offset 0. */
  ORIGIN_IS_OFFSET_ZERO,
  /** A candidate is also diverged if the log has another leader epoch at its last offset. */
  COMPARE_EPOCHS,
  /** A halted replica is diverged, even if its last offset has been trimmed since. */
  HALTED_IS_DIVERGED,
  /** A recovery without a preference fails if it would discard a history. */
  ASK_OPERATOR,
  /** Diverged candidates with different leader epochs count as different histories. */
  ONE_LOST_TAIL,
  /** If the log is preferred, halted replicas are set aside and built again. */
  SET_ASIDE,
  /** If the log is preferred, a build uses the newest snapshot that is not diverged, or none. */
  SKIP_DIVERGED_SNAPSHOTS,
  /** During a recovery, a snapshot is recorded only if it has the position that was chosen. */
  RECORD_ONLY_THE_CHOICE,
  /** The chosen server uploads the origin, and a change of the assignment cancels the switch. */
  SWITCH_PINS_SOURCE,
  /** The new log has a new topic name. */
  NEW_TOPIC,
  /** A replica continues in the new log only if it equals the origin. */
  ADOPT_EQUAL,

  // Restoring a namespace

  /** The floor does not pass the snapshot that a running restore has pinned. */
  RESTORES_HOLD,
  /** The hold of a restore is checked again when the entry that raises the floor applies. */
  HOLDS_AT_APPLY,
  /** A restore pins only a snapshot that was recorded before it started. */
  PIN_IS_FIXED,
  /** The timestamps of snapshots and restores rise in Raft order, whatever the leader's clock. */
  MONOTONIC_STAMPS,
  /** A restore starts from an empty shard only in the first log, even if no origin is listed. */
  ONLY_FIRST_LOG_STARTS_EMPTY,
  /** A restore fails if the log contradicts its snapshot, or a record that it has applied. */
  RESTORE_COMPARES_EPOCH,
  /** A backup does not expire while a restore reads it. */
  RESTORE_PINS_BACKUP,
  /** Replacing the log fails every running restore. */
  SWITCH_ENDS_RESTORES,

  // Initialising a cluster from a backup

  /** The objects are copied under a new cluster id. */
  NEW_CLUSTER_ID,
  /** The copy checks the hash of every object. */
  COPY_CHECKS_HASHES,
  /** An object is stored only after its hash is checked, because a repeated copy skips it. */
  CHECK_BEFORE_PUT,
  /** The incarnation exceeds those of all the source's backups, not only the restored one's. */
  ABOVE_ALL_BACKUPS,

  // Replaying the log after the backup

  /** A log that a recovery has replaced is not replayed. */
  NO_TAIL_OF_REPLACED_LOG,
  /** The log that the backup's file names does not continue a snapshot of an earlier log. */
  NO_TAIL_FOR_EARLIER_SNAPSHOT,
  /** The log must have the last record that was read, with the same leader epoch. */
  TAIL_COMPARES_EPOCH,
  /** A log that starts right after that record is not replayed, because it cannot be compared. */
  TAIL_NEEDS_LAST_RECORD,
  /** Each leader stores the tail in a folder of its own, because each reads to another end. */
  TAIL_HAS_OWN_FOLDER
}
