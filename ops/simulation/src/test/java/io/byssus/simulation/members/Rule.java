package io.byssus.simulation.members;

/** The rules of {@code ops/decisions/0050-control-plane-members.md}. */
enum Rule {
  NEW_INDEX(true, 2, "a committed entry was lost"),
  NEW_INDEX_AT_RECOVERY(true, 11, "a committed entry was lost"),
  MAJORITY_STAYS_UP(true, 11, "a change cost the group its majority"),
  TRANSFER_FIRST(true, 41, "the group did not converge"),
  ADOPT_BACKUPS(false, 0, "a backup was deleted"),
  SKIPPED_BACKUP_STOPS(false, 1, "a backup was deleted"),
  SKIP_SEQUENCES(false, 1, "a backup is incomplete"),
  NEW_SNAPSHOT_FIRST(false, 2132838197L, "the log was trimmed beyond every snapshot"),
  SAME_LOG_ONLY(false, 0, "a snapshot of another log is listed"),
  ADOPT_MAP(false, 1, "a namespace vanished"),
  COMMITTED_MAP_WINS(false, 29, "a namespace vanished"),
  SKIP_IDS(false, 0, "a namespace id was reused");

  final boolean ofGroup;

  /** A seed whose run needs the rule; the test searches from here. */
  final long seed;

  /** What happens without the rule. */
  final String violation;

  Rule(boolean ofGroup, long seed, String violation) {
    this.ofGroup = ofGroup;
    this.seed = seed;
    this.violation = violation;
  }
}
