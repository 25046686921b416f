package io.byssus.dispatcher.http;

import com.google.protobuf.Message;
import io.byssus.dispatcher.writes.IdempotencyKey;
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
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Makes an in-process gRPC call for an HTTP request, with the client's identity. gRPC runs the
 * listener's methods one at a time, on the port's pool.
 *
 * <p>The request is built when the server asks for it, which is after authentication and admission.
 */
final class HttpCall extends ClientCall.Listener<Message> {
  private static final Pattern TIMEOUT = Pattern.compile("[0-9]{1,10}");

  /** No other header reaches the services, so a client cannot set an internal one. */
  private static final List<Metadata.Key<String>> FORWARDED =
      List.of(
          CallHeaders.AUTHORIZATION,
          CallHeaders.CALLER_NAME,
          CallHeaders.CRITICALITY,
          CallHeaders.IDEMPOTENCY_KEY);

  private static final List<Metadata.Key<String>> RETURNED =
      List.of(CallHeaders.SESSION, CallHeaders.IDEMPOTENCY_KEY);

  private final HttpExchange exchange;
  private final MethodDescriptor<Message, Message> method;
  private final Translation translation;
  private final String requestId = RequestId.current().orElseThrow();

  private ClientCall<Message, Message> call;
  private boolean requestSent;

  /** Why this class has cancelled the call. */
  private Optional<ByssusException> failure = Optional.empty();

  /** Converts between HTTP and the messages of one call. An exception leads to {@link #failed}. */
  interface Translation {
    Message request();

    /**
     * Runs {@code next} when the socket has accepted a stream's message, so that a slow client
     * slows the handler down.
     */
    void received(Message response, Runnable next);

    void completed();

    void failed(StatusRuntimeException error);
  }

  HttpCall(HttpExchange exchange, ConnectMethod method, Translation translation) {
    this.exchange = exchange;
    this.method = method.descriptor();
    this.translation = translation;
  }

  /** Throws a {@link ByssusException} if the call cannot start. */
  void start(InProcessCalls calls) {
    start(calls, Duration.ZERO);
  }

  /** Starts a call after an earlier one has {@code spent} a part of the request's timeout. */
  void start(InProcessCalls calls, Duration spent) {
    if (calls.isClosing()) {
      throw new ByssusException(
          ErrorCode.SHUTTING_DOWN, "this dispatcher is stopping; retry on another one");
    }
    CallOptions options = options(spent);
    Metadata headers = new Metadata();
    headers.put(CallHeaders.REQUEST_ID, requestId);
    FORWARDED.forEach(key -> exchange.header(key.name()).ifPresent(text -> headers.put(key, text)));
    exchange
        .request()
        .headers()
        .getAll(CallHeaders.SESSION.name())
        .forEach(token -> headers.put(CallHeaders.SESSION, token));
    // Metadata replaces other characters than ASCII, which would make different keys equal.
    exchange.header(CallHeaders.IDEMPOTENCY_KEY.name()).ifPresent(IdempotencyKey::check);
    HttpExchange.Peer peer = exchange.peer();
    exchange
        .context()
        .run(
            () -> {
              call = calls.newCall(method, options, peer.remote(), peer.session());
              call.start(this, headers);
            });
  }

  private CallOptions options(Duration spent) {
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
    return CallOptions.DEFAULT.withDeadlineAfter(millis - spent.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public void onReady() {
    if (!requestSent) {
      requestSent = true;
      cancelOnFailure(this::sendRequest);
    }
  }

  private void sendRequest() {
    Message request = translation.request();
    call.request(1);
    call.sendMessage(request);
    call.halfClose();
  }

  @Override
  public void onHeaders(Metadata headers) {
    for (Metadata.Key<String> key : RETURNED) {
      if (headers.containsKey(key) && !exchange.hasBegun()) {
        exchange.responseHeaders().set(key.name(), headers.get(key));
      }
    }
  }

  @Override
  public void onMessage(Message response) {
    cancelOnFailure(() -> translation.received(response, () -> call.request(1)));
  }

  private void cancelOnFailure(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException e) {
      failure = Optional.of(error(e));
      call.cancel("the HTTP request or its response cannot be converted", null);
    }
  }

  private ByssusException error(RuntimeException cause) {
    return RequestId.call(requestId, () -> InternalFaults.tell(cause, method.getFullMethodName()));
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    if (failure.isPresent()) {
      translation.failed(GrpcErrors.toGrpc(failure.get()));
    } else if (status.getCode() == Status.Code.DEADLINE_EXCEEDED && trailers.keys().isEmpty()) {
      translation.failed(GrpcErrors.toGrpc(timedOut()));
    } else if (!status.isOk()) {
      translation.failed(status.asRuntimeException(trailers));
    } else {
      try {
        RequestId.run(requestId, translation::completed);
      } catch (RuntimeException e) {
        translation.failed(GrpcErrors.toGrpc(error(e)));
      }
    }
  }

  private static ByssusException timedOut() {
    return new ByssusException(
        ErrorCode.DEADLINE_PASSED,
        "the call did not finish within its Connect-Timeout-Ms; if it requested a change, the"
            + " change may have taken effect");
  }
}
