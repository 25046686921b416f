package io.byssus.client.calls;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.FieldProblem;
import io.byssus.model.GrpcErrors;
import io.byssus.model.Position;
import io.byssus.proto.kv.v1.KeyError;
import io.byssus.proto.kv.v1.WriteError;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Why one attempt failed, with what the decision about the next attempt needs.
 *
 * @param code what happened
 * @param message the sentence for people
 * @param problems the fields at fault, with INVALID_REQUEST
 * @param named whether a Byssus process said so; else gRPC did
 * @param status the gRPC status code
 * @param sent whether the request may have left this process
 * @param retryDelay how long to wait at least before trying again
 * @param cause the failure as gRPC gave it; null where the SDK found it by itself
 * @param retry overrides what the code and the status imply
 */
public record CallFailure(
    ErrorCode code,
    String message,
    List<FieldProblem> problems,
    boolean named,
    Status.Code status,
    boolean sent,
    Duration retryDelay,
    Throwable cause,
    Retry retry) {

  /** Whether another attempt may succeed. */
  public enum Retry {
    BY_REASON,
    /** A change of permissions ended a stream. A new stream shows what is still permitted. */
    ALWAYS,
    /** The client's TLS settings do not match the cluster's. */
    NEVER
  }

  private static final long HURRIED_NANOS = Duration.ofMillis(500).toNanos();

  private static final Set<ErrorCode> RETRYABLE =
      EnumSet.of(
          ErrorCode.LOG_UNAVAILABLE,
          ErrorCode.INDETERMINATE,
          ErrorCode.NO_REPLICA,
          ErrorCode.REPLICA_BEHIND,
          ErrorCode.SHARD_NOT_HERE,
          ErrorCode.OVERLOADED,
          ErrorCode.SHARD_LAGGING,
          ErrorCode.SHUTTING_DOWN,
          ErrorCode.CLUSTER_NOT_READY,
          ErrorCode.NOT_LEADER,
          ErrorCode.CONTROL_PLANE_UNAVAILABLE,
          // Of the attempt: its deadline is nearer than the call's.
          ErrorCode.DEADLINE_PASSED);

  /** What gRPC answers where a connection, a stream or a peer broke. */
  private static final Set<Status.Code> BROKEN =
      EnumSet.of(
          Status.Code.UNAVAILABLE,
          Status.Code.CANCELLED,
          Status.Code.DEADLINE_EXCEEDED,
          Status.Code.INTERNAL,
          Status.Code.UNKNOWN);

  /**
   * The reasons with which a dispatcher says that it has not handed this copy of a write to the
   * log. Any other answer, and silence, may hide a copy that is on its way.
   */
  private static final Set<ErrorCode> NOT_HANDED_OVER =
      EnumSet.of(
          ErrorCode.INVALID_REQUEST,
          ErrorCode.NAMESPACE_NOT_FOUND,
          ErrorCode.NAMESPACE_CHANGED,
          ErrorCode.NAMESPACE_READ_ONLY,
          ErrorCode.LOG_UNAVAILABLE,
          ErrorCode.LOG_REFUSED,
          ErrorCode.WRITE_EXPIRED,
          ErrorCode.OVERLOADED,
          ErrorCode.SHARD_LAGGING,
          ErrorCode.SHUTTING_DOWN,
          ErrorCode.CLUSTER_NOT_READY,
          ErrorCode.UNAUTHENTICATED,
          ErrorCode.PERMISSION_DENIED,
          // Of the look for the namespace.
          ErrorCode.CONTROL_PLANE_UNAVAILABLE,
          ErrorCode.DEADLINE_PASSED);

  /** The failure of one key or scan of a read. */
  public static CallFailure of(KeyError error) {
    return ofPart(error.getReason(), error.getMessage(), List.of(), Duration.ZERO);
  }

  /** The failure of one write of a stream. */
  public static CallFailure of(WriteError error) {
    return ofPart(
        error.getReason(),
        error.getMessage(),
        error.getProblemsList().stream()
            .map(problem -> new FieldProblem(problem.getField(), problem.getProblem()))
            .toList(),
        Duration.ofMillis(error.getRetryAfterMs()));
  }

  private static CallFailure ofPart(
      String reason, String message, List<FieldProblem> problems, Duration retryDelay) {
    ErrorCode code = ErrorCode.named(reason).orElse(ErrorCode.INTERNAL_FAULT);
    Duration asked = code.retryAfter().orElse(Duration.ZERO);
    return new CallFailure(
        code,
        message,
        problems,
        true,
        code.status(),
        true,
        retryDelay.compareTo(asked) < 0 ? asked : retryDelay,
        null,
        Retry.BY_REASON);
  }

  /** The failure that an attempt ended with. */
  public static CallFailure of(Throwable failure, boolean sent) {
    ByssusException error = GrpcErrors.fromGrpc(failure, ErrorCode.NO_REPLICA);
    boolean named = false;
    Duration retryDelay = Duration.ZERO;
    com.google.rpc.Status details = StatusProto.fromThrowable(failure);
    if (details != null) {
      for (Any detail : details.getDetailsList()) {
        named |= isOurs(detail);
        retryDelay = retryDelay.compareTo(delay(detail)) < 0 ? delay(detail) : retryDelay;
      }
    }
    return new CallFailure(
        error.code(),
        String.valueOf(error.getMessage()),
        error.problems(),
        named,
        Status.fromThrowable(failure).getCode(),
        sent,
        retryDelay,
        failure,
        error.metadata().containsKey(GrpcErrors.INTERRUPTED) ? Retry.ALWAYS : Retry.BY_REASON);
  }

  /** A failure that the SDK found by itself, before anything was sent. */
  public static CallFailure local(ErrorCode code, String message) {
    return new CallFailure(
        code, message, List.of(), true, code.status(), false, Duration.ZERO, null, Retry.BY_REASON);
  }

  /** A dispatcher ended a stream, as if all were well, before its last message had come. */
  public static CallFailure endedEarly() {
    return local(ErrorCode.SHUTTING_DOWN, "the dispatcher ended the stream prematurely");
  }

  /**
   * What to tell of a call whose last attempt failed so: that the deadline passed is news only
   * where no earlier attempt said why.
   *
   * @param earlier null for none
   */
  public CallFailure orEarlier(CallFailure earlier) {
    return orEarlier(earlier, Long.MAX_VALUE);
  }

  /** The same for an attempt that had this much time. */
  public CallFailure orEarlier(CallFailure earlier, long allowedNanos) {
    return earlier != null && mayHaveLackedTime(allowedNanos) ? earlier : this;
  }

  /** Whether an attempt that had this much time may have failed only for lack of it. */
  public boolean mayHaveLackedTime(long allowedNanos) {
    return code == ErrorCode.DEADLINE_PASSED || (allowedNanos < HURRIED_NANOS && retryable());
  }

  /** The same failure as that of a connection, with a better message. */
  CallFailure explained(String explanation, Retry next) {
    return new CallFailure(
        ErrorCode.NO_REPLICA,
        explanation,
        problems,
        false,
        Status.Code.UNAVAILABLE,
        sent,
        retryDelay,
        cause,
        next);
  }

  private static boolean isOurs(Any detail) {
    try {
      return detail.is(ErrorInfo.class)
          && detail.unpack(ErrorInfo.class).getDomain().equals(GrpcErrors.DOMAIN);
    } catch (InvalidProtocolBufferException e) {
      return false;
    }
  }

  private static Duration delay(Any detail) {
    try {
      if (detail.is(RetryInfo.class)) {
        com.google.protobuf.Duration delay = detail.unpack(RetryInfo.class).getRetryDelay();
        return Duration.ofSeconds(delay.getSeconds(), delay.getNanos());
      }
    } catch (InvalidProtocolBufferException e) {
      // A delay that cannot be read is a delay that was not asked for.
    }
    return Duration.ZERO;
  }

  /** What is wrong with the acknowledgement of a write to a shard; null if nothing is. */
  public static CallFailure implausible(int shard, long position, int expected) {
    if (shard != expected) {
      // Under another number of shards the sequence may be that of another write of this client.
      return local(
          ErrorCode.WRONG_CLUSTER,
          "the write was for shard "
              + expected
              + ", but shard "
              + shard
              + " responded: this is not the cluster that the client was created for");
    }
    return Position.incarnation(position) == 0
        ? local(
            ErrorCode.INTERNAL_FAULT,
            "the dispatcher acknowledged the write without a log position")
        : null;
  }

  /** Whether the same call may succeed when it is repeated. */
  public boolean retryable() {
    if (retry != Retry.BY_REASON) {
      return retry == Retry.ALWAYS;
    }
    return named ? RETRYABLE.contains(code) : BROKEN.contains(status);
  }

  /** Whether another dispatcher may do better at once, without a wait. */
  boolean ofThisDispatcher() {
    return named ? code == ErrorCode.SHUTTING_DOWN : BROKEN.contains(status);
  }

  /** Whether the dispatcher did not respond in time. */
  boolean timedOut() {
    return !named && status == Status.Code.DEADLINE_EXCEEDED;
  }

  /** Whether the dispatcher could not be reached at all, or broke. */
  public boolean unreachable() {
    return !named && status == Status.Code.UNAVAILABLE;
  }

  /** Whether a copy of a write may be in the log, or on its way there, after this failure. */
  public boolean maybeHandedOver() {
    return named ? retry == Retry.ALWAYS || !NOT_HANDED_OVER.contains(code) : sent;
  }

  /** Whether what this client has learnt of the namespace, or of the dispatchers' clock, is old. */
  public boolean knowledgeIsStale() {
    return code == ErrorCode.NAMESPACE_CHANGED
        || code == ErrorCode.NAMESPACE_NOT_FOUND
        || code == ErrorCode.WRITE_EXPIRED;
  }

  /** Whether a write may succeed under another stamp; under this one it never will. */
  public boolean needsNewStamp() {
    return code == ErrorCode.NAMESPACE_CHANGED || code == ErrorCode.WRITE_EXPIRED;
  }
}
