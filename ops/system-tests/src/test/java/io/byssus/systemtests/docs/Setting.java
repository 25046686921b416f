package io.byssus.systemtests.docs;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A property of a JSON Schema, as the reference shows it.
 *
 * @param fallback the default value, the word "required", or the empty string
 * @param children the settings of an object, or of each element of an array
 */
record Setting(String name, String type, String fallback, String meaning, List<Setting> children) {
  static final String REQUIRED = "required";

  /** A kind of string, recognised by the phrase that every such setting's description has. */
  record Format(String type, String definition, String phrase, String replacement) {}

  static final List<Format> FORMATS =
      List.of(
          new Format(
              "address",
              "a host and a port, such as `127.0.0.1:7400` or `db-1.example.org:7400`",
              "; an address such as 127\\.0\\.0\\.1:7400 or db-1\\.example\\.org:7400",
              ""),
          new Format(
              "CEL",
              "a CEL expression with the variable `event`",
              ", as a CEL expression with the variable 'event'",
              ""),
          new Format(
              "duration",
              "a number and a unit, such as `250ms`, `5s` or `10m`",
              "; a duration such as 250ms, 5s or 10m,",
              ";"),
          new Format("path", "a path on the process's machine", "; a path$", ""),
          new Format(
              "secret",
              "the name, without a directory, of a file in the replayers' secrets directory",
              "(?:, in the replayers'| in the) secrets directory(.*); a file name without a"
                  + " directory",
              "$1"),
          new Format(
              "size",
              "a number and a unit, such as `64KiB`, `16MiB` or `2GiB`",
              "; a size such as 64KiB, 16MiB or 2GiB,",
              ";"));

  /** Reads the properties of an object's schema. */
  static List<Setting> of(JsonNode schema) {
    return of(schema, "");
  }

  private static List<Setting> of(JsonNode parent, String parentName) {
    List<String> required = parent.path(REQUIRED).valueStream().map(JsonNode::asText).toList();
    List<Setting> settings = new ArrayList<>();
    for (Map.Entry<String, JsonNode> child : parent.path("properties").properties()) {
      String name = child.getKey();
      JsonNode schema = child.getValue();
      String meaning = Page.plain(schema.path("description").asText());
      String fallback = required.contains(name) ? REQUIRED : "";
      // Other defaults are the values of other keys, which the description names.
      if (schema.has("default") && !meaning.contains("by default")) {
        fallback = "default " + Page.code(schema.get("default").asText());
      }
      List<Setting> children = List.of();
      // Joins nest several levels deep with the same settings.
      if (name.equals(parentName) && schema.has("items")) {
        meaning += "; has the same settings as its parent";
      } else {
        children = of(schema.has("properties") ? schema : schema.path("items"), name);
      }
      settings.add(new Setting(name, type(schema), fallback, meaning, children).withFormat());
    }
    return settings;
  }

  private static String type(JsonNode schema) {
    if (schema.has("enum")) {
      return schema
          .get("enum")
          .valueStream()
          .map(value -> Page.code(value.asText()))
          .collect(joining(", "));
    }
    JsonNode type = schema.path("type");
    return type.isArray() ? type.get(0).asText() + " or " + type.get(1).asText() : type.asText();
  }

  private Setting withFormat() {
    for (Format format : FORMATS) {
      Matcher phrase = Pattern.compile(format.phrase()).matcher(meaning);
      if (type.equals("string") && phrase.find()) {
        return new Setting(
            name, format.type(), fallback, phrase.replaceFirst(format.replacement()), children);
      }
    }
    return this;
  }

  String typeAndFallback() {
    return fallback.isEmpty() ? type : type + "; " + fallback;
  }

  /** What stands between the key of this setting and the name of a child. */
  String separator() {
    return type.contains("array") ? "[]." : ".";
  }

  /** The length of the meanings of this setting and its children. */
  long words() {
    return Page.words(meaning) + children.stream().mapToLong(Setting::words).sum();
  }

  boolean hasType(String wanted) {
    return type.equals(wanted) || children.stream().anyMatch(child -> child.hasType(wanted));
  }
}
