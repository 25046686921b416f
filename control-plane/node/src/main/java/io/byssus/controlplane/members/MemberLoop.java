package io.byssus.controlplane.members;

import io.byssus.controlplane.leader.Leadership;
import io.byssus.controlplane.raft.RaftGroup;
import io.byssus.controlplane.raft.ReplicatedState;
import io.byssus.controlplane.state.ControlPlaneStateMachine;
import io.byssus.controlplane.state.MemberPlanner;
import io.byssus.model.ByssusException;
import io.byssus.model.Formats;
import io.byssus.proto.internal.v1.ChangeMemberCommand;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.GroupMember;
import io.byssus.proto.internal.v1.RaiseFormatCommand;
import io.byssus.runtime.ServiceLoop;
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
final class MemberLoop implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(MemberLoop.class);
  private static final Duration INTERVAL = Duration.ofMillis(200);
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);
  private static final Duration NO_OP_INTERVAL = Duration.ofSeconds(3);
  private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(5);

  private final GroupView view;
  private final RaftGroup raft;
  private final ReplicatedState state;
  private final Leadership leadership;
  private final ServiceLoop loop;

  MemberLoop(GroupView view, RaftGroup raft, ReplicatedState state, Leadership leadership) {
    this.view = view;
    this.raft = raft;
    this.state = state;
    this.leadership = leadership;
    this.loop = ServiceLoop.named("member-loop").interval(INTERVAL).build(this::turn);
  }

  void start() {
    loop.start();
  }

  /**
   * The group as this leader sees it now.
   *
   * @throws ByssusException NOT_LEADER
   */
  MemberPlanner planner() {
    List<GroupMember> members =
        leadership
            .require()
            .image()
            .cluster()
            .filter(Cluster::hasGroup)
            .map(cluster -> cluster.getGroup().getMembersList())
            .orElse(view.file().getFoundersList());
    return raft.planner(members);
  }

  ControlCommand command(GroupMember member) {
    return leadership
        .command()
        .setChangeMember(
            ChangeMemberCommand.newBuilder()
                .setMember(member)
                .addAllFounders(view.file().getFoundersList()))
        .build();
  }

  /** Commits a member's new state. */
  void record(GroupMember member) {
    leadership.submit(command(member), COMMIT_TIMEOUT);
    loop.wakeUp();
  }

  private void turn() throws InterruptedException {
    if (state.leaderTerm() == 0 || view.group().getVersion() == 0) {
      return;
    }
    try {
      Optional<MemberPlanner.Step> step = planner().next(view.self().getId());
      if (step.isPresent()) {
        run(step.get());
      }
    } catch (ByssusException | ExecutionException e) {
      log.info("A change of members was not completed and will be retried: {}", e.getMessage());
      loop.pause(RETRY_INTERVAL);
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
            RaiseFormatCommand.newBuilder().setFormat(Formats.MEMBERS).build();
        var unused =
            raft.propose(
                ControlPlaneStateMachine.sealed(leadership.command().setRaiseFormat(noOp).build()));
      }
    }
  }

  @Override
  public void close() {
    loop.close();
  }
}
