package io.byssus.client.internal;

import io.byssus.client.calls.CallFailure;
import io.byssus.model.ByssusException;
import io.byssus.model.GrpcErrors;
import io.byssus.model.ResultConditions;
import io.byssus.proto.kv.v1.ReadContext;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * What one read does with the age and the condition of its responses.
 *
 * @param maxAgeMs 0 for no limit. The client checks it too, because servers and the dispatchers of
 *     earlier releases do not
 * @param observer receives the context of each response that is returned
 */
public record ResultTerms(long maxAgeMs, Consumer<ReadContext> observer) {
  /** Takes the context of a response, and returns the failure that must replace it. */
  public Optional<CallFailure> accept(ReadContext read) {
    Optional<ByssusException> tooOld = ResultConditions.ageError(read, maxAgeMs);
    if (tooOld.isEmpty()) {
      observer.accept(read);
    }
    return tooOld.map(error -> CallFailure.of(GrpcErrors.toGrpc(error), true));
  }

  /** The same for a caller that can throw the failure. */
  public void require(ReadContext read, String requestId) {
    Optional<CallFailure> failure = accept(read);
    if (failure.isPresent()) {
      throw Failures.read(failure.get(), requestId);
    }
  }
}
