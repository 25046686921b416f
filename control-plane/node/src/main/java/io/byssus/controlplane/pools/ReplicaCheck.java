package io.byssus.controlplane.pools;

import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.PoolReadiness;
import io.byssus.proto.internal.v1.HeartbeatRequest;
import io.byssus.proto.internal.v1.HeartbeatResponse;
import io.byssus.proto.operations.v1.OperationProgress;

/** The leader's memory of a running comparison or rebuild. A new leader begins it again. */
interface ReplicaCheck {
  /** Takes the next step, and ends the operation after the last. */
  void turn(ControlPlaneState state, PoolReadiness readiness);

  /** Takes a server's heartbeat, and adds its work to the response. Any thread. */
  void exchange(HeartbeatRequest heartbeat, HeartbeatResponse.Builder response);

  /** How far the operation is. Any thread. */
  OperationProgress progress();
}
