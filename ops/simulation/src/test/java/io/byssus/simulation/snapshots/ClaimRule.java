package io.byssus.simulation.snapshots;

/** The rules that fence a clone. {@link ClaimModelTest} switches each of them off. */
enum ClaimRule {
  /** A claim is committed in Raft before it is written to the store. */
  COMMIT_BEFORE_PUT,
  /** Each claim is an object of its own, so a late write replaces no later claim. */
  ONE_OBJECT_PER_CLAIM,
  /** The next claim is committed only after the current one is in the store. */
  NO_GAPS,
  /** A leader holds the store only after a listing that follows its write shows no rival. */
  LIST_AFTER_PUT,
  /** A new leader waits until the holder, if it is another cluster, has had time to renew. */
  WAIT_FOR_RENEWAL,
  /** Garbage collection looks for a rival after it has listed the objects. */
  CHECK_AFTER_LISTING,
  /** After a lost majority, a claim that the survivor lacks does not fence it at once. */
  RECOVERY_TOLERATES_CLAIMS,
  /** After a lost majority, the survivor claims the store only if no claim is renewed. */
  RECOVERY_WATCHES,
  /** One new claim during that watch may be a lost leader's last write. */
  ONE_LATE_WRITE,
  /** A recovery or take-over skips sequences, so that its claim exceeds every late write. */
  SKIP_SEQUENCES,
  /** A take-over fails if a claim is renewed while it watches. */
  TAKE_OVER_WATCHES
}
