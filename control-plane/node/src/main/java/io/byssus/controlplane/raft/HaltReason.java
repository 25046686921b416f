package io.byssus.controlplane.raft;

/** Why a member has halted. Shown in health, logs and errors by its name. */
public enum HaltReason {
  /** Term or vote could not be stored: going on could give two votes in one term. */
  VOTE_NOT_STORED,
  /** The Raft log or a snapshot could not be written, or the disk is too full to start. */
  DISK_FAILED,
  /** A committed command could not be applied: going on would split this member's state off. */
  APPLY_FAILED,
  /** A snapshot could not be read. */
  SNAPSHOT_UNREADABLE,
  /** Nodes know later changes than the members: going on would give ids of namespaces twice. */
  CHANGES_LOST,
  /** The group no longer has this member, or has known it with another data directory. */
  NOT_A_MEMBER,
  /** Raft itself reported a fault, such as a log entry that cannot be read. */
  RAFT_FAILED,
  /** The leader's own work failed beyond what the next turn could mend. */
  LEADER_LOOP_FAILED;

  /** Whether the member resumes by itself when its disk accepts writes. */
  public boolean awaitsDisk() {
    return this == VOTE_NOT_STORED || this == DISK_FAILED;
  }

  /** Whether the process needs a restart, which is safe and may end the halt. */
  public boolean isCurableByRestart() {
    return this == RAFT_FAILED || this == LEADER_LOOP_FAILED;
  }
}
