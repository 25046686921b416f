package io.byssus.dispatcher.http;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.byssus.model.ByssusException;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;

/** Converts between Protobuf messages and their standard JSON form, within limits. */
final class JsonMessages {
  static final int MAX_DEPTH = 32;

  /** The parser builds a tree, in which a value of two bytes takes about a hundred. */
  static final int MAX_VALUES = 100_000;

  static final ByteString NEWLINE = ByteString.copyFromUtf8("\n");

  /** Rejects unknown fields: a misspelt condition must not become an unconditional write. */
  private static final JsonFormat.Parser PARSER = JsonFormat.parser();

  private static final JsonFormat.Printer PRINTER =
      JsonFormat.printer().alwaysPrintFieldsWithNoPresence().omittingInsignificantWhitespace();

  private JsonMessages() {}

  static ByteString print(Message message) {
    try {
      return ByteString.copyFromUtf8(PRINTER.print(message));
    } catch (InvalidProtocolBufferException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Parses a request of the same type as {@code empty}. Zero bytes are an empty request.
   *
   * @throws ByssusException if the JSON is invalid, exceeds a limit, or does not match the type
   */
  static Message parse(ByteString json, Message empty) {
    if (json.isEmpty()) {
      return empty;
    }
    if (!json.isValidUtf8()) {
      throw ByssusException.invalid("request", "is not valid UTF-8");
    }
    String text = json.toStringUtf8();
    checkSyntax(text);
    JsonObject tree = JsonParser.parseString(text).getAsJsonObject();
    checkFields("", tree, empty.getDescriptorForType(), JsonMessages::isNotCoerced);
    try {
      Message.Builder request = empty.newBuilderForType();
      PARSER.merge(text, request);
      return request.build();
    } catch (InvalidProtocolBufferException e) {
      checkFields("", tree, empty.getDescriptorForType(), JsonMessages::parses);
      throw ByssusException.invalid("request", "is invalid: " + e.getMessage());
    }
  }

  /** Protobuf's parser accepts invalid JSON and trailing text, and has no limits of its own. */
  private static void checkSyntax(String text) {
    JsonReader reader = new JsonReader(new StringReader(text));
    reader.setStrictness(Strictness.STRICT);
    // The member names of each open object or array.
    Deque<Set<String>> open = new ArrayDeque<>();
    int values = 0;
    try {
      if (reader.peek() != JsonToken.BEGIN_OBJECT) {
        throw ByssusException.invalid("request", "must be a JSON object");
      }
      for (JsonToken token; (token = reader.peek()) != JsonToken.END_DOCUMENT; ) {
        int change = consume(reader, token, open.peek());
        if (change > 0) {
          open.push(new HashSet<>());
        } else if (change < 0) {
          open.pop();
        }
        if (open.size() > MAX_DEPTH) {
          throw ByssusException.invalid(
              "request", "must have at most " + MAX_DEPTH + " levels of nesting");
        }
        if (change >= 0 && token != JsonToken.NAME && ++values > MAX_VALUES) {
          throw ByssusException.invalid(
              "request", "must have at most " + MAX_VALUES + " JSON values; send smaller requests");
        }
      }
    } catch (IOException e) {
      boolean surrogate = String.valueOf(e.getMessage()).startsWith("Unpaired surrogate");
      String problem = surrogate ? "has an unpaired surrogate" : "is not valid JSON";
      throw ByssusException.invalid("request", problem + " at " + reader.getPath());
    }
  }

  /** Returns the change of depth. */
  private static int consume(JsonReader reader, JsonToken token, Set<String> names)
      throws IOException {
    switch (token) {
      case BEGIN_OBJECT -> reader.beginObject();
      case BEGIN_ARRAY -> reader.beginArray();
      case END_OBJECT -> reader.endObject();
      case END_ARRAY -> reader.endArray();
      case NAME -> {
        String name = reader.nextName();
        if (!names.add(name)) {
          throw ByssusException.invalid("request", "repeats the name at " + reader.getPath());
        }
      }
      case STRING -> reader.nextString();
      default -> reader.skipValue();
    }
    return switch (token) {
      case BEGIN_OBJECT, BEGIN_ARRAY -> 1;
      case END_OBJECT, END_ARRAY -> -1;
      default -> 0;
    };
  }

  /** Throws for the first invalid field, because Protobuf's messages often do not name it. */
  private static void checkFields(
      String prefix,
      JsonObject object,
      Descriptor type,
      BiPredicate<FieldDescriptor, JsonElement> valid) {
    for (Map.Entry<String, JsonElement> member : object.entrySet()) {
      String name = member.getKey();
      JsonElement value = member.getValue();
      FieldDescriptor field =
          type.getFields().stream()
              .filter(each -> each.getJsonName().equals(name) || each.getName().equals(name))
              .findFirst()
              .orElseThrow(() -> unknownField(prefix + name, type));
      boolean nested = field.getType() == FieldDescriptor.Type.MESSAGE && !field.isMapField();
      if (nested && !field.isRepeated() && value.isJsonObject()) {
        checkFields(prefix + name + ".", value.getAsJsonObject(), field.getMessageType(), valid);
      } else if (nested && field.isRepeated() && isArrayOfObjects(value)) {
        List<JsonElement> items = value.getAsJsonArray().asList();
        for (int i = 0; i < items.size(); i++) {
          String item = prefix + name + "[" + i + "].";
          checkFields(item, items.get(i).getAsJsonObject(), field.getMessageType(), valid);
        }
      } else if (!valid.test(field, value)) {
        String list = field.isRepeated() && !field.isMapField() ? "an array, each item " : "";
        throw ByssusException.invalid(prefix + name, "must be " + list + expected(field));
      }
    }
  }

  private static boolean isArrayOfObjects(JsonElement value) {
    return value.isJsonArray()
        && value.getAsJsonArray().asList().stream().allMatch(JsonElement::isJsonObject);
  }

  private static ByssusException unknownField(String path, Descriptor type) {
    List<String> names = type.getFields().stream().map(FieldDescriptor::getJsonName).toList();
    return ByssusException.invalid(
        path, "is not a field of " + type.getName() + ", which has the fields " + names);
  }

  /** Protobuf's parser decodes numbers and booleans as Base64, and unwraps arrays of one item. */
  private static boolean isNotCoerced(FieldDescriptor field, JsonElement value) {
    if (field.isMapField() && value.isJsonObject()) {
      FieldDescriptor entryValue = field.getMessageType().findFieldByName("value");
      return value.getAsJsonObject().asMap().values().stream()
          .allMatch(item -> fits(entryValue, item));
    }
    return field.isRepeated() && value.isJsonArray()
        ? value.getAsJsonArray().asList().stream().allMatch(item -> fits(field, item))
        : fits(field, value);
  }

  private static boolean fits(FieldDescriptor field, JsonElement item) {
    return item.isJsonPrimitive()
        ? field.getType() != FieldDescriptor.Type.BYTES || item.getAsJsonPrimitive().isString()
        : !item.isJsonArray();
  }

  private static boolean parses(FieldDescriptor field, JsonElement value) {
    JsonObject alone = new JsonObject();
    alone.add(field.getName(), value);
    try {
      PARSER.merge(alone.toString(), DynamicMessage.newBuilder(field.getContainingType()));
      return true;
    } catch (InvalidProtocolBufferException e) {
      return false;
    }
  }

  private static String expected(FieldDescriptor field) {
    return switch (field.getJavaType()) {
      case BYTE_STRING -> "a string in Base64";
      case STRING -> "a string";
      case BOOLEAN -> "true or false";
      case ENUM -> "one of " + field.getEnumType().getValues();
      case MESSAGE -> field.isMapField() ? "an object with valid entries" : "an object";
      default -> "a number of the type " + field.getType().name().toLowerCase(Locale.ROOT);
    };
  }
}
