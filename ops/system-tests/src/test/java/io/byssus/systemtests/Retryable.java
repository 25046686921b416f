package io.byssus.systemtests;

import io.byssus.client.ByssusClientException;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import java.util.NoSuchElementException;
import java.util.Optional;
import org.apache.kafka.common.errors.RetriableException;

/**
 * The errors that a test may ignore while it waits, as predicates for Awaitility's {@code
 * ignoreExceptionsMatching}. Any other error, such as {@code INTERNAL_FAULT}, must fail the test
 * even if the next attempt would succeed.
 */
public final class Retryable {
  private Retryable() {}

  /** Whether Byssus or Kafka reports that a repetition of the call may succeed. */
  public static boolean isTransient(Throwable failure) {
    Optional<ErrorCode> code = code(failure);
    if (code.isPresent()) {
      return code.get().retryAfter().isPresent() || code.get() == ErrorCode.DEADLINE_PASSED;
    }
    return failure instanceof RetriableException
        || (failure.getCause() != null && isTransient(failure.getCause()));
  }

  /**
   * Also accepts a result that does not exist yet: a namespace that no generation serves, or an
   * empty {@link Optional} in the test's condition.
   */
  public static boolean isTransientOrAbsent(Throwable failure) {
    return isTransient(failure)
        || failure instanceof NoSuchElementException
        || code(failure).equals(Optional.of(ErrorCode.NAMESPACE_NOT_FOUND));
  }

  private static Optional<ErrorCode> code(Throwable failure) {
    if (failure instanceof ByssusClientException client) {
      return Optional.of(client.code());
    }
    return failure instanceof ByssusException error ? Optional.of(error.code()) : Optional.empty();
  }
}
