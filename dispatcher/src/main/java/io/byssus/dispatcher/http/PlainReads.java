package io.byssus.dispatcher.http;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.kv.v1.Consistency;
import io.byssus.proto.kv.v1.GetRequest;
import io.byssus.proto.kv.v1.GetResponse;
import io.byssus.proto.kv.v1.MultiScanRequest;
import io.byssus.proto.kv.v1.MultiScanResponse;
import io.byssus.proto.kv.v1.ReadContext;
import io.byssus.proto.kv.v1.ReadOptions;
import io.byssus.proto.kv.v1.ResultCondition;
import io.byssus.proto.kv.v1.ScanRecord;
import io.byssus.proto.kv.v1.ScanRequest;
import io.byssus.proto.kv.v1.ScanResult;
import io.byssus.proto.log.v1.RecordTag;
import io.grpc.Status;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/** The plain routes that read. */
final class PlainReads {
  private static final int DEFAULT_LIMIT = 100;
  private static final int MAX_LIMIT = 1_000;
  private static final String MAX_AGE = "maxResultAgeMs";

  private PlainReads() {}

  static void get(PlainCall call) {
    PlainParameters given = call.parameters();
    var request = GetRequest.newBuilder().setNamespace(given.namespace()).setKey(given.key());
    call.read(
        id -> request.setOptions(options(given, id)).build(),
        response -> respond(call, (GetResponse) response));
  }

  /** The content type never depends on the value or its writer, so a browser cannot run it. */
  private static void respond(PlainCall call, GetResponse response) {
    HttpExchange exchange = call.exchange();
    addResultAge(exchange, response.getContext());
    if (!response.hasRecord()) {
      String message = call.parameters().namespace() + " has no record with this key";
      ConnectErrors.respond(
          exchange, Status.NOT_FOUND.withDescription(message).asRuntimeException());
      return;
    }
    RecordTag tag = call.tag(response.getRecord().getVersion(), response.getRecord().getValue());
    String type =
        call.parameters().has("view") ? ConnectMethod.UNARY_TYPE : "application/octet-stream";
    if (!Preconditions.allowRead(exchange, Optional.of(tag))) {
      refuse(exchange);
    } else if (Preconditions.isUnchanged(exchange, tag)) {
      exchange.respond(HttpResponseStatus.NOT_MODIFIED, type, ByteString.EMPTY);
    } else {
      exchange.respond(HttpResponseStatus.OK, type, response.getRecord().getValue());
    }
  }

  private static void addResultAge(HttpExchange exchange, Message read) {
    if (read instanceof ReadContext replica) {
      exchange.responseHeaders().set("x-byssus-age-ms", replica.getAgeMs());
    }
    FieldDescriptor age = read.getDescriptorForType().findFieldByName(PlainJson.RESULT_AGE);
    if (age != null && read.hasField(age)) {
      exchange.responseHeaders().set("x-byssus-result-age-ms", read.getField(age));
    }
    FieldDescriptor field = PlainCall.field(read, PlainJson.RESULT_CONDITION);
    if (field != null
        && read.hasField(field)
        && read.getField(field) instanceof ResultCondition condition) {
      exchange
          .responseHeaders()
          .set("x-byssus-result-condition", condition.getCode().name())
          .set("x-byssus-result-reason", headerText(condition.getReason()));
    }
  }

  /** Percent-encodes the bytes that a header cannot contain, such as those of a table's name. */
  private static String headerText(String text) {
    var encoded = new StringBuilder();
    for (byte each : text.strip().getBytes(StandardCharsets.UTF_8)) {
      boolean plain = each >= ' ' && each <= '~' && each != '%';
      encoded.append(plain ? Character.toString(each) : "%%%02X".formatted(each));
    }
    return encoded.toString();
  }

  private static void respondWithoutTag(PlainCall call, JsonObject json) {
    if (Preconditions.allowRead(call.exchange(), Optional.empty())) {
      call.respond(json);
    } else {
      refuse(call.exchange());
    }
  }

  private static void refuse(HttpExchange exchange) {
    ConnectErrors.respond(
        exchange,
        HttpResponseStatus.PRECONDITION_FAILED,
        Status.FAILED_PRECONDITION
            .withDescription("If-Match does not list the current ETag; read without that header")
            .asRuntimeException());
  }

  static void scan(PlainCall call) {
    PlainParameters given = call.parameters();
    var scan =
        ScanRequest.newBuilder()
            .setPartitionKey(given.bytes("partitionKey"))
            .setReverse(given.flag("reverse"))
            .setLimit(given.has("limit") ? given.number("limit", 1, MAX_LIMIT) : DEFAULT_LIMIT)
            .setPageToken(pageToken(given));
    if (!given.has("prefix")) {
      scan.getRangeBuilder().setStart(given.bytes("from")).setEnd(given.bytes("to"));
    } else if (given.has("from") || given.has("to")) {
      throw ByssusException.invalid("prefix", "cannot be combined with from or to");
    } else {
      scan.setPrefix(given.bytes("prefix"));
    }
    var request = MultiScanRequest.newBuilder().setNamespace(given.namespace()).addScans(scan);
    call.read(
        id -> request.setOptions(options(given, id)).build(),
        response -> {
          ScanResult result = ((MultiScanResponse) response).getResults(0);
          addResultAge(call.exchange(), result.getPage().getContext());
          respondWithoutTag(call, page(result));
        });
  }

  private static ByteString pageToken(PlainParameters given) {
    try {
      return ByteString.copyFrom(Base64.getUrlDecoder().decode(given.text("pageToken")));
    } catch (IllegalArgumentException e) {
      throw ByssusException.invalid("pageToken", "is not a nextPageToken from an earlier response");
    }
  }

  private static JsonObject page(ScanResult result) {
    if (result.hasError()) {
      throw new ByssusException(
          ErrorCode.named(result.getError().getReason()).orElse(ErrorCode.NO_REPLICA),
          result.getError().getMessage());
    }
    JsonArray records = new JsonArray();
    for (ScanRecord record : result.getPage().getRecordsList()) {
      JsonObject json = new JsonObject();
      PlainJson.addBytes(json, "sortKey", record.getSortKey());
      PlainJson.addBytes(json, "value", record.getValue());
      json.addProperty("version", Long.toUnsignedString(record.getVersion()));
      json.addProperty("expiresMs", record.getExpiresMs());
      records.add(json);
    }
    JsonObject page = new JsonObject();
    page.add("records", records);
    page.addProperty(
        "nextPageToken",
        Base64.getUrlEncoder()
            .withoutPadding()
            .encodeToString(result.getPage().getNextPageToken().toByteArray()));
    return page;
  }

  /** Calls a family's RPC, whose messages the dispatcher has only as descriptors. */
  static void query(PlainCall call) {
    if (call.parameters().has(MAX_AGE)) {
      call.parameters().number(MAX_AGE, 1, Long.MAX_VALUE);
    }
    Message.Builder request = call.parameters().toRequest(call.method().emptyRequest());
    boolean hasOptions = PlainCall.field(request, "options") != null;
    call.read(
        id ->
            hasOptions
                ? request
                    .setField(PlainCall.field(request, "options"), options(call.parameters(), id))
                    .build()
                : id == 0 ? request.build() : awaited(request, id),
        response -> {
          addResultAge(call.exchange(), response);
          respondWithoutTag(call, PlainJson.of(response, call.route().jsonFields()));
        });
  }

  /** A request that reads an awaited namespace linearizably. */
  private static Message awaited(Message.Builder request, int id) {

    return request
        .setField(PlainCall.field(request, "namespace_id"), id)
        .setField(PlainCall.field(request, "linearizable"), true)
        .build();
  }

  private static ReadOptions options(PlainParameters given, int awaitedId) {
    var options = ReadOptions.newBuilder().setNamespaceId(awaitedId);
    if (given.has(MAX_AGE)) {
      options.setMaxResultAgeMs(given.number(MAX_AGE, 1, Long.MAX_VALUE));
    }
    if (awaitedId != 0) {
      options.setConsistency(Consistency.LINEARIZABLE);
    } else if (given.has("consistency")) {
      options.setConsistency(
          given.choice(
              "consistency",
              List.of(Consistency.EVENTUAL, Consistency.SESSION, Consistency.LINEARIZABLE)));
    }
    return options.build();
  }
}
