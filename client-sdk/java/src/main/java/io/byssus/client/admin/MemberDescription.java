package io.byssus.client.admin;

/**
 * A member of the control plane.
 *
 * @param id its node id
 * @param address its gRPC address, host:port
 * @param raftAddress its address for Raft traffic, host:port
 * @param state its state in the group
 * @param up whether it responds to the leader as a voter
 * @param leader whether it is the leader
 */
public record MemberDescription(
    String id, String address, String raftAddress, State state, boolean up, boolean leader) {

  /** A member's state in the group. */
  public enum State {
    /** It was added, and is copying the state. */
    JOINING,
    /** It votes. */
    VOTING,
    /** It is being removed. */
    LEAVING,
    /** A state that this release of the SDK does not support. */
    UNKNOWN
  }
}
