package io.byssus.dispatcher.calls;

import io.byssus.runtime.Rpcs;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;

/** Sends a future's outcome to a caller, and cancels it when the caller has gone. */
public final class UnaryAnswer {
  private UnaryAnswer() {}

  /** Must be called while the call is being set up. */
  public static <T> void send(CompletableFuture<T> answer, StreamObserver<T> caller) {
    ServerCallStreamObserver<T> stream = (ServerCallStreamObserver<T>) caller;
    stream.setOnCancelHandler(() -> answer.cancel(false));
    answer.whenComplete(
        (value, failure) -> {
          if (stream.isCancelled()) {
            return;
          }
          if (failure != null) {
            stream.onError(Rpcs.toGrpc(failure));
          } else {
            stream.onNext(value);
            stream.onCompleted();
          }
        });
  }
}
