package io.byssus.controlplane.state;

import static io.byssus.proto.admin.v1.MemberState.MEMBER_JOINING;
import static io.byssus.proto.admin.v1.MemberState.MEMBER_LEAVING;
import static io.byssus.proto.admin.v1.MemberState.MEMBER_VOTING;

import io.byssus.proto.internal.v1.GroupMember;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Chooses the leader's next step towards the recorded members. Pure. Each step follows from the
 * recorded members and the Raft configuration alone, so a new leader continues a change.
 *
 * @param members the recorded members
 * @param votes whether a member is in the leader's Raft configuration
 * @param up whether a member responds to the leader
 */
public record MemberPlanner(
    List<GroupMember> members, Predicate<GroupMember> votes, Predicate<GroupMember> up) {

  /** The kinds of steps. */
  public enum Action {
    /** Adds the member to the Raft configuration, after it has caught up. */
    ADD_VOTER,
    /** Removes the member from the Raft configuration. */
    REMOVE_VOTER,
    /** Transfers leadership to the member, because the leader is leaving. */
    TRANSFER,
    /** Records the member with the state that it has in this step. */
    RECORD
  }

  /** One step. */
  public record Step(Action action, GroupMember member) {}

  /** The next step; empty if there is nothing to do, or a change must wait for a member. */
  public Optional<Step> next(String leaderId) {
    for (GroupMember member : members) {
      if (member.getState() == MEMBER_JOINING && votes.test(member)) {
        return step(Action.RECORD, member.toBuilder().setState(MEMBER_VOTING).build());
      }
      if (member.getState() == MEMBER_LEAVING && !votes.test(member)) {
        return step(Action.RECORD, member.toBuilder().clearState().build());
      }
    }
    for (GroupMember member : members) {
      if (member.getState() == MEMBER_LEAVING && keepsMajorityWithout(member)) {
        if (!member.getId().equals(leaderId)) {
          return step(Action.REMOVE_VOTER, member);
        }
        // A leader that removes itself and crashes can hold the only copy of the new
        // configuration, in which it cannot be elected.
        return members.stream()
            .filter(other -> other.getState() == MEMBER_VOTING && up.test(other))
            .findFirst()
            .flatMap(successor -> step(Action.TRANSFER, successor));
      }
    }
    return members.stream()
        .filter(member -> member.getState() != MEMBER_LEAVING && !votes.test(member))
        .filter(member -> down().isEmpty())
        .findFirst()
        .flatMap(member -> step(Action.ADD_VOTER, member));
  }

  /** Whether a majority is up, both without a member and without all that are leaving. */
  public boolean keepsMajorityWithout(GroupMember removed) {
    List<GroupMember> rest =
        members.stream().filter(votes).filter(member -> !member.equals(removed)).toList();
    return hasMajority(rest)
        && hasMajority(rest.stream().filter(each -> each.getState() != MEMBER_LEAVING).toList());
  }

  private boolean hasMajority(List<GroupMember> voters) {
    return voters.stream().filter(up).count() > voters.size() / 2;
  }

  /**
   * The voters that are down. They block additions: a larger group needs more votes, and JRaft does
   * not let a voter that missed an addition vote for the new member.
   */
  public List<GroupMember> down() {
    return members.stream().filter(votes).filter(up.negate()).toList();
  }

  private static Optional<Step> step(Action action, GroupMember member) {
    return Optional.of(new Step(action, member));
  }
}
