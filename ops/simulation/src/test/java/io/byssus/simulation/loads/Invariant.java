package io.byssus.simulation.loads;

/** What must hold in every run. */
enum Invariant {
  /** A replica or a restored copy holds the oracle's records at its position. */
  RECORDS_ARE_CORRECT,
  /** All shards load the committed list. */
  ONE_LIST,
  /** A load with an invalid part is never switched. */
  INVALID_LOADS_FAIL,
  /** A load fails only if one of its parts is invalid or damaged. */
  VALID_LOADS_SUCCEED,
  /** A replica that was serving when the mark was issued does not wait for a build. */
  SERVING_REPLICAS_DO_NOT_WAIT,
  /** No replica and no restore needs a part that was collected. */
  NEEDED_PARTS_STAY,
  /** A restored cluster, which has no parts, does not wait for them. */
  BACKUPS_NEED_NO_PARTS,
  /** Once the faults end, all loads end, replicas catch up, and no part is left. */
  EVERYTHING_ENDS;

  /** Ends a run. */
  static final class Violation extends AssertionError {
    private static final long serialVersionUID = 1L;

    final Invariant invariant;

    private Violation(Invariant invariant, String details) {
      super(invariant + ": " + details);
      this.invariant = invariant;
    }
  }

  void require(boolean holds, String details) {
    if (!holds) {
      throw new Violation(this, details);
    }
  }
}
