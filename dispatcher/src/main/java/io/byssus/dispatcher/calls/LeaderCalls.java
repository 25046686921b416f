package io.byssus.dispatcher.calls;

import com.google.protobuf.Message;
import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.clustermap.health.AdminCalls;
import io.byssus.clustermap.reads.CallDeadline;
import io.byssus.runtime.Rpcs;
import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * Calls of the control plane's leader on behalf of callers. Each blocks a thread of its service's
 * pool, until the deadline if there is no leader.
 *
 * @param controlPlane finds the leader
 * @param nanoTime the machine's steady clock
 */
public record LeaderCalls(ControlPlaneClient controlPlane, LongSupplier nanoTime)
    implements Rpcs.Forwarder, AdminCalls {
  /** What a call gets whose caller gave no deadline. */
  public static final Duration LIMIT = Duration.ofSeconds(10);

  @Override
  public <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
    return call(method, request, limit(LIMIT));
  }

  /** Makes a unary call with a timeout, which the caller's deadline can only shorten. */
  public <Q, R> R call(MethodDescriptor<Q, R> method, Q request, Duration timeout) {
    return controlPlane.call(
        timeout, to -> ClientCalls.blockingUnaryCall(to, method, CallOptions.DEFAULT, request));
  }

  @Override
  public CompletableFuture<Message> forward(
      MethodDescriptor<Message, Message> method, Message request) {
    return CompletableFuture.completedFuture(call(method, request));
  }

  /** The caller's own deadline where it gave one, less what the answer needs to arrive. */
  public Duration limit(Duration whereNoneIsGiven) {
    Context context = Context.current();
    return context.getDeadline() == null
        ? whereNoneIsGiven
        : Duration.ofNanos(CallDeadline.of(context, nanoTime).remainingNanos());
  }
}
