package io.byssus.client;

import io.byssus.client.admin.MemberDescription;
import io.byssus.client.calls.Durations;
import io.byssus.proto.admin.v1.AddMemberRequest;
import io.byssus.proto.admin.v1.ListMembersRequest;
import io.byssus.proto.admin.v1.MemberServiceGrpc;
import io.byssus.proto.admin.v1.RemoveMemberRequest;
import java.time.Duration;
import java.util.List;

/**
 * Lists and changes the members of the control plane. A change returns when it is recorded, and
 * {@link #list} shows when it is complete. Repeating a change has no further effect.
 *
 * <p>Every method throws as those of {@link AdminClient} do. A change throws {@link
 * RefusedException} with code {@code FORMAT_NOT_RAISED} if the cluster's upgrade is not finished.
 */
public final class MembersClient {
  private final ByssusClient client;
  private final Duration deadline;

  MembersClient(ByssusClient client, Duration deadline) {
    this.client = client;
    this.deadline = deadline;
  }

  /** Returns a copy with another deadline for each call, which must be positive. */
  public MembersClient withDeadline(Duration newDeadline) {
    return new MembersClient(client, Durations.requirePositive(newDeadline));
  }

  /** Returns the members, by id. */
  public List<MemberDescription> list() {
    var request = ListMembersRequest.getDefaultInstance();
    var response = client.call(deadline, MemberServiceGrpc.getListMembersMethod(), request);
    return response.getMembersList().stream().map(MembersClient::member).toList();
  }

  /**
   * Adds a running process that was started with {@code join: true} and an empty data directory.
   *
   * @param address its gRPC address, host:port
   * @throws InvalidRequestException if the process cannot be reached or cannot join, a member is
   *     down, or the group has 7 members
   * @throws ByssusClientException with code {@code NODE_ID_IN_USE} if a member has its id or
   *     address
   */
  public MemberDescription add(String address) {
    var request = AddMemberRequest.newBuilder().setAddress(address).build();
    return member(
        client.call(deadline, MemberServiceGrpc.getAddMemberMethod(), request).getMember());
  }

  /**
   * Removes a member, which may be the leader, be down, or still be joining.
   *
   * @return false if an earlier call has already removed it
   * @throws InvalidRequestException unless a majority of the remaining members is up
   * @throws RefusedException with code {@code NOT_FOUND_IN_CLUSTER} if there is no such member
   */
  public boolean remove(String id) {
    var request = RemoveMemberRequest.newBuilder().setId(id).build();
    return !client
        .call(deadline, MemberServiceGrpc.getRemoveMemberMethod(), request)
        .getAlreadyRemoved();
  }

  private static MemberDescription member(io.byssus.proto.admin.v1.MemberDescription member) {
    MemberDescription.State state =
        switch (member.getState()) {
          case MEMBER_JOINING -> MemberDescription.State.JOINING;
          case MEMBER_VOTING -> MemberDescription.State.VOTING;
          case MEMBER_LEAVING -> MemberDescription.State.LEAVING;
          case MEMBER_STATE_UNSPECIFIED, UNRECOGNIZED -> MemberDescription.State.UNKNOWN;
        };
    return new MemberDescription(
        member.getId(),
        member.getAddress(),
        member.getRaftAddress(),
        state,
        member.getUp(),
        member.getLeader());
  }
}
