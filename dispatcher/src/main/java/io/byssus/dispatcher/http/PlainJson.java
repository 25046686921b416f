package io.byssus.dispatcher.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.byssus.model.ByssusException;
import io.byssus.model.Utf8Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** Prints responses as ordinary JSON: numbers are numbers, and stored JSON is not quoted. */
final class PlainJson {
  private static final Gson GSON = new Gson();

  /** Gson's parser rejects some valid integers, such as 10 times 2^64. */
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(255)
                  .maxNameLength(Integer.MAX_VALUE)
                  .maxNumberLength(Integer.MAX_VALUE)
                  .build())
          .build();

  /** A field that plain routes return as a header instead. */
  static final String RESULT_AGE = "result_age_ms";

  /** A field that plain routes return as two headers instead. */
  static final String RESULT_CONDITION = "result_condition";

  private PlainJson() {}

  /** {@code jsonFields} names the text fields that contain JSON. */
  static JsonObject of(Message message, List<String> jsonFields) {
    JsonObject json = new JsonObject();
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      if (field.getName().equals(RESULT_AGE) || field.getName().equals(RESULT_CONDITION)) {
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
    return GSON.toJsonTree(value instanceof EnumValueDescriptor named ? named.getName() : value);
  }

  /** Empty text is null. Text that is not JSON, or has more than 255 levels, stays a string. */
  private static JsonElement parse(String text) {
    try (JsonParser parser = JSON.createParser(text)) {
      JsonElement value = parser.nextToken() == null ? JsonNull.INSTANCE : value(parser);
      return parser.nextToken() == null ? value : new JsonPrimitive(text);
    } catch (IOException e) {
      return new JsonPrimitive(text);
    }
  }

  private static JsonElement value(JsonParser parser) throws IOException {
    return switch (parser.currentToken()) {
      case START_OBJECT -> {
        JsonObject object = new JsonObject();
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
          parser.nextToken();
          object.add(name, value(parser));
        }
        yield object;
      }
      case START_ARRAY -> {
        JsonArray array = new JsonArray();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          array.add(value(parser));
        }
        yield array;
      }
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> writtenNumber(parser.getText());
      case VALUE_TRUE, VALUE_FALSE -> new JsonPrimitive(parser.getBooleanValue());
      case VALUE_NULL -> JsonNull.INSTANCE;
      default -> new JsonPrimitive(parser.getText());
    };
  }

  /** Gson parses the text only on demand, and prints the number as it was written. */
  private static JsonPrimitive writtenNumber(String text) {
    return new JsonPrimitive(new JsonPrimitive(text).getAsNumber());
  }

  /** Splits one JSON value, a JSON array or JSON Lines into events, which the RPC validates. */
  static List<String> events(ByteString body) {
    if (!body.isValidUtf8()) {
      throw ByssusException.invalid("body", "must be JSON in UTF-8");
    }
    String text = Utf8Text.withoutMark(body.toStringUtf8()).strip();
    if (text.startsWith("[")) {
      return items(text);
    }
    return parse(text) instanceof JsonObject
        ? List.of(text)
        : text.lines().filter(line -> !line.isBlank()).toList();
  }

  /** The items of a JSON array, as they were written. */
  private static List<String> items(String array) {
    List<String> items = new ArrayList<>();
    try (JsonParser parser = JSON.createParser(array)) {
      parser.nextToken();
      while (parser.nextToken() != JsonToken.END_ARRAY) {
        int start = (int) parser.currentTokenLocation().getCharOffset();
        parser.skipChildren().finishToken();
        items.add(array.substring(start, (int) parser.currentLocation().getCharOffset()));
      }
      if (parser.nextToken() != null) {
        throw ByssusException.invalid("body", "has more text after the JSON array");
      }
      return items;
    } catch (IOException e) {
      throw ByssusException.invalid(
          "body",
          "starts like a JSON array, but its item %d is incomplete or invalid"
              .formatted(items.size() + 1));
    }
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
