package io.byssus.dispatcher.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.byssus.model.ByssusException;
import io.byssus.proto.kv.v1.Key;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;

/**
 * The decoded parameters of a plain request's path and query. All methods throw INVALID_REQUEST for
 * bad values.
 */
final class PlainParameters {
  /** Each character stands for one byte, because a key need not be UTF-8. */
  private final Map<String, List<String>> values = new HashMap<>();

  PlainParameters(PlainRoute route, Matcher path, String uri) {
    try {
      var query =
          new QueryStringDecoder(uri, ISO_8859_1, true, HttpConnection.MAX_LINE_BYTES, true);
      values.putAll(query.parameters());
      checkQuery(route.parameters().stream().filter(each -> !each.inPath()).toList());
      for (PlainRoute.Parameter each : route.parameters()) {
        if (each.inPath()) {
          values.put(
              each.name(),
              List.of(URLDecoder.decode(path.group(each.name()).replace("+", "%2B"), ISO_8859_1)));
        }
      }
    } catch (IllegalArgumentException e) {
      throw ByssusException.invalid(
          "URL", "has a % without two hexadecimal digits; write a percent sign as %25");
    }
  }

  private void checkQuery(List<PlainRoute.Parameter> allowed) {
    for (String name : values.keySet()) {
      List<String> names = allowed.stream().map(PlainRoute.Parameter::name).toList();
      if (!names.contains(name)) {
        throw ByssusException.invalid(
            name, "is not a parameter of this route; use " + String.join(", ", names));
      }
    }
    for (PlainRoute.Parameter each : allowed) {
      int count = values.getOrDefault(each.name(), List.of()).size();
      if (count == 0 ? each.required() : count > 1 && !each.repeated()) {
        throw ByssusException.invalid(
            each.name(), count == 0 ? "is required in the query" : "must be given only once");
      }
    }
  }

  boolean has(String name) {
    return values.containsKey(name);
  }

  /** Empty if the parameter is absent. */
  ByteString bytes(String name) {
    return has(name) ? ByteString.copyFrom(values.get(name).get(0), ISO_8859_1) : ByteString.EMPTY;
  }

  List<String> texts(String name) {
    List<String> texts = new ArrayList<>();
    for (String value : values.getOrDefault(name, List.of())) {
      ByteString bytes = ByteString.copyFrom(value, ISO_8859_1);
      if (!bytes.isValidUtf8()) {
        throw ByssusException.invalid(name, "must be percent-encoded UTF-8");
      }
      texts.add(bytes.toStringUtf8());
    }
    return texts;
  }

  /** Empty if the parameter is absent. */
  String text(String name) {
    return has(name) ? texts(name).get(0) : "";
  }

  long number(String name, long min, long max) {
    Long number = Longs.tryParse(text(name));
    if (number == null || number < min || number > max) {
      throw ByssusException.invalid(
          name, "must be a whole number from %s to %s, got '%s'".formatted(min, max, text(name)));
    }
    return number;
  }

  boolean flag(String name) {
    return has(name) && (text(name).isEmpty() || choice(name, List.of(true, false)));
  }

  /** The option whose name the parameter has, in any letter case. */
  <T> T choice(String name, List<T> options) {
    return options.stream()
        .filter(option -> option.toString().equalsIgnoreCase(text(name)))
        .findFirst()
        .orElseThrow(
            () ->
                ByssusException.invalid(
                    name,
                    "must be one of %s, got '%s'"
                        .formatted(options.toString().toLowerCase(Locale.ROOT), text(name))));
  }

  /** The namespace that the request reads or writes. Several names are invalid here. */
  String namespace() {
    if (has("names")) {
      if (texts("names").size() > 1) {
        throw ByssusException.invalid("names", "must be given only once if after is set");
      }
      return text("names");
    }
    return text(has("view") ? "view" : "namespace");
  }

  Key key() {
    return Key.newBuilder()
        .setPartitionKey(bytes("partitionKey"))
        .setSortKey(bytes("sortKey"))
        .build();
  }

  /** Starts a request in which each parameter sets the field of its name. */
  Message.Builder toRequest(Message empty) {
    Message.Builder request = empty.newBuilderForType();
    for (FieldDescriptor field : empty.getDescriptorForType().getFields()) {
      if (!has(field.getJsonName())) {
        continue;
      }
      var alternatives = field.getContainingOneof();
      if (alternatives != null && request.hasOneof(alternatives)) {
        throw ByssusException.invalid(
            field.getJsonName(),
            "cannot be combined with "
                + request.getOneofFieldDescriptor(alternatives).getJsonName());
      }
      request.setField(field, value(field));
    }
    return request;
  }

  private Object value(FieldDescriptor field) {
    String name = field.getJsonName();
    return switch (field.getJavaType()) {
      case INT -> Integer.valueOf((int) number(name, 0, Integer.MAX_VALUE));
      case LONG -> Long.valueOf(number(name, Long.MIN_VALUE, Long.MAX_VALUE));
      case BOOLEAN -> flag(name);
      case ENUM -> choice(name, field.getEnumType().getValues().stream().skip(1).toList());
      default -> field.isRepeated() ? texts(name) : text(name);
    };
  }
}
