package io.byssus.controlplane.leader;

import io.byssus.clustermap.FormatFloor;
import io.byssus.controlplane.placement.NodeReports;
import io.byssus.controlplane.raft.HaltSwitch;
import io.byssus.controlplane.state.Changes;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.ControlPlaneStateMachine;
import io.byssus.controlplane.state.Decision;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Formats;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.EndOperationCommand;
import io.byssus.proto.internal.v1.HeartbeatRequest;
import io.byssus.proto.internal.v1.HeartbeatResponse;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationProgress;
import io.byssus.proto.operations.v1.OperationState;
import io.byssus.runtime.ServiceLoop;
import io.byssus.snapshots.Progress;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One uninterrupted period in which this member leads, with its leases, its tasks and their loops.
 * After the term has ended, {@link #state} and {@link #submit} fail, even if the member leads
 * again. {@code ops/decisions/0054-leader-term.md} has the rules. Thread-safe.
 */
public final class LeaderTerm {
  private static final Logger log = LoggerFactory.getLogger(LeaderTerm.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final long number;
  private final Group group;
  private final HaltSwitch halt;
  private final Clock clock;
  private final LongSupplier nanos;
  private final LeaseTable leases;
  private final Map<String, ServiceLoop> loops = new ConcurrentHashMap<>();
  private volatile List<LeaderTask> tasks = List.of();
  private volatile boolean open = true;

  /** The Raft group, as a term uses it. */
  public interface Group {
    /** The state that this member has applied. */
    ControlPlaneState state();

    /** Commits a command only in the given Raft term, and returns the state after it. */
    ControlPlaneState commit(long term, ControlCommand command);

    /** The error that redirects a caller to the current leader. */
    ByssusException notLeader();
  }

  /** Creates a term without tasks, for the Raft term {@code number}. */
  public LeaderTerm(
      long number, Group group, HaltSwitch halt, Duration lease, Clock clock, LongSupplier nanos) {
    this.number = number;
    this.group = group;
    this.halt = halt;
    this.clock = clock;
    this.nanos = nanos;
    this.leases = new LeaseTable(lease, nanos.getAsLong());
  }

  /**
   * Creates the tasks and starts their loops.
   *
   * @param busy the loops that are executing a step, by name; shared by all terms of this member
   */
  void start(
      Function<LeaderTerm, List<LeaderTask>> factory, ConcurrentMap<String, ServiceLoop> busy) {
    tasks = factory.apply(this);
    for (LeaderTask task : tasks) {
      for (LeaderTask.Loop loop : task.loops()) {
        ServiceLoop thread =
            ServiceLoop.named(loop.name())
                .initialDelay(loop.initialDelay())
                .interval(loop.interval())
                .coalesceWakeUps()
                .build(() -> step(task, loop, busy));
        if (loops.putIfAbsent(loop.name(), thread) != null) {
          throw new IllegalArgumentException("two loops are named " + loop.name());
        }
        thread.start();
      }
    }
  }

  private void step(LeaderTask task, LeaderTask.Loop loop, ConcurrentMap<String, ServiceLoop> busy)
      throws InterruptedException {
    ServiceLoop thread = loops.get(loop.name());
    if (busy.putIfAbsent(loop.name(), thread) != null) {
      // The same loop of an earlier term has not finished its last step.
      return;
    }
    try {
      if (isActive() && (task.runsBelowFloor() || !FormatFloor.excludes(state().image()))) {
        loop.step().run(state());
      }
    } catch (ByssusException e) {
      // Leadership was lost, a commit timed out, or the state has changed since the step began.
      log.info(
          "A step of {} was not completed and will be retried: code={} reason={}",
          loop.name(),
          e.code(),
          e.getMessage());
      thread.pause(RETRY_DELAY);
    } finally {
      busy.remove(loop.name());
    }
  }

  /** Runs the next step of a task's loop early. Does not block. */
  public void wakeUp(String loop) {
    Optional.ofNullable(loops.get(loop)).ifPresent(ServiceLoop::wakeUp);
  }

  /** Ends the term without interrupting or waiting for a running step. */
  void end() {
    open = false;
    loops.values().forEach(ServiceLoop::stop);
    tasks.forEach(LeaderTask::close);
  }

  /** Whether the term has not ended and the member has not halted. */
  public boolean isActive() {
    return open && halt.state().isEmpty();
  }

  /**
   * The replicated state.
   *
   * @throws ByssusException NOT_LEADER if the term has ended; CONTROL_PLANE_UNAVAILABLE if the
   *     member has halted
   */
  public ControlPlaneState state() {
    // Read before the check, so that it cannot be the state of a later term.
    ControlPlaneState state = group.state();
    halt.check();
    if (!open) {
      throw group.notLeader();
    }
    return state;
  }

  /**
   * Commits a command with the current time. A command that the state rejects, or that changes
   * nothing, does not enter the Raft log.
   *
   * @return the state after the command
   * @throws ByssusException the rejection, or the reason why the command was not committed
   */
  public ControlPlaneState submit(ControlCommand.Builder command) {
    state();
    return group.commit(number, sealed(command));
  }

  /** Evaluates a command against the current state without committing it. */
  public Decision foresee(ControlCommand.Builder command) {
    return ControlPlaneStateMachine.decide(state(), sealed(command));
  }

  /**
   * Throws the rejection that {@link #submit} would throw now, and otherwise returns the changes.
   */
  public Changes requireAccepted(ControlCommand.Builder command) {
    Decision decision = foresee(command);
    if (decision instanceof Decision.Rejected rejected) {
      throw rejected.reason();
    }
    return decision.changes();
  }

  /**
   * A command as it is proposed, with the current time and its format version.
   *
   * @throws ByssusException INVALID_REQUEST if members would refuse a field that a caller has set
   */
  public ControlCommand sealed(ControlCommand.Builder command) {
    ControlCommand sealed =
        ControlPlaneStateMachine.sealed(command.setNowMs(clock.millis()).build());
    Optional<String> unknown = Formats.unknownField(sealed);
    if (unknown.isPresent() && sealed.getFormatVersion() > Formats.FIRST) {
      throw ByssusException.invalid(
          unknown.get(), "is not supported by this control plane, which runs an older release");
    }
    return sealed;
  }

  /** This term's task of a type. */
  public <T extends LeaderTask> T task(Class<T> type) {
    return tasks.stream().filter(type::isInstance).map(type::cast).findFirst().orElseThrow();
  }

  /**
   * Passes a heartbeat to every task, and fails if the term ends before the response is complete.
   */
  public void heartbeat(Node node, HeartbeatRequest request, HeartbeatResponse.Builder response) {
    LeaderTask.Heartbeat beat = new LeaderTask.Heartbeat(state(), node, request, response);
    tasks.forEach(task -> task.heartbeat(beat));
    state();
  }

  /** Returns an operation with its current progress, which is not stored while it runs. */
  public Operation withProgress(ControlPlaneState state, Operation operation) {
    if (operation.getState() != OperationState.RUNNING) {
      return operation;
    }
    return tasks.stream()
        .flatMap(task -> task.progress(state, operation).stream())
        .findFirst()
        .map(progress -> operation.toBuilder().setProgress(progress).build())
        .orElse(operation);
  }

  /** Ends an operation with a result, or with an error if it did not succeed. */
  public void endOperation(
      Operation operation, boolean succeeded, String text, OperationProgress progress) {
    EndOperationCommand.Builder end =
        EndOperationCommand.newBuilder().setId(operation.getId()).setProgress(progress);
    submit(
        ControlCommand.newBuilder()
            .setEndOperation(
                succeeded
                    ? end.setState(OperationState.SUCCEEDED).setResult(text)
                    : end.setState(OperationState.FAILED).setError(text)));
  }

  /** Aborts a transfer when its operation or this term has ended. */
  public Progress whileRunning(Operation operation) {
    return bytes -> {
      Optional<Operation> now = state().operations().get(operation.getId());
      if (Thread.currentThread().isInterrupted()
          || now.filter(each -> each.getState() == OperationState.RUNNING).isEmpty()) {
        throw new ByssusException(
            ErrorCode.NOT_LEADER, "operation " + operation.getId() + " no longer runs here");
      }
    };
  }

  /** What the nodes last reported in this term. */
  public NodeReports reports() {
    return leases.reports(nanos.getAsLong());
  }

  public LeaseTable leases() {
    return leases;
  }

  /** The Raft term. */
  public long number() {
    return number;
  }

  /** The wall-clock time in milliseconds. */
  public long millis() {
    return clock.millis();
  }

  /** The monotonic time in nanoseconds. */
  public long nanos() {
    return nanos.getAsLong();
  }
}
