package io.byssus.sinks.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.byssus.expressions.JsonValues;
import io.byssus.sinks.delivery.Change;
import io.byssus.sinks.delivery.Delivery;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** A request's {@code webhook-id} and payload. An id always has the same payload. */
record Message(String id, ByteString payload) {
  /** The notification of a change. */
  static Message notification(WebhookNames names, Delivery delivery) {
    Change change = delivery.change();
    Map<String, Object> payload = new LinkedHashMap<>();
    payload.put("type", "row." + change.type().name().toLowerCase(Locale.ROOT));
    payload.put("timestamp", Instant.ofEpochMilli(change.timeMs()));
    payload.put("key", json(change.key()));
    payload.put("data", change.deleted() ? new JsonValues.Written("null") : json(change.body()));
    payload.put("sequence", delivery.sequence());
    String position = names.application(delivery.generation()) + " " + delivery.sequence();
    // The replay of a dead letter has the same sequence, but the tracker's type.
    return of(change.retyped() ? position + " retyped" : position, change.key(), payload);
  }

  /** The call of a storing sink. It depends only on the URL and the row, not on the generation. */
  static Message call(String url, Change change) {
    Map<String, Object> payload = new LinkedHashMap<>();
    payload.put("type", "row.compute");
    payload.put("key", json(change.key()));
    payload.put("data", json(change.body()));
    return of(url, change.key().concat(change.body()), payload);
  }

  private static Message of(String scope, ByteString content, Map<String, Object> payload) {
    Hasher hasher = Hashing.sha256().newHasher().putString(scope, UTF_8).putByte((byte) 0);
    String id = hasher.putBytes(content.toByteArray()).hash().toString().substring(0, 32);
    return new Message("msg_" + id, ByteString.copyFrom(JsonValues.write(payload)));
  }

  private static JsonValues.Written json(ByteString text) {
    return new JsonValues.Written(text.toStringUtf8());
  }
}
