package io.byssus.client.internal;

import static io.byssus.client.internal.Access.access;

import io.byssus.client.ByssusClientException;
import io.byssus.client.SessionLostException;
import io.byssus.client.calls.CallFailure;
import io.byssus.model.ErrorCode;

/** Turns failures of attempts into the exceptions that callers see. */
public final class Failures {
  private Failures() {}

  /** What a read or an administrative call fails with. */
  public static ByssusClientException read(CallFailure failure, String requestId) {
    ErrorCode code = failure.code();
    String message = message(failure, requestId);
    Throwable cause = failure.cause();
    return code == ErrorCode.INVALID_REQUEST
        ? access().invalid(message, failure.problems(), cause)
        : access().failed(code, message, cause);
  }

  /** What a read fails with whose session or page token is of another incarnation. */
  public static SessionLostException sessionLost(int shard, CallFailure failure, String requestId) {
    return access().sessionLost(shard, message(failure, requestId), failure.cause());
  }

  /** What a write fails with. */
  public static ByssusClientException write(
      CallFailure failure, boolean maybeWritten, String requestId) {
    return maybeWritten ? indeterminate(failure, requestId) : notWritten(failure, requestId);
  }

  /** What a write fails with of which no copy was handed over. */
  public static ByssusClientException notWritten(CallFailure failure, String requestId) {
    if (failure.code() == ErrorCode.INVALID_REQUEST
        || failure.code() == ErrorCode.NAMESPACE_NOT_FOUND) {
      return read(failure, requestId);
    }
    ErrorCode code = failure.unreachable() ? ErrorCode.LOG_UNAVAILABLE : failure.code();
    return access()
        .notWritten(code, "not written: " + message(failure, requestId), failure.cause());
  }

  /** What a write fails with of which a copy may be in the log. */
  static ByssusClientException indeterminate(CallFailure failure, String requestId) {
    return access()
        .indeterminate("may be written: " + message(failure, requestId), failure.cause());
  }

  private static String message(CallFailure failure, String requestId) {
    return failure.message() + " (request " + requestId + ")";
  }
}
