package io.byssus.controlplane.raft;

import io.grpc.ForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;

/**
 * Replaces every Raft response of a halted member by an error, so that the others see it as
 * crashed. A request that was in flight when a write failed could otherwise be answered from
 * memory, with a vote or an entry that is not on disk. The storage guards halt the member before
 * they return to JRaft.
 */
record HaltFence(HaltSwitch halt) implements ServerInterceptor {
  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    return next.startCall(
        new ForwardingServerCall.SimpleForwardingServerCall<>(call) {
          @Override
          public void sendMessage(R response) {
            if (halt.state().isEmpty()) {
              super.sendMessage(response);
            }
          }

          @Override
          public void close(Status status, Metadata trailers) {
            super.close(
                halt.state()
                    .map(halted -> Status.UNAVAILABLE.withDescription(halted.reason().name()))
                    .orElse(status),
                trailers);
          }
        },
        headers);
  }
}
