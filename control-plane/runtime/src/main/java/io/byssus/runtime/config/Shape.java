package io.byssus.runtime.config;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * What a single value must look like.
 *
 * @param words for people: "… is not a whole number from 1 to 9"
 * @param schema in the words of JSON Schema
 */
record Shape(String words, Map<String, Object> schema) {
  static final Shape TEXT = new Shape("text", Map.of("type", "string"));
  static final Shape FLAG = new Shape("true or false", Map.of("type", "boolean"));
  static final Shape ADDRESS = described(HostPort.SHAPE);
  static final Shape PATH = described("a path");

  static Shape wholeNumber(int min, int max) {
    return new Shape(
        "a whole number from " + min + " to " + max,
        Map.of("type", "integer", "minimum", min, "maximum", max));
  }

  static Shape duration(Duration min, Duration max) {
    return described(
        "a duration such as 250ms, 5s or 10m, from %s to %s"
            .formatted(DurationText.write(min), DurationText.write(max)));
  }

  static Shape size(DataSize min, DataSize max) {
    return described("a size such as 64KiB, 16MiB or 2GiB, from " + min + " to " + max);
  }

  static Shape oneOf(Collection<String> names) {
    return new Shape("one of " + String.join(", ", names), Map.of("enum", List.copyOf(names)));
  }

  static Shape matching(Pattern form, String words) {
    return new Shape(
        words, Map.of("type", "string", "pattern", "^(?:" + form + ")$", "description", words));
  }

  private static Shape described(String words) {
    return new Shape(words, Map.of("type", "string", "description", words));
  }
}
