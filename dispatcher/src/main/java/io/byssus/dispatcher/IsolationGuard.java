package io.byssus.dispatcher;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Pools;
import io.byssus.clustermap.replicas.ReplicaBoard;
import io.byssus.definitions.family.StreamHost;
import io.byssus.model.ByssusException;
import io.byssus.model.CallHeaders;
import io.byssus.model.ErrorCode;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.ShardAssignment;
import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * Detects that this dispatcher is cut off from the cluster, and then refuses calls so that clients
 * use another dispatcher. Decision 0067 explains the conditions.
 */
final class IsolationGuard implements ServerInterceptor {
  private static final long MAX_REPLICA_AGE_MILLIS = 5_000;

  /** All conditions hold for a moment after a start, and after a pause of the process. */
  private static final long CONFIRMATION_NANOS = Duration.ofSeconds(3).toNanos();

  private final ReplicaBoard board;
  private final LongSupplier nanoTime;
  private final List<StreamHost> streamHosts = new ArrayList<>();
  private OptionalLong suspectedSince = OptionalLong.empty();
  private volatile Optional<String> reason = Optional.empty();

  IsolationGuard(ReplicaBoard board, LongSupplier nanoTime) {
    this.board = board;
    this.nanoTime = nanoTime;
  }

  /** Ends a host's streams whenever an isolation begins. Must precede the first check. */
  void add(StreamHost host) {
    streamHosts.add(host);
  }

  /** Returns a service that refuses new calls during an isolation. */
  BindableService guard(BindableService service) {
    return () -> ServerInterceptors.intercept(service, this);
  }

  /** Updates the state, and describes the isolation if there is one. For one thread. */
  Optional<String> check(ClusterImage image, boolean reachesControlPlane) {
    Optional<String> found = reachesControlPlane ? Optional.empty() : checkServers(image);
    long now = nanoTime.getAsLong();
    long since = suspectedSince.orElse(now);
    suspectedSince = found.isPresent() ? OptionalLong.of(since) : OptionalLong.empty();
    boolean wasIsolated = reason.isPresent();
    reason = now - since >= CONFIRMATION_NANOS ? found : Optional.empty();
    if (!wasIsolated) {
      reason.ifPresent(why -> streamHosts.forEach(host -> host.endStreams(refusal(why))));
    }
    return reason;
  }

  private Optional<String> checkServers(ClusterImage image) {
    long up =
        image.nodes().stream()
            .filter(node -> node.getRole() == NodeRole.SERVER && node.getUp())
            .count();
    int reached = board.serversReporting();
    if (up == 0 || reached > up / 2 || image.shards().stream().allMatch(this::hasCurrentReplica)) {
      return Optional.empty();
    }
    return Optional.of(
        "this dispatcher is isolated: it reaches no control-plane leader and %d of %d servers"
            .formatted(reached, up));
  }

  private boolean hasCurrentReplica(ShardAssignment shard) {
    return Pools.holders(shard).stream()
        .map(server -> board.standing(server, shard.getShard()))
        .anyMatch(replica -> replica.serves() && replica.ageMs() <= MAX_REPLICA_AGE_MILLIS);
  }

  /** Throws during an isolation, so that the caller tries another dispatcher. */
  void requireConnected() {
    Optional<String> why = reason;
    if (why.isPresent()) {
      throw refusal(why.get());
    }
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    if (reason.isPresent() && headers.containsKey(CallHeaders.FAILOVER)) {
      requireConnected();
    }
    return next.startCall(call, headers);
  }

  /** Released SDKs avoid a dispatcher only after this code. */
  private static ByssusException refusal(String why) {
    return new ByssusException(
        ErrorCode.SHUTTING_DOWN, why + "; use another dispatcher, and check the network");
  }
}
