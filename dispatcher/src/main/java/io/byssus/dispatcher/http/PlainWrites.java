package io.byssus.dispatcher.http;

import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.byssus.model.ByssusException;
import io.byssus.proto.kv.v1.Acknowledgement;
import io.byssus.proto.kv.v1.DeleteRequest;
import io.byssus.proto.kv.v1.IncrementRequest;
import io.byssus.proto.kv.v1.PutRequest;
import io.byssus.proto.kv.v1.WriteFailureReason;
import io.byssus.proto.kv.v1.WriteOptions;
import io.byssus.proto.kv.v1.WriteResponse;
import io.byssus.proto.log.v1.Lifetime;
import io.grpc.Status;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The plain routes that write. They respond when the write is applied, so that they have its
 * version.
 */
final class PlainWrites {
  private static final WriteOptions APPLIED =
      WriteOptions.newBuilder().setAcknowledgement(Acknowledgement.APPLIED).build();

  private static final long MAX_TTL_SECONDS = Duration.ofDays(36_525).toSeconds();

  private PlainWrites() {}

  static void put(PlainCall call) {
    PlainParameters given = call.parameters();
    if (call.exchange().header(HttpHeaderNames.CONTENT_RANGE).isPresent()) {
      throw ByssusException.invalid("Content-Range", "is not supported; send the whole value");
    }
    var compression = new Compression(call.exchange(), "");
    compression.checkRequest();
    var request =
        PutRequest.newBuilder()
            .setNamespace(given.namespace())
            .setKey(given.key())
            .setVersion(version(given))
            .setOptions(APPLIED);
    Preconditions.ofWrite(call.exchange()).ifPresent(request::setCondition);
    lifetime(given).ifPresent(request::setLifetime);
    write(
        call,
        () -> request.setValue(compression.decompress(call.exchange().takeBody())).build(),
        written -> {
          call.tag(
              given.has("version") ? request.getVersion() : written.getVersion(),
              request.getValue());
          respondEmpty(call);
        });
  }

  static void delete(PlainCall call) {
    PlainParameters given = call.parameters();
    var request =
        DeleteRequest.newBuilder()
            .setNamespace(given.namespace())
            .setKey(given.key())
            .setVersion(version(given))
            .setOptions(APPLIED);
    Preconditions.ofWrite(call.exchange()).ifPresent(request::setCondition);
    write(call, request::build, written -> respondEmpty(call));
  }

  static void increment(PlainCall call) {
    PlainParameters given = call.parameters();
    var request =
        IncrementRequest.newBuilder()
            .setNamespace(given.namespace())
            .setKey(given.key())
            .setDelta(given.number("increment", Long.MIN_VALUE, Long.MAX_VALUE));
    Preconditions.ofWrite(call.exchange()).ifPresent(request::setCondition);
    lifetime(given).ifPresent(request::setLifetime);
    write(
        call,
        request::build,
        written -> {
          call.tag(
              written.getVersion(), ByteString.copyFromUtf8(Long.toString(written.getSums(0))));
          call.respond(new JsonPrimitive(written.getSums(0)));
        });
  }

  static void sendEvents(PlainCall call) {
    var compression = new Compression(call.exchange(), "");
    compression.checkRequest();
    Message.Builder request = call.parameters().toRequest(call.method().emptyRequest());
    call.call(
        () ->
            request
                .setField(
                    PlainCall.field(request, "events"),
                    PlainJson.events(compression.decompress(call.exchange().takeBody())))
                .build(),
        stored -> respondEmpty(call));
  }

  private static void write(
      PlainCall call, Supplier<Message> request, Consumer<WriteResponse> tookEffect) {
    call.call(
        request,
        response -> {
          var written = (WriteResponse) response;
          if (written.hasFailure()) {
            refuse(call.exchange(), written.getFailure().getReason());
          } else if (written.getSuperseded() > 0) {
            refuse(call.exchange(), WriteFailureReason.VERSION_NOT_ABOVE);
          } else {
            tookEffect.accept(written);
          }
        });
  }

  private static void respondEmpty(PlainCall call) {
    call.exchange()
        .respond(HttpResponseStatus.NO_CONTENT, ConnectMethod.UNARY_TYPE, ByteString.EMPTY);
  }

  private static void refuse(HttpExchange exchange, WriteFailureReason reason) {
    String cause =
        switch (reason) {
          case CONDITION_NOT_MET -> "the condition does not hold; read the record again";
          case VERSION_NOT_ABOVE -> "the record already has this version or a higher one";
          case NOT_A_NUMBER -> "the record's value is not a whole number";
          case OUT_OF_RANGE -> "the sum does not fit into 64 bits";
          default -> "the namespace's conflict rule does not allow this write";
        };
    ConnectErrors.respond(
        exchange,
        reason == WriteFailureReason.CONDITION_NOT_MET
            ? HttpResponseStatus.PRECONDITION_FAILED
            : HttpResponseStatus.CONFLICT,
        Status.FAILED_PRECONDITION
            .withDescription("nothing was written, because " + cause)
            .asRuntimeException());
  }

  private static long version(PlainParameters given) {
    return given.has("version") ? given.number("version", 1, Long.MAX_VALUE) : 0;
  }

  private static Optional<Lifetime> lifetime(PlainParameters given) {
    return Optional.of("ttlSeconds")
        .filter(given::has)
        .map(
            name ->
                Lifetime.newBuilder()
                    .setTtlMs(1_000 * given.number(name, 1, MAX_TTL_SECONDS))
                    .build());
  }
}
