package io.byssus.dispatcher.calls;

import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.clustermap.reads.CallDeadline;
import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Calls of the control plane's leader on behalf of callers. Each blocks a thread of its service's
 * pool, until the deadline if there is no leader.
 *
 * @param controlPlane finds the leader
 * @param nanoTime the machine's steady clock
 */
public record LeaderCalls(ControlPlaneClient controlPlane, LongSupplier nanoTime) {
  /** What a call gets whose caller gave no deadline. */
  public static final Duration LIMIT = Duration.ofSeconds(10);

  /** Makes a call that takes moments. */
  public <T> T call(ControlPlaneClient.Call<T> call) {
    return call(LIMIT, call);
  }

  /** Makes a call; a caller's own deadline counts instead of the limit. */
  public <T> T call(Duration whereNoneIsGiven, ControlPlaneClient.Call<T> call) {
    return controlPlane.call(limit(whereNoneIsGiven), call);
  }

  /** Returns a service that forwards all methods, which must be unary, to the leader. */
  public BindableService forwarding(ServiceDescriptor service) {
    ServerServiceDefinition.Builder definition = ServerServiceDefinition.builder(service);
    service.getMethods().forEach(method -> definition.addMethod(forwarding(method)));
    return definition::build;
  }

  private <Q, R> ServerMethodDefinition<Q, R> forwarding(MethodDescriptor<Q, R> method) {
    return ServerMethodDefinition.create(
        method, ServerCalls.asyncUnaryCall((request, caller) -> forward(method, request, caller)));
  }

  /** Forwards one unary call to the leader. */
  public <Q, R> void forward(MethodDescriptor<Q, R> method, Q request, StreamObserver<R> caller) {
    caller.onNext(
        call(to -> ClientCalls.blockingUnaryCall(to, method, CallOptions.DEFAULT, request)));
    caller.onCompleted();
  }

  /** The caller's own deadline where it gave one, less what the answer needs to arrive. */
  public Duration limit(Duration whereNoneIsGiven) {
    Context context = Context.current();
    return context.getDeadline() == null
        ? whereNoneIsGiven
        : Duration.ofNanos(CallDeadline.of(context, nanoTime).remainingNanos());
  }
}
