package io.byssus.model;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.BadRequest;
import com.google.rpc.ErrorInfo;
import com.google.rpc.QuotaFailure;
import com.google.rpc.RetryInfo;
import io.byssus.proto.kv.v1.KeyError;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Carries {@link ByssusException}s over gRPC with the details of {@code google.rpc}, and back. */
public final class GrpcErrors {
  /** The domain of every {@code google.rpc.ErrorInfo}. */
  public static final String DOMAIN = "byssus";

  /**
   * In the metadata of an error: when a caller may come again, milliseconds, where that is not what
   * its code says.
   */
  public static final String RETRY_AFTER_MS = "retry_after_ms";

  /** In the metadata of {@link ErrorCode#OVERLOADED}: the namespace whose quota is used up. */
  public static final String QUOTA = "quota";

  /** In the metadata of {@link ErrorCode#OVERLOADED}: the servers whose disks are nearly full. */
  public static final String DISK_FULL = "disk_full";

  /** In the metadata of {@link ErrorCode#PERMISSION_DENIED}: the permission that is missing. */
  public static final String PERMISSION = "permission";

  /**
   * In the metadata of {@link ErrorCode#UNAUTHENTICATED} and {@link ErrorCode#PERMISSION_DENIED}:
   * present if the error ended a stream whose earlier requests may have taken effect.
   */
  public static final String INTERRUPTED = "interrupted";

  private static final String NUMBER = "number";

  /** gRPC clients reset a call whose trailers exceed 8 KiB, and report INTERNAL instead. */
  private static final int MAX_TRAILER_BYTES = 7_700;

  private GrpcErrors() {}

  /** The gRPC form of an error, to be sent to a caller. A very long error is shortened. */
  public static StatusRuntimeException toGrpc(ByssusException error) {
    com.google.rpc.Status status = status(error);
    return StatusProto.toStatusRuntimeException(
        trailerBytes(status) <= MAX_TRAILER_BYTES ? status : status(shortened(error)));
  }

  /** The details are sent in Base64, and the message again in percent-encoding. */
  private static int trailerBytes(com.google.rpc.Status status) {
    int bytes = status.getSerializedSize() * 4 / 3;
    for (byte each : status.getMessageBytes().toByteArray()) {
      bytes += each < ' ' || each >= '~' || each == '%' ? 3 : 1;
    }
    return bytes;
  }

  private static ByssusException shortened(ByssusException error) {
    Map<String, String> metadata = new HashMap<>(error.metadata());
    metadata.replaceAll((key, value) -> shortened(value, 100));
    return new ByssusException(
        error.code(),
        shortened(error.getMessage(), 300),
        error.problems().stream()
            .limit(4)
            .map(
                each ->
                    new FieldProblem(shortened(each.field(), 40), shortened(each.problem(), 120)))
            .toList(),
        metadata,
        null);
  }

  /** Keeps both ends, because the next step follows the quoted input. */
  private static String shortened(String text, int max) {
    return text.length() <= max
        ? text
        : text.substring(0, max / 2) + "…" + text.substring(text.length() - max / 2);
  }

  /** Returns the error with its details, regardless of the size limit of trailers. */
  public static com.google.rpc.Status status(ByssusException error) {
    ErrorCode code = error.code();
    com.google.rpc.Status.Builder status =
        com.google.rpc.Status.newBuilder()
            .setCode(code.status().value())
            .setMessage(error.getMessage())
            .addDetails(
                Any.pack(
                    ErrorInfo.newBuilder()
                        .setDomain(DOMAIN)
                        .setReason(code.name())
                        .putAllMetadata(error.metadata())
                        .putMetadata(NUMBER, Integer.toString(code.number()))
                        .build()));
    retryAfter(error)
        .ifPresent(
            delay ->
                status.addDetails(
                    Any.pack(RetryInfo.newBuilder().setRetryDelay(toProto(delay)).build())));
    if (error.metadata().containsKey(QUOTA)) {
      status.addDetails(
          Any.pack(
              QuotaFailure.newBuilder()
                  .addViolations(
                      QuotaFailure.Violation.newBuilder()
                          .setSubject("namespace:" + error.metadata().get(QUOTA))
                          .setDescription(error.getMessage()))
                  .build()));
    }
    if (!error.problems().isEmpty()) {
      BadRequest.Builder bad = BadRequest.newBuilder();
      for (FieldProblem problem : error.problems()) {
        bad.addFieldViolationsBuilder().setField(problem.field()).setDescription(problem.problem());
      }
      status.addDetails(Any.pack(bad.build()));
    }
    return status.build();
  }

  /** How long a caller should wait before it retries; empty if a retry does not help. */
  public static Optional<Duration> retryAfter(ByssusException error) {
    return Optional.ofNullable(error.metadata().get(RETRY_AFTER_MS))
        .map(millis -> Duration.ofMillis(Long.parseLong(millis)))
        .or(error.code()::retryAfter);
  }

  /** The failure of one key or scan of a read. */
  public static ByssusException fromKeyError(KeyError error) {
    return new ByssusException(
        ErrorCode.named(error.getReason()).orElse(ErrorCode.INTERNAL_FAULT), error.getMessage());
  }

  /**
   * The error that a failed call stands for. A gRPC failure without Byssus' details (the peer was
   * not reached, or is no Byssus process) becomes the code that a caller can act on: {@code
   * whenUnreachable} for UNAVAILABLE, {@link ErrorCode#DEADLINE_PASSED}, {@link
   * ErrorCode#OVERLOADED}, {@link ErrorCode#NOT_SUPPORTED} for a call that the peer does not know,
   * else {@link ErrorCode#INTERNAL_FAULT}.
   */
  public static ByssusException fromGrpc(Throwable failure, ErrorCode whenUnreachable) {
    if (failure instanceof ByssusException error) {
      return error;
    }
    com.google.rpc.Status status = StatusProto.fromThrowable(failure);
    if (status == null) {
      return new ByssusException(ErrorCode.INTERNAL_FAULT, String.valueOf(failure), failure);
    }
    try {
      ErrorInfo info = null;
      List<FieldProblem> problems = new ArrayList<>();
      for (Any detail : status.getDetailsList()) {
        if (detail.is(ErrorInfo.class)) {
          info = detail.unpack(ErrorInfo.class);
        } else if (detail.is(BadRequest.class)) {
          detail
              .unpack(BadRequest.class)
              .getFieldViolationsList()
              .forEach(v -> problems.add(new FieldProblem(v.getField(), v.getDescription())));
        }
      }
      ErrorCode code = info == null ? null : codeOf(info);
      if (code != null) {
        Map<String, String> metadata = new HashMap<>(info.getMetadataMap());
        metadata.remove(NUMBER);
        return new ByssusException(code, status.getMessage(), problems, metadata, failure);
      }
    } catch (InvalidProtocolBufferException e) {
      failure.addSuppressed(e);
    }
    ErrorCode code = withoutDetails(status.getCode(), whenUnreachable);
    String message = withCause(failure);
    return new ByssusException(
        code,
        code == ErrorCode.NOT_SUPPORTED
            ? "the remote process runs a release that does not support this call; upgrade"
                + " it: "
                + message
            : message,
        failure);
  }

  /**
   * Where gRPC has "io exception" and the like for a connection that failed, its cause says which
   * address refused it.
   */
  private static String withCause(Throwable failure) {
    String message = String.valueOf(failure.getMessage());
    Throwable cause = failure.getCause();
    return cause == null || cause.getMessage() == null || message.contains(cause.getMessage())
        ? message
        : message + ": " + cause.getMessage();
  }

  private static ErrorCode codeOf(ErrorInfo info) {
    if (!info.getDomain().equals(DOMAIN)) {
      return null;
    }
    return ErrorCode.named(info.getReason()).orElse(null);
  }

  private static ErrorCode withoutDetails(int grpcCode, ErrorCode whenUnreachable) {
    Status.Code code = Status.fromCodeValue(grpcCode).getCode();
    return switch (code) {
      case UNAVAILABLE -> whenUnreachable;
      case DEADLINE_EXCEEDED, CANCELLED -> ErrorCode.DEADLINE_PASSED;
      case RESOURCE_EXHAUSTED -> ErrorCode.OVERLOADED;
      case UNIMPLEMENTED -> ErrorCode.NOT_SUPPORTED;
      case UNAUTHENTICATED -> ErrorCode.UNAUTHENTICATED;
      default -> ErrorCode.INTERNAL_FAULT;
    };
  }

  private static com.google.protobuf.Duration toProto(Duration delay) {
    return com.google.protobuf.Duration.newBuilder()
        .setSeconds(delay.getSeconds())
        .setNanos(delay.getNano())
        .build();
  }
}
