package io.byssus.controlplane.access;

import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.proto.access.v1.PolicyChange;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.GetPolicyRequest;
import io.byssus.proto.internal.v1.GetPolicyResponse;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.PolicyServiceGrpc;
import io.byssus.runtime.Rpcs;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Serves the access policy to dispatchers and servers, and records which revision each enforces.
 */
public final class PolicyService implements BindableService {
  private final Supplier<ControlPlaneState> leaderState;
  private final Map<String, Long> enforced = new ConcurrentHashMap<>();
  private final Set<Wait> waits = ConcurrentHashMap.newKeySet();

  private record Wait(long revision, List<Node> nodes, CompletableFuture<Void> done) {}

  /**
   * @param leaderState throws if this member is not the leader
   */
  public PolicyService(Supplier<ControlPlaneState> leaderState) {
    this.leaderState = leaderState;
  }

  @Override
  public ServerServiceDefinition bindService() {
    return Rpcs.of(PolicyServiceGrpc.getServiceDescriptor())
        .unary(PolicyServiceGrpc.getGetPolicyMethod(), this::poll)
        .build();
  }

  GetPolicyResponse poll(GetPolicyRequest request) {
    ControlPlaneState state = leaderState.get();
    String clusterId = state.image().clusterId();
    boolean sameCluster = !clusterId.isEmpty() && clusterId.equals(request.getClusterId());
    if (state.image().node(request.getNodeId()).isPresent()) {
      enforced.put(request.getNodeId(), sameCluster ? request.getRevision() : 0);
      waits.forEach(this::completeIfConfirmed);
    }
    GetPolicyResponse.Builder response = GetPolicyResponse.newBuilder().setClusterId(clusterId);
    if (!sameCluster || request.getRevision() != state.policy().getRevision()) {
      response.setPolicy(state.policy());
    }
    return response.build();
  }

  /**
   * Completes when all dispatchers and servers that are up enforce this state's policy, or at the
   * timeout. It blocks no thread, because the confirmations need the same pool.
   *
   * <p>The result also names nodes that are down: one that has lost the control plane still serves.
   */
  CompletableFuture<PolicyChange> confirmation(ControlPlaneState state, Duration timeout) {
    enforced.keySet().removeIf(nodeId -> state.image().node(nodeId).isEmpty());
    List<Node> nodes =
        state.image().nodes().stream().filter(node -> node.getRole() != NodeRole.REPLAYER).toList();
    Wait wait = new Wait(state.policy().getRevision(), nodes, new CompletableFuture<>());
    waits.add(wait);
    completeIfConfirmed(wait);
    return wait.done()
        .completeOnTimeout(null, timeout.toNanos(), TimeUnit.NANOSECONDS)
        .thenApply(
            unused -> {
              waits.remove(wait);
              return PolicyChange.newBuilder()
                  .setRevision(wait.revision())
                  .addAllUnconfirmedNodes(unconfirmed(wait).map(Node::getNodeId).toList())
                  .build();
            });
  }

  private void completeIfConfirmed(Wait wait) {
    if (unconfirmed(wait).noneMatch(Node::getUp)) {
      wait.done().complete(null);
    }
  }

  private Stream<Node> unconfirmed(Wait wait) {
    return wait.nodes().stream()
        .filter(node -> enforced.getOrDefault(node.getNodeId(), 0L) < wait.revision());
  }
}
