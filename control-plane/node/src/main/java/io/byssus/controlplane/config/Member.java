package io.byssus.controlplane.config;

import io.byssus.proto.admin.v1.MemberState;
import io.byssus.proto.internal.v1.GroupMember;
import io.byssus.runtime.config.HostPort;

/**
 * A member of the control plane, as the configuration file lists it.
 *
 * @param id its node id
 * @param address where others reach its gRPC services
 * @param raft where the other members reach it
 */
public record Member(String id, HostPort address, HostPort raft) {
  /** This member as a founder of the group. */
  public GroupMember founder() {
    return GroupMember.newBuilder()
        .setId(id)
        .setAddress(address.toString())
        .setRaftAddress(raft.toString())
        .setState(MemberState.MEMBER_VOTING)
        .build();
  }
}
