package io.byssus.dispatcher.http;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.byssus.model.ErrorCode;
import io.byssus.model.GrpcErrors;
import io.grpc.StatusRuntimeException;
import java.util.regex.Pattern;

/**
 * Sends a subscription as server-sent events. A cursor covers a whole response, so each response is
 * one event, and a client that resumes gets no change twice.
 *
 * <p>Every event has both data and an id: some clients ignore the id of an event without data, and
 * others discard their cursor after an event without an id. See decision 0083.
 */
final class EventStream implements HttpCall.Translation {
  private static final String CONTENT_TYPE = "text/event-stream";

  /** Excludes line breaks, because the request's cursor is repeated before it is validated. */
  private static final Pattern ID = Pattern.compile("[!-~]+");

  private final PlainCall call;

  /** The position of the client; empty until it has one. */
  private String cursor;

  EventStream(PlainCall call) {
    this.call = call;
    this.cursor =
        call.exchange()
            .header("last-event-id")
            .filter(id -> !id.isEmpty())
            .orElseGet(() -> call.parameters().text("cursor"));
  }

  @Override
  public Message request() {
    Message.Builder request = call.parameters().toRequest(call.method().emptyRequest());
    return request.setField(PlainCall.field(request, "cursor"), cursor).build();
  }

  @Override
  public void received(Message response, Runnable next) {
    JsonObject batch = PlainJson.of(response, call.route().jsonFields());
    cursor = batch.remove("cursor").getAsString();
    boolean heartbeat =
        batch.getAsJsonArray("changes").isEmpty() && batch.getAsJsonArray("warnings").isEmpty();
    begin();
    // The space is optional. Without it, scripts that select the lines "data: " skip heartbeats.
    call.exchange().send(event(heartbeat ? "event: heartbeat\ndata:" : "data: ", batch), next);
  }

  private ByteString event(String prefix, JsonObject data) {
    String id = ID.matcher(cursor).matches() ? "id: " + cursor + "\n" : "";
    return ByteString.copyFromUtf8(prefix + data + "\n" + id + "\n");
  }

  private void begin() {
    if (!call.exchange().hasBegun()) {
      call.exchange().begin(CONTENT_TYPE);
    }
  }

  @Override
  public void completed() {
    begin();
    call.exchange().end(ByteString.EMPTY);
  }

  /** A browser reconnects only after the status 200, so a temporary failure gets that too. */
  @Override
  public void failed(StatusRuntimeException error) {
    if (call.exchange().hasBegun()
        || GrpcErrors.fromGrpc(error, ErrorCode.SHUTTING_DOWN).code().retryAfter().isPresent()) {
      begin();
      call.exchange().end(event("event: failure\ndata: ", ConnectErrors.toJson(error)));
    } else {
      ConnectErrors.respond(call.exchange(), error);
    }
  }
}
