package io.byssus.controlplane.leader;

import io.byssus.controlplane.raft.HaltReason;
import io.byssus.controlplane.raft.HaltSwitch;
import io.byssus.controlplane.raft.Outcome;
import io.byssus.controlplane.raft.RaftGroup;
import io.byssus.controlplane.raft.ReplicatedState;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.ControlPlaneStateMachine;
import io.byssus.controlplane.state.RecoveredState;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.internal.v1.ChangeNodeCommand;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.runtime.ServiceLoop;
import io.grpc.Context;
import io.grpc.Deadline;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.ToDoubleBiFunction;

/**
 * Starts a {@link LeaderTerm} whenever this member is elected, and ends it when leadership is lost.
 * A request that uses the leader's memory takes {@link #term} once, and uses only that term.
 * Thread-safe.
 */
public final class Leadership implements AutoCloseable {
  private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(10);

  private final RaftGroup group;
  private final ReplicatedState state;
  private final HaltSwitch halt;
  private final Duration lease;
  private final Clock clock;
  private final LongSupplier nanos;
  private final LongSupplier furthestKnown;
  private final ConcurrentMap<String, ServiceLoop> busy = new ConcurrentHashMap<>();
  private volatile Optional<LeaderTerm> current = Optional.empty();
  private boolean closed;

  /**
   * Creates an instance that has no term until {@link #start}.
   *
   * @param furthestKnown the highest revision of this cluster's map that a node is known to have
   */
  public Leadership(
      RaftGroup group,
      ReplicatedState state,
      HaltSwitch halt,
      Duration lease,
      Clock clock,
      LongSupplier nanos,
      LongSupplier furthestKnown) {
    this.group = group;
    this.state = state;
    this.halt = halt;
    this.lease = lease;
    this.clock = clock;
    this.nanos = nanos;
    this.furthestKnown = furthestKnown;
  }

  /** Runs new tasks in every term, beginning with the current one if this member already leads. */
  public void start(Function<LeaderTerm, List<LeaderTask>> tasks) {
    state.onLeadership(number -> changeTerm(number, tasks));
  }

  /** Runs on Raft's thread, so it must not block or throw. */
  private synchronized void changeTerm(long number, Function<LeaderTerm, List<LeaderTask>> tasks) {
    try {
      endTerm();
      if (number != 0 && !closed) {
        LeaderTerm term = new LeaderTerm(number, new TermGroup(), halt, lease, clock, nanos);
        try {
          term.start(tasks, busy);
        } catch (RuntimeException | Error e) {
          term.end();
          throw e;
        }
        current = Optional.of(term);
      }
    } catch (RuntimeException | Error e) {
      halt(HaltReason.LEADER_LOOP_FAILED, "the leader's tasks failed to start or stop: " + e, e);
    }
  }

  private void endTerm() {
    Optional<LeaderTerm> ended = current;
    current = Optional.empty();
    ended.ifPresent(LeaderTerm::end);
  }

  /**
   * The current term.
   *
   * @throws ByssusException {@link ErrorCode#NOT_LEADER}, with the leader's address if it is known
   */
  public LeaderTerm term() {
    halt.check();
    return current.orElseThrow(this::notLeader);
  }

  /** The state, if this member leads; otherwise it throws as {@link #term} does. */
  public ControlPlaneState require() {
    return term().state();
  }

  /** Submits a command that does not depend on the leader's memory, in the current term. */
  public ControlPlaneState submit(ControlCommand.Builder command) {
    return term().submit(command);
  }

  /** Registers a gauge that is NaN unless this member is the leader. */
  public void gauge(
      MeterRegistry registry,
      String name,
      String description,
      ToDoubleBiFunction<LeaderTerm, ControlPlaneState> value,
      String... tags) {
    Gauge.builder(
            name,
            () ->
                current
                    .filter(LeaderTerm::isActive)
                    .map(term -> value.applyAsDouble(term, state.state()))
                    .orElse(Double.NaN))
        .description(description)
        .tags(tags)
        .register(registry);
  }

  /** Halts this member and leaves the group, so that another member can lead. */
  public void halt(HaltReason reason, String message, Throwable cause) {
    halt.halt(reason, message, cause);
    group.leave();
  }

  /** Ends the term for good, interrupts the running steps of all terms, and waits for them. */
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      endTerm();
    }
    busy.values().forEach(ServiceLoop::close);
  }

  private final class TermGroup implements LeaderTerm.Group {
    @Override
    public ControlPlaneState state() {
      return state.state();
    }

    @Override
    public ControlPlaneState commit(long term, ControlCommand command) {
      ControlPlaneState before = state();
      if (isBehindNodes(before)) {
        throw new ByssusException(
            ErrorCode.CONTROL_PLANE_UNAVAILABLE,
            "a node has a newer cluster map than this leader; the leader makes no changes"
                + " until it has caught up");
      }
      Outcome now = new Outcome(ControlPlaneStateMachine.decide(before, command), before);
      return (now.decision().changes().isEmpty() ? now : await(group.propose(command, term)))
          .accepted();
    }

    @Override
    public ByssusException notLeader() {
      return Leadership.this.notLeader();
    }
  }

  /**
   * Retries of abandoned calls must not occupy the threads that serve heartbeats. The extra second
   * lets a normal commit finish, so that it is audited as one.
   */
  private static long commitWaitMillis() {
    Deadline deadline = Context.current().getDeadline();
    return deadline == null
        ? COMMIT_TIMEOUT.toMillis()
        : Math.min(
            COMMIT_TIMEOUT.toMillis(),
            Math.max(0, deadline.timeRemaining(TimeUnit.MILLISECONDS)) + 1_000);
  }

  private Outcome await(CompletableFuture<Outcome> outcome) {
    long waitMillis = commitWaitMillis();
    try {
      return outcome.get(waitMillis, TimeUnit.MILLISECONDS);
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
          "the control-plane members did not commit the change within " + waitMillis + " ms",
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
  public void checkNothingLost(LeaderTerm term) {
    if (!isBehindNodes(term.state())) {
      return;
    }
    // Members may apply what is committed before their leader does. It will have done so when it
    // comes to a command of now; this one every release refuses.
    ControlCommand last =
        term.sealed(
            ControlCommand.newBuilder().setChangeNode(ChangeNodeCommand.newBuilder().setUp(true)));
    ControlPlaneState caughtUp = await(group.propose(last, term.number())).after();
    if (isBehindNodes(caughtUp)) {
      halt(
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
    }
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
