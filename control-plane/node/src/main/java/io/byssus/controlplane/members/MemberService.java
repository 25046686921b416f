package io.byssus.controlplane.members;

import static io.byssus.proto.admin.v1.MemberState.MEMBER_JOINING;
import static io.byssus.proto.admin.v1.MemberState.MEMBER_LEAVING;

import io.byssus.controlplane.leader.Leadership;
import io.byssus.controlplane.state.MemberPlanner;
import io.byssus.controlplane.state.MemberRules;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.admin.v1.AddMemberRequest;
import io.byssus.proto.admin.v1.AddMemberResponse;
import io.byssus.proto.admin.v1.ListMembersResponse;
import io.byssus.proto.admin.v1.MemberDescription;
import io.byssus.proto.admin.v1.MemberServiceGrpc;
import io.byssus.proto.admin.v1.RemoveMemberRequest;
import io.byssus.proto.admin.v1.RemoveMemberResponse;
import io.byssus.proto.internal.v1.DescribeMemberResponse;
import io.byssus.proto.internal.v1.GroupMember;
import io.byssus.runtime.Await;
import io.byssus.runtime.Rpcs;
import io.byssus.runtime.config.HostPort;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Checks and records the operator's changes of the group; {@link MemberTask} carries them out. */
final class MemberService implements BindableService {
  // A member that has missed one heartbeat does not cause a refusal.
  private static final Duration DOWN_AFTER = Duration.ofSeconds(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final GroupView view;
  private final Leadership leadership;
  private final MemberProbe probe;

  MemberService(GroupView view, Leadership leadership, MemberProbe probe) {
    this.view = view;
    this.leadership = leadership;
    this.probe = probe;
  }

  @Override
  public ServerServiceDefinition bindService() {
    return Rpcs.of(MemberServiceGrpc.getServiceDescriptor())
        .unary(MemberServiceGrpc.getListMembersMethod(), request -> listMembers())
        .unary(MemberServiceGrpc.getAddMemberMethod(), this::addMember)
        .unary(MemberServiceGrpc.getRemoveMemberMethod(), this::removeMember)
        .build();
  }

  private ListMembersResponse listMembers() {
    MemberPlanner planner = task().planner();
    ListMembersResponse.Builder response = ListMembersResponse.newBuilder();
    planner.members().stream()
        .sorted(Comparator.comparing(GroupMember::getId))
        .forEach(member -> response.addMembers(describe(member, planner)));
    return response.build();
  }

  private AddMemberResponse addMember(AddMemberRequest request) {
    MemberTask task = task();
    int format = leadership.require().format();
    DescribeMemberResponse process = describeProcess(request.getAddress());
    GroupMember member = process.getFile().getSelf().toBuilder().setState(MEMBER_JOINING).build();
    if (!member.getAddress().equals(request.getAddress())
        && !describeProcess(member.getAddress()).getInstanceId().equals(process.getInstanceId())) {
      throw cannotJoin(member, "its members setting has the address of another process");
    }
    task.requireAccepted(member);
    if (task.planner().members().stream().noneMatch(each -> MemberRules.isSame(each, member))) {
      if (member.getIndex() == 0 || process.getLastLogIndex() != 0) {
        throw cannotJoin(
            member,
            "it has belonged to a group, or was started to found one. Stop it, delete its data"
                + " directory, and start it with 'join: true'");
      }
      if (process.getHighestFormat() < format) {
        throw cannotJoin(member, "its release does not support cluster format " + format);
      }
      MemberPlanner planner = await(task, each -> each.down().isEmpty() && joining(each).isEmpty());
      if (!joining(planner).isEmpty()) {
        throw cannotJoin(member, ids(joining(planner)) + " is still joining; wait, or remove it");
      }
      if (!planner.down().isEmpty()) {
        throw cannotJoin(member, down(planner) + "; start or remove those members first");
      }
    }
    task.record(member);
    GroupMember recorded = find(member.getId()).orElse(member);
    return AddMemberResponse.newBuilder().setMember(describe(recorded, task.planner())).build();
  }

  private DescribeMemberResponse describeProcess(String address) {
    if (HostPort.parse(address).filter(parsed -> parsed.port() != 0).isEmpty()) {
      throw ByssusException.invalid("address", "must be host:port, such as cp-4.example.com:7402");
    }
    try {
      return probe.describe(address);
    } catch (ByssusException | IllegalArgumentException e) {
      throw ByssusException.invalid(
          "address",
          ("must be the gRPC address of a running control-plane process of this release, with this"
                  + " cluster's security settings. The leader's call to %s failed: %s")
              .formatted(
                  address,
                  e instanceof ByssusException failure && failure.code() == ErrorCode.NOT_SUPPORTED
                      ? "this is a Raft port, another role or an earlier release"
                      : e.getMessage()));
    }
  }

  private static ByssusException cannotJoin(GroupMember member, String reason) {
    return ByssusException.invalid(
        "address", "is that of %s, which cannot join: %s".formatted(member.getId(), reason));
  }

  private RemoveMemberResponse removeMember(RemoveMemberRequest request) {
    Optional<GroupMember> found = find(request.getId());
    if (found.isPresent()) {
      remove(found.get());
    } else if (!view.group().getRemovedList().contains(request.getId())) {
      throw new ByssusException(
          ErrorCode.NOT_FOUND_IN_CLUSTER,
          "the control plane has no member with that id; its members are " + ids(view.members()));
    }
    return RemoveMemberResponse.newBuilder().setAlreadyRemoved(found.isEmpty()).build();
  }

  private void remove(GroupMember member) {
    MemberTask task = task();
    GroupMember leaving = member.toBuilder().setState(MEMBER_LEAVING).build();
    task.requireAccepted(leaving);
    Predicate<MemberPlanner> safe = planner -> planner.keepsMajorityWithout(member);
    MemberPlanner planner = await(task, safe);
    if (!member.equals(leaving) && !safe.test(planner)) {
      throw ByssusException.invalid(
          "id",
          "must leave a majority of the remaining members up, but %s; start or remove those first"
              .formatted(down(planner)));
    }
    task.record(leaving);
  }

  private MemberTask task() {
    return leadership.term().task(MemberTask.class);
  }

  private static MemberPlanner await(MemberTask task, Predicate<MemberPlanner> condition) {
    try {
      return Await.value(DOWN_AFTER, POLL_INTERVAL, task::planner, condition);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ByssusException(ErrorCode.SHUTTING_DOWN, "this member is stopping", e);
    }
  }

  private Optional<GroupMember> find(String id) {
    return task().planner().members().stream().filter(each -> each.getId().equals(id)).findFirst();
  }

  private static List<GroupMember> joining(MemberPlanner planner) {
    return planner.members().stream().filter(each -> each.getState() == MEMBER_JOINING).toList();
  }

  private static String down(MemberPlanner planner) {
    return ids(planner.down()) + (planner.down().size() == 1 ? " is down" : " are down");
  }

  private static String ids(List<GroupMember> members) {
    return members.stream().map(GroupMember::getId).sorted().collect(Collectors.joining(", "));
  }

  private MemberDescription describe(GroupMember member, MemberPlanner planner) {
    return MemberDescription.newBuilder()
        .setId(member.getId())
        .setAddress(member.getAddress())
        .setRaftAddress(member.getRaftAddress())
        .setState(member.getState())
        .setUp(planner.up().test(member))
        .setLeader(MemberRules.isSame(member, view.self()))
        .build();
  }
}
