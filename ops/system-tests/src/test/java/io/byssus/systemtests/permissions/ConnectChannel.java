package io.byssus.systemtests.permissions;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Locale;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Makes gRPC calls with one request over the HTTP API, so that tests treat both ports alike. Each
 * open call occupies a thread, and delivers responses until its listener cancels it.
 */
final class ConnectChannel extends Channel {
  private final HttpClient http;
  private final String url;
  private final Executor readers;

  ConnectChannel(HttpClient http, String url, Executor readers) {
    this.http = http;
    this.url = url;
    this.readers = readers;
  }

  @Override
  public String authority() {
    return URI.create(url).getAuthority();
  }

  @Override
  public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
    return new Call<>(method, options);
  }

  private final class Call<Q, R> extends ClientCall<Q, R> {
    private final MethodDescriptor<Q, R> method;
    private final boolean stream;
    private final HttpRequest.Builder request;
    private volatile boolean cancelled;
    private Listener<R> listener;

    Call(MethodDescriptor<Q, R> method, CallOptions options) {
      this.method = method;
      this.stream = method.getType() != MethodDescriptor.MethodType.UNARY;
      long timeout = options.getDeadline().timeRemaining(TimeUnit.MILLISECONDS);
      this.request =
          HttpRequest.newBuilder(URI.create(url + "/" + method.getFullMethodName()))
              .header("content-type", stream ? "application/connect+json" : "application/json")
              .header("connect-timeout-ms", Long.toString(Math.max(0, timeout)));
    }

    @Override
    public void start(Listener<R> listener, Metadata headers) {
      this.listener = listener;
      for (String name : headers.keys()) {
        request.header(name, headers.get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER)));
      }
    }

    @Override
    public void request(int messages) {}

    @Override
    public void sendMessage(Q message) {
      Message typed =
          RpcTable.ALL.stream()
              .filter(rpc -> rpc.name().equals(method.getFullMethodName()))
              .findFirst()
              .orElseThrow()
              .method()
              .parseRequest(method.streamRequest(message));
      byte[] json;
      try {
        json = JsonFormat.printer().print(typed).getBytes(UTF_8);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      byte[] body =
          stream
              ? ByteBuffer.allocate(5 + json.length)
                  .put((byte) 0)
                  .putInt(json.length)
                  .put(json)
                  .array()
              : json;
      request.POST(HttpRequest.BodyPublishers.ofByteArray(body));
    }

    @Override
    public void halfClose() {
      readers.execute(
          () -> {
            try {
              exchange();
              listener.onClose(Status.OK, new Metadata());
            } catch (StatusRuntimeException e) {
              listener.onClose(e.getStatus(), e.getTrailers());
            } catch (IOException | InterruptedException | RuntimeException e) {
              listener.onClose(Status.UNAVAILABLE.withCause(e), new Metadata());
            }
          });
    }

    @Override
    public void cancel(String message, Throwable cause) {
      cancelled = true;
    }

    private void exchange() throws IOException, InterruptedException {
      HttpResponse<InputStream> response =
          http.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
      try (DataInputStream body = new DataInputStream(response.body())) {
        if (response.statusCode() != 200) {
          throw error(parse(body.readAllBytes()));
        }
        if (!stream) {
          deliver(body.readAllBytes());
        }
        while (stream && !cancelled) {
          boolean last = body.readByte() == 2;
          byte[] message = body.readNBytes(body.readInt());
          if (!last) {
            deliver(message);
          } else if (parse(message).has("error")) {
            throw error(parse(message).getAsJsonObject("error"));
          } else {
            return;
          }
        }
      }
    }

    @SuppressWarnings("unchecked") // All responses are Protobuf messages.
    private void deliver(byte[] json) throws IOException {
      Message empty = (Message) method.parseResponse(InputStream.nullInputStream());
      Message.Builder response = empty.newBuilderForType();
      JsonFormat.parser().merge(new String(json, UTF_8), response);
      listener.onMessage((R) response.build());
    }
  }

  private static JsonObject parse(byte[] json) {
    return JsonParser.parseString(new String(json, UTF_8)).getAsJsonObject();
  }

  private static StatusRuntimeException error(JsonObject error) {
    String code = error.get("code").getAsString().replace("canceled", "cancelled");
    com.google.rpc.Status.Builder status =
        com.google.rpc.Status.newBuilder()
            .setCode(Status.Code.valueOf(code.toUpperCase(Locale.ROOT)).value())
            .setMessage(error.get("message").getAsString());
    for (JsonElement each : error.getAsJsonArray("details")) {
      JsonObject detail = each.getAsJsonObject();
      status
          .addDetailsBuilder()
          .setTypeUrl("type.googleapis.com/" + detail.get("type").getAsString())
          .setValue(
              ByteString.copyFrom(Base64.getDecoder().decode(detail.get("value").getAsString())));
    }
    return StatusProto.toStatusRuntimeException(status.build());
  }
}
