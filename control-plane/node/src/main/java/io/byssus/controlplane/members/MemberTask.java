package io.byssus.controlplane.members;

import io.byssus.controlplane.leader.LeaderTask;
import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.raft.RaftGroup;
import io.byssus.controlplane.state.MemberPlanner;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Formats;
import io.byssus.proto.internal.v1.ChangeMemberCommand;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.GroupMember;
import io.byssus.proto.internal.v1.RaiseFormatCommand;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes the leader's Raft configuration follow the recorded members, one step at a time. */
final class MemberTask implements LeaderTask {
  private static final Logger log = LoggerFactory.getLogger(MemberTask.class);

  /**
   * A transfer that times out starts a new term, which must serve nodes before the next attempt.
   */
  private static final Duration INITIAL_DELAY = Duration.ofSeconds(1);

  private static final Duration INTERVAL = Duration.ofMillis(200);
  private static final Duration NO_OP_INTERVAL = Duration.ofSeconds(3);

  private final GroupView view;
  private final RaftGroup raft;
  private final LeaderTerm term;

  MemberTask(LeaderTerm term, GroupView view, RaftGroup raft) {
    this.term = term;
    this.view = view;
    this.raft = raft;
  }

  @Override
  public List<Loop> loops() {
    return List.of(new Loop("member-loop", INITIAL_DELAY, INTERVAL, state -> step()));
  }

  /**
   * The group as this leader sees it now.
   *
   * @throws ByssusException NOT_LEADER
   */
  MemberPlanner planner() {
    List<GroupMember> members =
        term.state()
            .image()
            .cluster()
            .filter(Cluster::hasGroup)
            .map(cluster -> cluster.getGroup().getMembersList())
            .orElse(view.file().getFoundersList());
    return raft.planner(members);
  }

  private ControlCommand.Builder command(GroupMember member) {
    return ControlCommand.newBuilder()
        .setChangeMember(
            ChangeMemberCommand.newBuilder()
                .setMember(member)
                .addAllFounders(view.file().getFoundersList()));
  }

  /** Throws the rejection that {@link #record} would throw. */
  void requireAccepted(GroupMember member) {
    term.requireAccepted(command(member));
  }

  /** Commits a member's new state. */
  void record(GroupMember member) {
    term.submit(command(member));
  }

  private void step() throws InterruptedException {
    if (view.group().getVersion() == 0) {
      return;
    }
    try {
      Optional<MemberPlanner.Step> step = planner().next(view.self().getId());
      if (step.isPresent()) {
        run(step.get());
      }
    } catch (ExecutionException e) {
      throw new ByssusException(ErrorCode.CONTROL_PLANE_UNAVAILABLE, e.getCause().getMessage(), e);
    }
  }

  /** Waits for the end of a Raft change, so that no member is forgotten while it is being added. */
  private void run(MemberPlanner.Step step) throws InterruptedException, ExecutionException {
    GroupMember member = step.member();
    log.info(
        "Changing the control plane's members: step={} member={} state={}",
        step.action(),
        member.getId(),
        member.getState());
    switch (step.action()) {
      case ADD_VOTER -> awaitCatchUp(raft.addVoter(member));
      case REMOVE_VOTER -> raft.removeVoter(member).get();
      case TRANSFER -> raft.transferTo(member);
      case RECORD -> record(member);
    }
  }

  /** JRaft notices that a member has caught up only when it acknowledges a further entry. */
  private void awaitCatchUp(Future<Void> added) throws InterruptedException, ExecutionException {
    while (true) {
      try {
        added.get(NO_OP_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        return;
      } catch (TimeoutException e) {
        RaiseFormatCommand noOp =
            RaiseFormatCommand.newBuilder().setFormat(Formats.OLDEST_RUNNING).build();
        var unused =
            raft.propose(
                term.sealed(ControlCommand.newBuilder().setRaiseFormat(noOp)), term.number());
      }
    }
  }
}
