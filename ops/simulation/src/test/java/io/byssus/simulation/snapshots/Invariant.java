package io.byssus.simulation.snapshots;

/** The properties that every run must have. {@link Checks} tests most of them. */
enum Invariant {
  /** The old log accepts no write that the origin of the new log lacks. */
  ACKNOWLEDGED_WRITES_SURVIVE,
  /** A replica holds exactly the log's state at its position. */
  REPLICAS_ARE_CORRECT,
  /** A snapshot never replaces a diverged replica, which may hold the only copy of lost writes. */
  DIVERGED_REPLICAS_ARE_KEPT,
  /** If the store is not damaged, it holds all objects of every snapshot in the catalog. */
  SNAPSHOTS_ARE_COMPLETE,
  /** If the store is not damaged, it holds all objects of the newest stored backup. */
  A_BACKUP_IS_RESTORABLE,
  /** If the store is not damaged, a replica can be built from it and the log. */
  STORE_REACHES_LOG,
  /** If no disk is lost, the log continues from the disk of a listed replica. */
  DISKS_REACH_LOG,
  /** The log continues from the store or from some disk. */
  DATA_SURVIVES,
  /** A new floor has a snapshot whose objects exist. */
  FLOOR_HAS_SNAPSHOT,
  /** If reports arrive promptly, a snapshot stays in the list while a replica downloads it. */
  DOWNLOADS_ARE_NOT_OVERTAKEN,
  /** If the log is gone, the origin contains every live listed replica and every snapshot. */
  ORIGIN_IS_FURTHEST,
  /** A recovery discards a history only if the operator has preferred another one. */
  OPERATOR_CHOOSES_HISTORY,
  /** A restore to a time within the log's history is accepted. */
  HISTORY_IS_RESTORABLE,
  /** The snapshot and the log records that an accepted restore needs stay available. */
  RESTORES_ARE_NOT_OVERTAKEN,
  /** A restore yields the state at its time, or in its backup. */
  RESTORES_ARE_CORRECT,
  /** A cluster that was initialised from a backup deletes none of the source's objects. */
  SOURCE_IS_UNTOUCHED,
  /** Initialisation from a backup yields its state, or fails and names an unusable object. */
  DRILL_RESTORES_OR_FAILS,
  /** A replay yields the source's state at its start, with every write acknowledged until then. */
  REPLAY_YIELDS_THE_LOG,
  /** A log that is intact and not trimmed past the backup is replayed. */
  A_SURVIVING_LOG_IS_REPLAYED,
  /** A cluster that was initialised from a backup has an incarnation above those of all backups. */
  INCARNATIONS_RISE,
  /** After the faults, recoveries and restores end, and all running replicas become equal. */
  REPLICAS_CONVERGE,
  /** Soon after the faults, without waiting for a scrub, the newest snapshot is complete. */
  MISSING_OBJECTS_ARE_REPLACED,
  /** After the faults, the log is trimmed. */
  LOG_IS_BOUNDED,
  /** After the faults, the shard's list of snapshots is short, even if the shard is idle. */
  LIST_IS_BOUNDED,
  /** After the faults, garbage is deleted. */
  STORE_IS_BOUNDED;

  /** Ends a run in which an invariant does not hold. */
  static final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1L;

    final Invariant invariant;

    private Violation(Invariant invariant) {
      super(invariant + " is violated");
      this.invariant = invariant;
    }
  }

  void require(boolean condition) {
    if (!condition) {
      throw new Violation(this);
    }
  }
}
