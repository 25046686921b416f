package io.byssus.simulation.graph;

/** Faults that the comparison must detect. */
enum Fault {
  NONE,
  /** Views read expiring results without an {@code ExpiringCopy}. */
  NO_EXPIRING_COPY,
  /** Topologies ignore the corrections and deletions of results. */
  NO_RETRACTION,
  /** Topologies miss truncations and the ends of snapshots. */
  LOST_SWEEP,
  /** A rebuilt definition reads the previous generations of its inputs. */
  OLD_INPUTS,
  /** Kept generations skip the records that arrive before a rollback. */
  KEPT_GENERATION_SKIPS
}
