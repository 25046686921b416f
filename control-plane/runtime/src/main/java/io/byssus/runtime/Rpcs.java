package io.byssus.runtime;

import com.google.protobuf.Message;
import io.byssus.model.ByssusException;
import io.byssus.model.GrpcErrors;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Binds the RPCs of a gRPC service to their handlers, one row per RPC. Not thread-safe.
 *
 * <p>A handler runs in the call's gRPC context, on the executor that {@link GrpcListener.Builder}
 * assigns to the service. The listener checks access rules and translates the exceptions that
 * handlers throw.
 */
public final class Rpcs {
  private final ServiceDescriptor service;
  private final ServerServiceDefinition.Builder definition;
  private final Set<String> bound = new HashSet<>();

  /** Executes a unary RPC in another process. */
  @FunctionalInterface
  public interface Forwarder {
    /** Returns the other process's response. It may block if the service's executor allows it. */
    CompletableFuture<Message> forward(MethodDescriptor<Message, Message> method, Message request);
  }

  private Rpcs(ServiceDescriptor service) {
    this.service = service;
    this.definition = ServerServiceDefinition.builder(service);
  }

  /** Starts an empty table for a generated service. */
  public static Rpcs of(ServiceDescriptor service) {
    return new Rpcs(service);
  }

  /** Binds a unary RPC to a handler that returns the response. */
  public <Q, R> Rpcs unary(MethodDescriptor<Q, R> method, Function<Q, R> handler) {
    return bind(
        method,
        MethodType.UNARY,
        ServerCalls.asyncUnaryCall((request, caller) -> send(handler.apply(request), caller)));
  }

  /**
   * Binds a unary RPC to a handler that returns a future of the response. Cancelling the call does
   * not cancel the future.
   */
  public <Q, R> Rpcs async(
      MethodDescriptor<Q, R> method, Function<Q, CompletableFuture<R>> handler) {
    return async(method, handler, UnaryOperator.identity());
  }

  /**
   * Binds a unary RPC to a handler that returns a future of the response.
   *
   * @param errors maps the cause of a failed future to the error that the caller receives
   */
  public <Q, R> Rpcs async(
      MethodDescriptor<Q, R> method,
      Function<Q, CompletableFuture<R>> handler,
      UnaryOperator<Throwable> errors) {
    return bind(
        method,
        MethodType.UNARY,
        ServerCalls.asyncUnaryCall(
            (request, caller) ->
                handler
                    .apply(request)
                    .thenAccept(response -> send(response, caller))
                    .exceptionally(
                        failure -> {
                          caller.onError(toGrpc(errors.apply(causeOf(failure))));
                          return null;
                        })));
  }

  /** Binds a server-streaming RPC. The handler is responsible for ending the stream. */
  public <Q, R> Rpcs serverStream(
      MethodDescriptor<Q, R> method, BiConsumer<Q, ServerCallStreamObserver<R>> handler) {
    return bind(
        method,
        MethodType.SERVER_STREAMING,
        ServerCalls.asyncServerStreamingCall(
            (request, caller) -> handler.accept(request, (ServerCallStreamObserver<R>) caller)));
  }

  /** Binds a bidirectional RPC to a handler that returns the observer of the requests. */
  public <Q, R> Rpcs bidiStream(
      MethodDescriptor<Q, R> method,
      Function<ServerCallStreamObserver<R>, StreamObserver<Q>> handler) {
    return bind(
        method,
        MethodType.BIDI_STREAMING,
        ServerCalls.asyncBidiStreamingCall(
            caller -> handler.apply((ServerCallStreamObserver<R>) caller)));
  }

  /**
   * Forwards every RPC that has no handler, and returns the service.
   *
   * @throws IllegalArgumentException if one of those RPCs is not unary
   */
  public ServerServiceDefinition forwardRest(Forwarder forwarder) {
    for (MethodDescriptor<?, ?> each : service.getMethods()) {
      if (!bound.contains(each.getFullMethodName())) {
        @SuppressWarnings("unchecked") // A generated service has only Protobuf messages.
        var method = (MethodDescriptor<Message, Message>) each;
        async(method, request -> forwarder.forward(method, request));
      }
    }
    return build();
  }

  /**
   * Returns the service.
   *
   * @throws IllegalStateException if an RPC has no handler
   */
  public ServerServiceDefinition build() {
    return definition.build();
  }

  /**
   * Converts a failure for {@link StreamObserver#onError}. A {@link ByssusException} becomes its
   * status, because gRPC would otherwise send the status of a failed outgoing call among its
   * causes. Other failures are left for the listener to log and translate.
   */
  public static Throwable toGrpc(Throwable failure) {
    Throwable cause = causeOf(failure);
    return cause instanceof ByssusException error ? GrpcErrors.toGrpc(error) : cause;
  }

  /** Removes the {@link CompletionException} in which a dependent future wraps a failure. */
  public static Throwable causeOf(Throwable failure) {
    return failure instanceof CompletionException ? failure.getCause() : failure;
  }

  private <Q, R> Rpcs bind(
      MethodDescriptor<Q, R> method, MethodType type, ServerCallHandler<Q, R> handler) {
    if (method.getType() != type) {
      throw new IllegalArgumentException(
          "%s is %s, but its handler is %s"
              .formatted(method.getFullMethodName(), method.getType(), type));
    }
    definition.addMethod(method, handler);
    bound.add(method.getFullMethodName());
    return this;
  }

  private static <R> void send(R response, StreamObserver<R> caller) {
    caller.onNext(response);
    caller.onCompleted();
  }
}
