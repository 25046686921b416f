package io.byssus.dispatcher.http;

import com.google.common.base.Stopwatch;
import com.google.gson.JsonElement;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import io.byssus.model.ByssusException;
import io.byssus.model.RecordTags;
import io.byssus.proto.log.v1.RecordTag;
import io.byssus.runtime.InProcessCalls;
import io.grpc.StatusRuntimeException;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/** A plain HTTP request, and the RPCs that serve it. */
record PlainCall(
    HttpExchange exchange,
    PlainRoute route,
    PlainParameters parameters,
    Map<String, ConnectMethod> methods,
    InProcessCalls calls) {
  private static final String AWAIT_COMMIT = "/byssus.changes.v1.ChangeService/AwaitCommit";

  ConnectMethod method() {
    return methods.get("/" + route.rpc());
  }

  static FieldDescriptor field(MessageOrBuilder message, String name) {
    return message.getDescriptorForType().findFieldByName(name);
  }

  /** Calls the route's RPC. */
  void call(Supplier<Message> request, Consumer<Message> then) {
    call(method(), Duration.ZERO, request, then);
  }

  private void call(
      ConnectMethod method, Duration spent, Supplier<Message> request, Consumer<Message> then) {
    var unary =
        new HttpCall.Translation() {
          private Message result;

          @Override
          public Message request() {
            return request.get();
          }

          @Override
          public void received(Message response, Runnable next) {
            result = response;
          }

          @Override
          public void completed() {
            then.accept(result);
          }

          @Override
          public void failed(StatusRuntimeException error) {
            ConnectErrors.respond(exchange, error);
          }
        };
    new HttpCall(exchange, method, unary).start(calls, spent);
  }

  /**
   * Waits for the commits in the parameter {@code after}, and then calls the route's RPC. Both
   * calls share the request's timeout.
   *
   * @param request receives the id of the namespace that includes them; 0 without that parameter
   */
  void read(IntFunction<Message> request, Consumer<Message> then) {
    if (!parameters.has("after")) {
      call(() -> request.apply(0), then);
      return;
    }
    ConnectMethod waiting = methods.get(AWAIT_COMMIT);
    var waited = Stopwatch.createStarted();
    call(
        waiting,
        Duration.ZERO,
        () -> commits(waiting.emptyRequest()),
        reached ->
            call(
                method(),
                waited.elapsed(),
                () -> request.apply((Integer) reached.getField(field(reached, "namespace_id"))),
                then));
  }

  private Message commits(Message empty) {
    Message.Builder request =
        empty.newBuilderForType().setField(field(empty, "namespace"), parameters.namespace());
    List<String> after = parameters.texts("after");
    for (String text : after.equals(List.of("now")) ? List.<String>of() : after) {
      String[] parts = text.split("=", 2);
      if (parts.length != 2) {
        throw ByssusException.invalid(
            "after", "must be now, or SOURCE=POSITION for each source, got '" + text + "'");
      }
      Message.Builder commit = request.newBuilderForField(field(empty, "commits"));
      commit
          .setField(field(commit, "source"), parts[0])
          .setField(field(commit, "position"), parts[1]);
      request.addRepeatedField(field(empty, "commits"), commit.build());
    }
    return request.build();
  }

  /** Sets and returns the response's entity tag. */
  RecordTag tag(long version, ByteString value) {
    RecordTag tag = RecordTags.of(version, value);
    exchange.responseHeaders().set(HttpHeaderNames.ETAG, Preconditions.entityTag(tag));
    return tag;
  }

  void respond(JsonElement json) {
    ByteString body =
        new Compression(exchange, "").compressBody(ByteString.copyFromUtf8(json + "\n"));
    exchange.respond(HttpResponseStatus.OK, ConnectMethod.UNARY_TYPE, body);
  }
}
