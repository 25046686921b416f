package io.byssus.client.internal.admin;

import io.byssus.client.ByssusClientException;
import io.byssus.client.calls.CallFailure;
import io.byssus.client.calls.CallTag;
import io.byssus.client.calls.Calls;
import io.byssus.client.calls.Cancellations;
import io.byssus.client.calls.RetriedCall;
import io.byssus.client.internal.Blocking;
import io.byssus.client.internal.Failures;
import io.byssus.model.ErrorCode;
import io.grpc.MethodDescriptor;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * One administrative call. An attempt may take as long as the whole call: creating a log takes many
 * seconds, and asking another dispatcher for the same would not make it faster.
 *
 * @param failures sees the failure of every attempt
 */
public record AdminCall<Q, R>(
    Calls calls, MethodDescriptor<Q, R> method, Q request, Consumer<CallFailure> failures) {

  public static <Q, R> AdminCall<Q, R> of(Calls calls, MethodDescriptor<Q, R> method, Q request) {
    return new AdminCall<>(calls, method, request, failure -> {});
  }

  /**
   * Waits for the answer.
   *
   * @param deadline on the clock of {@code calls}
   * @throws ByssusClientException where there is none
   */
  public R run(String requestId, long deadline) {
    return run(CallTag.of(requestId), deadline, failure -> true);
  }

  /** As {@link #run(String, long)}, if {@code mayRepeat} also accepts each retryable failure. */
  R run(CallTag tag, long deadline, Predicate<CallFailure> mayRepeat) {
    CompletableFuture<R> result = new CompletableFuture<>();
    RetriedCall<Q, R> call =
        new RetriedCall<>(
            calls.withPatientAttempts(),
            method,
            () -> request,
            tag,
            deadline,
            failure -> retryable(failure) && mayRepeat.test(failure),
            new RetriedCall.Outcome<>(
                result::complete,
                failure -> result.completeExceptionally(Failures.read(failure, tag.requestId()))));
    Cancellations.passOn(result, call);
    call.start();
    return Blocking.read(result);
  }

  /** A cluster that is not initialised will not become so by itself: tell it at once. */
  private boolean retryable(CallFailure failure) {
    failures.accept(failure);
    return failure.retryable() && failure.code() != ErrorCode.CLUSTER_NOT_READY;
  }
}
