package io.byssus.controlplane.leader;

import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.proto.internal.v1.HeartbeatRequest;
import io.byssus.proto.internal.v1.HeartbeatResponse;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationProgress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * One part of the leader's work, with the state that it keeps in memory. {@link LeaderTerm} creates
 * it on election and closes it when leadership is lost, so a task never resets itself.
 *
 * <p>The constructor and {@link #close} run on Raft's thread and must not block. {@link #heartbeat}
 * and {@link #progress} run on gRPC threads, concurrently with the steps.
 */
public interface LeaderTask {
  /** One iteration of a loop. It is retried after any exception. */
  @FunctionalInterface
  interface Step {
    void run(ControlPlaneState state) throws InterruptedException;
  }

  /**
   * A step that is repeated on a thread of its own.
   *
   * @param name the thread's name, which is unique among all tasks
   * @param initialDelay the time between the election and the first step
   */
  record Loop(String name, Duration initialDelay, Duration interval, Step step) {}

  /** A node's heartbeat, the state in which it is processed, and the response so far. */
  record Heartbeat(
      ControlPlaneState state,
      Node node,
      HeartbeatRequest request,
      HeartbeatResponse.Builder response) {}

  /** The task's loops; none if it only serves requests. */
  default List<Loop> loops() {
    return List.of();
  }

  /** Reads a node's heartbeat, and adds the node's work to the response. */
  default void heartbeat(Heartbeat beat) {}

  /** The progress of a running operation; empty if this task does not follow it. */
  default Optional<OperationProgress> progress(ControlPlaneState state, Operation operation) {
    return Optional.empty();
  }

  /** Called once when the term has ended. A step may still be running. */
  default void close() {}

  /** Whether its loops run while the format of a cluster is too low for anything else. */
  default boolean runsBelowFloor() {
    return false;
  }
}
