package io.byssus.dispatcher.http;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.byssus.model.ByssusException;
import io.byssus.model.CallHeaders;
import io.byssus.model.ErrorCode;
import io.byssus.model.GrpcErrors;
import io.byssus.runtime.InProcessCalls;
import io.byssus.runtime.InternalFaults;
import io.byssus.runtime.RequestId;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Translates one call of the <a href="https://connectrpc.com/docs/protocol">Connect protocol</a>
 * into an in-process gRPC call. gRPC runs the listener's methods one at a time, on the port's pool.
 *
 * <p>The request is parsed when the server asks for it, which is after authentication and
 * admission. The next message of a stream is requested when the socket has accepted the previous
 * one, so a slow client slows the handler down.
 */
final class ConnectCall extends ClientCall.Listener<Message> {
  private static final Pattern TIMEOUT = Pattern.compile("[0-9]{1,10}");

  /** No other header reaches the services, so a client cannot set an internal one. */
  private static final List<Metadata.Key<String>> FORWARDED =
      List.of(CallHeaders.AUTHORIZATION, CallHeaders.CRITICALITY);

  private final HttpExchange exchange;
  private final ConnectMethod method;
  private final Compression compression;
  private final String requestId = RequestId.current().orElseThrow();
  private ClientCall<Message, Message> call;
  private boolean requestSent;
  private ByteString unaryResponse = ByteString.EMPTY;

  /** Why this class has cancelled the call. */
  private Optional<ByssusException> failure = Optional.empty();

  ConnectCall(HttpExchange exchange, ConnectMethod method) {
    this.exchange = exchange;
    this.method = method;
    this.compression = new Compression(exchange, method.isStream() ? "connect-" : "");
  }

  void start(InProcessCalls calls) {
    if (method.isStream()) {
      // A stream may stay silent for a long time, and its status is in its last message.
      compression.announce();
      exchange.begin(method.contentType());
    }
    CallOptions options;
    try {
      check(calls);
      options = options();
    } catch (ByssusException e) {
      fail(GrpcErrors.toGrpc(e));
      return;
    }
    Metadata headers = new Metadata();
    headers.put(CallHeaders.REQUEST_ID, requestId);
    FORWARDED.forEach(key -> exchange.header(key.name()).ifPresent(text -> headers.put(key, text)));
    HttpExchange.Peer peer = exchange.peer();
    exchange
        .context()
        .run(
            () -> {
              call = calls.newCall(method.descriptor(), options, peer.remote(), peer.session());
              call.start(this, headers);
            });
  }

  private void check(InProcessCalls calls) {
    if (!method.type().clientSendsOneMessage()) {
      throw new ByssusException(
          ErrorCode.NOT_SUPPORTED,
          method.name()
              + " streams its requests, which the HTTP API does not support; use gRPC, or a unary"
              + " method such as WriteBatch");
    }
    String version = exchange.header("connect-protocol-version").orElse("1");
    if (!version.equals("1")) {
      throw ByssusException.invalid("Connect-Protocol-Version", "must be 1, got '" + version + "'");
    }
    compression.checkRequest();
    if (calls.isClosing()) {
      throw new ByssusException(
          ErrorCode.SHUTTING_DOWN, "this dispatcher is stopping; retry on another one");
    }
  }

  private CallOptions options() {
    Optional<String> timeout = exchange.header("connect-timeout-ms");
    if (timeout.isEmpty()) {
      return CallOptions.DEFAULT;
    }
    if (!TIMEOUT.matcher(timeout.get()).matches()) {
      throw ByssusException.invalid(
          "Connect-Timeout-Ms", "must have 1 to 10 digits, got '" + timeout.get() + "'");
    }
    long millis = Long.parseLong(timeout.get());
    if (millis == 0) {
      throw timedOut();
    }
    return CallOptions.DEFAULT.withDeadlineAfter(millis, TimeUnit.MILLISECONDS);
  }

  @Override
  public void onReady() {
    if (!requestSent) {
      requestSent = true;
      cancelOnFailure(this::sendRequest);
    }
  }

  private void sendRequest() {
    ByteString body = exchange.takeBody();
    ByteString json =
        method.isStream() ? Envelopes.open(body, compression) : compression.decompress(body);
    Message request = JsonMessages.parse(json, method.emptyRequest());
    call.request(1);
    call.sendMessage(request);
    call.halfClose();
  }

  @Override
  public void onMessage(Message response) {
    cancelOnFailure(
        () -> {
          ByteString json = JsonMessages.print(response);
          if (method.isStream()) {
            exchange.send(Envelopes.message(json, compression), () -> call.request(1));
          } else {
            unaryResponse = json;
          }
        });
  }

  private void cancelOnFailure(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException e) {
      failure = Optional.of(RequestId.call(requestId, () -> InternalFaults.tell(e, method.name())));
      call.cancel("the HTTP request or its response cannot be converted", null);
    }
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    if (failure.isPresent()) {
      fail(GrpcErrors.toGrpc(failure.get()));
    } else if (status.getCode() == Status.Code.DEADLINE_EXCEEDED && trailers.keys().isEmpty()) {
      fail(GrpcErrors.toGrpc(timedOut()));
    } else if (!status.isOk()) {
      fail(status.asRuntimeException(trailers));
    } else if (method.isStream()) {
      exchange.end(Envelopes.end(new JsonObject()));
    } else {
      exchange.respond(
          HttpResponseStatus.OK,
          method.contentType(),
          compression.compressBody(unaryResponse.concat(JsonMessages.NEWLINE)));
    }
  }

  private static ByssusException timedOut() {
    return new ByssusException(
        ErrorCode.DEADLINE_PASSED,
        "the call did not finish within its Connect-Timeout-Ms; if it requested a change, the"
            + " change may have taken effect");
  }

  private void fail(StatusRuntimeException error) {
    if (method.isStream()) {
      JsonObject end = new JsonObject();
      end.add("error", ConnectErrors.toJson(error));
      exchange.end(Envelopes.end(end));
    } else {
      ConnectErrors.respond(exchange, error);
    }
  }
}
