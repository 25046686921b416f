package io.byssus.controlplane.leader;

import io.byssus.controlplane.raft.HaltReason;
import io.byssus.controlplane.raft.HaltSwitch;
import io.byssus.controlplane.raft.Outcome;
import io.byssus.controlplane.raft.RaftGroup;
import io.byssus.controlplane.raft.ReplicatedState;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.ControlPlaneStateMachine;
import io.byssus.controlplane.state.Decision;
import io.byssus.controlplane.state.RecoveredState;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.internal.v1.ChangeNodeCommand;
import io.byssus.proto.internal.v1.ControlCommand;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/** What only the leader may do, and how others are sent to it. */
public final class Leadership {
  private final RaftGroup group;
  private final ReplicatedState state;
  private final HaltSwitch halt;
  private final Clock clock;
  private final LongSupplier furthestKnown;

  /**
   * What the leader may do.
   *
   * @param furthestKnown the highest revision of this cluster's map that a node is known to have
   */
  public Leadership(
      RaftGroup group,
      ReplicatedState state,
      HaltSwitch halt,
      Clock clock,
      LongSupplier furthestKnown) {
    this.group = group;
    this.state = state;
    this.halt = halt;
    this.clock = clock;
    this.furthestKnown = furthestKnown;
  }

  /**
   * The state, if this member leads.
   *
   * @throws ByssusException {@link ErrorCode#NOT_LEADER} with the leader's address where known
   */
  public ControlPlaneState require() {
    halt.check();
    if (state.leaderTerm() == 0) {
      throw notLeader();
    }
    return state.state();
  }

  /** A command of now, to be filled in. */
  public ControlCommand.Builder command() {
    return ControlCommand.newBuilder().setNowMs(clock.millis());
  }

  /**
   * Has a command committed and applied. What the present state refuses, or has already, is
   * answered at once and takes no room in the Raft log.
   *
   * @return the state after it
   * @throws ByssusException the rejection, or why it could not be committed in time
   */
  public ControlPlaneState submit(ControlCommand unsealed, Duration limit) {
    ControlCommand command = ControlPlaneStateMachine.sealed(unsealed);
    ControlPlaneState before = require();
    if (isBehindNodes(before)) {
      throw new ByssusException(
          ErrorCode.CONTROL_PLANE_UNAVAILABLE,
          "a node has a newer cluster map than this leader; the leader makes no changes"
              + " until it has caught up");
    }
    Outcome now = new Outcome(ControlPlaneStateMachine.decide(before, command), before);
    if (now.decision().changes().isEmpty()) {
      return now.accepted();
    }
    return await(group.propose(command), limit).accepted();
  }

  private Outcome await(CompletableFuture<Outcome> outcome, Duration limit) {
    try {
      return outcome.get(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      ByssusException reason =
          e.getCause() instanceof ByssusException error
              ? error
              : new ByssusException(
                  ErrorCode.CONTROL_PLANE_UNAVAILABLE,
                  "the control-plane members did not commit the change",
                  e);
      throw reason.code() == ErrorCode.NOT_LEADER ? notLeader() : reason;
    } catch (TimeoutException e) {
      halt.check();
      throw new ByssusException(
          ErrorCode.CONTROL_PLANE_UNAVAILABLE,
          "the control-plane members did not commit the change within " + limit.toMillis() + " ms",
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ByssusException(ErrorCode.SHUTTING_DOWN, "this member is stopping", e);
    }
  }

  private boolean isBehindNodes(ControlPlaneState now) {
    return furthestKnown.getAsLong() > now.image().revision();
  }

  /**
   * Halts this member where the group has lost changes that nodes know: all members were set back
   * to older copies of their data.
   */
  public void checkNothingLost(Duration limit) {
    if (!isBehindNodes(require())) {
      return;
    }
    // Members may apply what is committed before their leader does. It will have done so when it
    // comes to a command of now; this one every release refuses.
    ControlCommand last =
        command().setChangeNode(ChangeNodeCommand.newBuilder().setUp(true)).build();
    ControlPlaneState caughtUp =
        await(group.propose(ControlPlaneStateMachine.sealed(last)), limit).after();
    if (isBehindNodes(caughtUp)) {
      halt.halt(
          HaltReason.CHANGES_LOST,
          "nodes have revision "
              + furthestKnown.getAsLong()
              + " of the cluster map, but the control plane only has revision "
              + caughtUp.image().revision()
              + (RecoveredState.followsRecovery(
                      furthestKnown.getAsLong(), caughtUp.image().revision())
                  ? ": the group was recovered from a lost majority without these members. Stop"
                      + " them, and use the recovered member"
                  : ": its members are running on old copies of their data. Stop the members and"
                      + " restore the most recent copies of their data directories, or recover one"
                      + " member with force-new-group")
              + " (docs/operations/members.md)",
          null);
      group.leave();
    }
  }

  /** What a command comes to now, without having it committed. */
  public Decision foresee(ControlCommand command) {
    return ControlPlaneStateMachine.decide(require(), ControlPlaneStateMachine.sealed(command));
  }

  private ByssusException notLeader() {
    Optional<String> recovery = state.recovery();
    if (recovery.isPresent()) {
      return new ByssusException(ErrorCode.CONTROL_PLANE_UNAVAILABLE, recovery.get());
    }
    return group
        .leader()
        .map(
            leader ->
                new ByssusException(
                    ErrorCode.NOT_LEADER,
                    "the leader is " + leader.getId() + " at " + leader.getAddress(),
                    List.of(),
                    Map.of("leader", leader.getAddress()),
                    null))
        .orElseGet(
            () ->
                new ByssusException(
                    ErrorCode.NOT_LEADER,
                    "no leader is currently known; the control plane can elect one only if a"
                        + " majority of its members are up"));
  }
}
