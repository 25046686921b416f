package io.byssus.controlplane.state;

import static io.byssus.proto.admin.v1.MemberState.MEMBER_JOINING;
import static io.byssus.proto.admin.v1.MemberState.MEMBER_LEAVING;
import static io.byssus.proto.admin.v1.MemberState.MEMBER_VOTING;

import io.byssus.clustermap.ClusterImage;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.admin.v1.MemberState;
import io.byssus.proto.internal.v1.ChangeMemberCommand;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.GroupMember;
import io.byssus.proto.internal.v1.MapChange;
import io.byssus.proto.internal.v1.MemberGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The recorded states of a control-plane member: joining, voting, leaving and forgotten. Pure. The
 * Raft configuration follows them through {@link MemberPlanner}.
 */
public final class MemberRules {
  static final int MAX_MEMBERS = 7;
  private static final int MAX_REMOVED = 16;

  private MemberRules() {}

  /** Whether two entries describe the same data directory. */
  public static boolean isSame(GroupMember a, GroupMember b) {
    return a.getIndex() == b.getIndex() && a.getRaftAddress().equals(b.getRaftAddress());
  }

  static List<MapChange> change(ClusterImage image, ChangeMemberCommand command) {
    Cluster cluster = RequestChecks.initialised(image);
    MemberGroup group = cluster.getGroup();
    SortedMap<String, GroupMember> members = new TreeMap<>();
    (cluster.hasGroup() ? group.getMembersList() : command.getFoundersList())
        .forEach(member -> members.put(member.getId(), member));
    SortedMap<String, GroupMember> before = new TreeMap<>(members);
    List<String> removed = new ArrayList<>(group.getRemovedList());
    GroupMember wanted = command.getMember();
    String id = wanted.getId();
    Optional<MemberState> present =
        Optional.ofNullable(members.get(id))
            .filter(member -> isSame(member, wanted))
            .map(GroupMember::getState);
    switch (wanted.getState()) {
      case MEMBER_JOINING -> {
        requireRoom(members, wanted);
        // A repeat can correct the gRPC address, which is not part of the Raft identity.
        // It also cancels a removal, which otherwise waits forever if the other members are lost.
        MemberState state = present.filter(MEMBER_VOTING::equals).orElse(MEMBER_JOINING);
        members.put(id, wanted.toBuilder().setState(state).build());
        removed.remove(id);
      }
      case MEMBER_VOTING ->
          present.filter(MEMBER_JOINING::equals).ifPresent(any -> members.put(id, wanted));
      case MEMBER_LEAVING -> present.ifPresent(any -> members.put(id, wanted));
      case MEMBER_STATE_UNSPECIFIED, UNRECOGNIZED -> {
        if (present.equals(Optional.of(MEMBER_LEAVING))) {
          members.remove(id);
          removed.add(id);
        }
      }
    }
    if (members.values().stream().noneMatch(member -> member.getState() == MEMBER_VOTING)) {
      throw ByssusException.invalid(
          "id", "must not be the last voting member; add another member before you remove " + id);
    }
    if (members.equals(before)) {
      return List.of();
    }
    MemberGroup.Builder next =
        MemberGroup.newBuilder()
            .setVersion(group.getVersion() + 1)
            .addAllMembers(members.values())
            .addAllRemoved(
                removed.subList(Math.max(0, removed.size() - MAX_REMOVED), removed.size()));
    return List.of(MapChange.newBuilder().setCluster(cluster.toBuilder().setGroup(next)).build());
  }

  private static void requireRoom(SortedMap<String, GroupMember> members, GroupMember added) {
    for (GroupMember member : members.values()) {
      boolean sameId = member.getId().equals(added.getId());
      if (sameId && isSame(member, added)) {
        continue;
      }
      if (sameId
          || member.getAddress().equals(added.getAddress())
          || member.getRaftAddress().equals(added.getRaftAddress())) {
        throw new ByssusException(
            ErrorCode.NODE_ID_IN_USE,
            ("the new process has the %s of member %s; to replace that member, first run 'byssus"
                    + " admin members remove %2$s'")
                .formatted(sameId ? "node id" : "address", member.getId()));
      }
    }
    if (members.size() >= MAX_MEMBERS && !members.containsKey(added.getId())) {
      throw ByssusException.invalid(
          "address", "would exceed the limit of " + MAX_MEMBERS + " members; remove one first");
    }
  }
}
