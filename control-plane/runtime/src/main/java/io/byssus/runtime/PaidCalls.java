package io.byssus.runtime;

import io.byssus.model.CallHeaders;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;

/**
 * Shows servers which reads have been paid for from a namespace's quota already, because a
 * dispatcher passes them on. All others are a client's own.
 */
public final class PaidCalls implements ClientInterceptor, ServerInterceptor {
  private static final Context.Key<Boolean> PAID = Context.keyWithDefault("byssus-paid", false);

  /** Whether the call at hand has been paid for. */
  public static boolean current() {
    return PAID.get();
  }

  /** A context that is not the call's, and knows all the same whether that has been paid for. */
  public static Context in(Context other) {
    return current() ? other.withValue(PAID, true) : other;
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      @Override
      public void start(Listener<R> listener, Metadata headers) {
        headers.put(CallHeaders.PAID, "true");
        super.start(listener, headers);
      }
    };
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    return headers.containsKey(CallHeaders.PAID)
        ? Contexts.interceptCall(Context.current().withValue(PAID, true), call, headers, next)
        : next.startCall(call, headers);
  }
}
