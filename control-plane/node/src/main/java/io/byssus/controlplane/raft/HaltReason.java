package io.byssus.controlplane.raft;

/** Why a member has halted. Shown in health, logs and errors by its name. */
public enum HaltReason {
  /** Term or vote could not be stored: going on could give two votes in one term. */
  VOTE_NOT_STORED,
  /** A committed command could not be applied: going on would split this member's state off. */
  APPLY_FAILED,
  /** A snapshot could not be read. */
  SNAPSHOT_UNREADABLE,
  /** Nodes know later changes than the members: going on would give ids of namespaces twice. */
  CHANGES_LOST,
  /** The group no longer has this member, or has known it with another data directory. */
  NOT_A_MEMBER,
  /** Raft itself reported a fault, such as a log that cannot be written. */
  RAFT_FAILED,
  /** The leader's own work failed beyond what the next turn could mend. */
  LEADER_LOOP_FAILED;

  /** Whether a restart is safe and may end the halt. The other reasons need an operator. */
  public boolean isCurableByRestart() {
    return switch (this) {
      case VOTE_NOT_STORED, RAFT_FAILED, LEADER_LOOP_FAILED -> true;
      case APPLY_FAILED, SNAPSHOT_UNREADABLE, CHANGES_LOST, NOT_A_MEMBER -> false;
    };
  }
}
