package io.byssus.dispatcher.http;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonPrimitive;
import com.google.gson.Strictness;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.byssus.model.ByssusException;
import java.util.Base64;
import java.util.List;

/** Prints responses as ordinary JSON: numbers are numbers, and stored JSON is not quoted. */
final class PlainJson {
  private static final Gson STRICT = new GsonBuilder().setStrictness(Strictness.STRICT).create();

  /** The field that plain routes return as a header instead. */
  static final String RESULT_AGE = "result_age_ms";

  private PlainJson() {}

  /** {@code jsonFields} names the text fields that contain JSON. */
  static JsonObject of(Message message, List<String> jsonFields) {
    JsonObject json = new JsonObject();
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      if (field.getName().equals(RESULT_AGE)) {
        continue;
      }
      Object value = message.getField(field);
      json.add(
          field.getJsonName(),
          jsonFields.contains(field.getJsonName())
              ? parse((String) value)
              : element(value, jsonFields));
    }
    return json;
  }

  private static JsonElement element(Object value, List<String> jsonFields) {
    if (value instanceof List<?> items) {
      JsonArray array = new JsonArray();
      items.forEach(item -> array.add(element(item, jsonFields)));
      return array;
    }
    if (value instanceof Message nested) {
      return of(nested, jsonFields);
    }
    return STRICT.toJsonTree(value instanceof EnumValueDescriptor named ? named.getName() : value);
  }

  /** Empty text is null. Text that is not JSON, or has more than 255 levels, stays a string. */
  private static JsonElement parse(String text) {
    try {
      return STRICT.fromJson(text, JsonElement.class);
    } catch (JsonParseException e) {
      return new JsonPrimitive(text);
    }
  }

  /** Splits one JSON value, a JSON array or JSON Lines into events, which the RPC validates. */
  static List<String> events(ByteString body) {
    if (!body.isValidUtf8()) {
      throw ByssusException.invalid("body", "must be JSON in UTF-8");
    }
    String text = body.toStringUtf8().replaceFirst("^\uFEFF", "").strip();
    JsonElement whole = parse(text);
    if (whole instanceof JsonArray events) {
      return events.asList().stream().map(JsonElement::toString).toList();
    }
    if (text.startsWith("[")) {
      throw ByssusException.invalid(
          "body", "starts like a JSON array, but is not one; check that it is complete");
    }
    return whole instanceof JsonObject
        ? List.of(text)
        : text.lines().filter(line -> !line.isBlank()).toList();
  }

  /** Adds text, or Base64 under a longer name if the bytes are not UTF-8. */
  static void addBytes(JsonObject json, String name, ByteString bytes) {
    if (bytes.isValidUtf8()) {
      json.addProperty(name, bytes.toStringUtf8());
    } else {
      json.addProperty(name + "Base64", Base64.getEncoder().encodeToString(bytes.toByteArray()));
    }
  }
}
