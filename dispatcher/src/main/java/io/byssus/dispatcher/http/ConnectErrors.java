package io.byssus.dispatcher.http;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.rpc.BadRequest;
import com.google.rpc.ErrorInfo;
import com.google.rpc.QuotaFailure;
import com.google.rpc.RetryInfo;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.GrpcErrors;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The error format of the Connect protocol, and its HTTP status for each gRPC code. */
final class ConnectErrors {
  /** The details that are also shown as JSON, under the key {@code debug}. */
  private static final List<Class<? extends Message>> READABLE_DETAILS =
      List.of(ErrorInfo.class, RetryInfo.class, QuotaFailure.class, BadRequest.class);

  private ConnectErrors() {}

  static void respond(HttpExchange exchange, ByssusException error) {
    respond(exchange, GrpcErrors.toGrpc(error));
  }

  static void respond(HttpExchange exchange, StatusRuntimeException error) {
    respond(exchange, HttpResponseStatus.valueOf(httpStatus(error.getStatus().getCode())), error);
  }

  /** Responds with a status that HTTP prescribes, such as 415, instead of the code's own. */
  static void respond(HttpExchange exchange, HttpResponseStatus status, ByssusException error) {
    respond(exchange, status, GrpcErrors.toGrpc(error));
  }

  static void respond(
      HttpExchange exchange, HttpResponseStatus status, StatusRuntimeException error) {
    if (status.equals(HttpResponseStatus.UNAUTHORIZED)) {
      exchange.responseHeaders().set(HttpHeaderNames.WWW_AUTHENTICATE, "Bearer");
    }
    if (status.equals(HttpResponseStatus.TOO_MANY_REQUESTS)
        || status.equals(HttpResponseStatus.SERVICE_UNAVAILABLE)) {
      exchange.responseHeaders().set(HttpHeaderNames.RETRY_AFTER, retrySeconds(error));
    }
    exchange.respond(
        status, ConnectMethod.UNARY_TYPE, ByteString.copyFromUtf8(toJson(error) + "\n"));
  }

  /** The header has whole seconds, so the delay is rounded up. */
  private static long retrySeconds(StatusRuntimeException error) {
    Optional<Duration> delay =
        GrpcErrors.retryAfter(GrpcErrors.fromGrpc(error, ErrorCode.SHUTTING_DOWN));
    return Math.max(1, delay.orElse(Duration.ZERO).plusMillis(999).toSeconds());
  }

  private static int httpStatus(Status.Code code) {
    return switch (code) {
      case OK -> 200;
      case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> 400;
      case UNAUTHENTICATED -> 401;
      case PERMISSION_DENIED -> 403;
      case NOT_FOUND -> 404;
      case ALREADY_EXISTS, ABORTED -> 409;
      case RESOURCE_EXHAUSTED -> 429;
      case CANCELLED -> 499;
      case UNKNOWN, INTERNAL, DATA_LOSS -> 500;
      case UNIMPLEMENTED -> 501;
      case UNAVAILABLE -> 503;
      case DEADLINE_EXCEEDED -> 504;
    };
  }

  static JsonObject toJson(StatusRuntimeException error) {
    Status.Code code = error.getStatus().getCode();
    com.google.rpc.Status status = StatusProto.fromThrowable(error);
    JsonObject json = new JsonObject();
    json.addProperty(
        "code", code == Status.Code.CANCELLED ? "canceled" : code.name().toLowerCase(Locale.ROOT));
    json.addProperty("message", status.getMessage());
    JsonArray details = new JsonArray();
    status.getDetailsList().forEach(detail -> details.add(toJson(detail)));
    json.add("details", details);
    return json;
  }

  private static JsonObject toJson(Any detail) {
    JsonObject json = new JsonObject();
    String url = detail.getTypeUrl();
    json.addProperty("type", url.substring(url.lastIndexOf('/') + 1));
    json.addProperty(
        "value",
        Base64.getEncoder().withoutPadding().encodeToString(detail.getValue().toByteArray()));
    for (Class<? extends Message> type : READABLE_DETAILS) {
      if (detail.is(type)) {
        try {
          String text = JsonMessages.print(detail.unpack(type)).toStringUtf8();
          json.add("debug", JsonParser.parseString(text));
        } catch (InvalidProtocolBufferException e) {
          json.addProperty("debug", "the detail is damaged: " + e.getMessage());
        }
      }
    }
    return json;
  }
}
