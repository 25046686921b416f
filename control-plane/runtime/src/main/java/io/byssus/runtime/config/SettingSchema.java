package io.byssus.runtime.config;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * What a setting may be, in the words of JSON Schema. Filled by the calls that read the setting, so
 * that nothing is written twice; see {@link ConfigReader#schema}.
 */
final class SettingSchema {
  private static final String DESCRIPTION = "description";

  private final Map<String, Object> keywords = new LinkedHashMap<>();
  private final List<String> sentences = new ArrayList<>();
  private SettingSchema item;
  private boolean required;
  private boolean needsChoice;

  SettingSchema(Map<String, Object> keywords) {
    keywords.forEach(this::put);
  }

  /** Anything; what it is to be is added. */
  static SettingSchema any() {
    return new SettingSchema(Map.of());
  }

  static SettingSchema listOf(SettingSchema item) {
    var list = new SettingSchema(Map.of("type", "array"));
    list.item = item;
    return list;
  }

  /** The other keywords of the item do not apply to a list. */
  static SettingSchema oneOrMore(SettingSchema item) {
    var both = new SettingSchema(item.json());
    both.put("type", List.of(item.keywords.get("type"), "array"));
    both.item = item;
    return both;
  }

  static SettingSchema properties() {
    var value = Map.of("type", List.of("string", "number", "boolean"));
    return new SettingSchema(Map.of("type", "object", "additionalProperties", value));
  }

  void put(String keyword, Object value) {
    if (keyword.equals(DESCRIPTION)) {
      sentences.add((String) value);
    } else {
      keywords.put(keyword, value);
    }
  }

  /** Puts a sentence before all that follows from the rules. */
  void about(String sentence) {
    sentences.add(0, sentence);
  }

  void rule(String mustBe) {
    sentences.add("must be " + mustBe);
  }

  boolean has(String keyword) {
    return keywords.containsKey(keyword);
  }

  /** Notes that this group must contain one of several settings. */
  void needChoice() {
    needsChoice = true;
  }

  boolean needsChoice() {
    return needsChoice;
  }

  void require() {
    required = true;
  }

  boolean required() {
    return required;
  }

  void defaultValue(Object value) {
    if (value instanceof Number || value instanceof Boolean) {
      keywords.put("default", value);
    } else if (value instanceof Duration duration) {
      keywords.put("default", DurationText.write(duration));
    } else if (value instanceof Enum<?> constant) {
      keywords.put("default", text(constant));
    } else if (value instanceof DataSize || value instanceof HostPort) {
      keywords.put("default", value.toString());
    } else if (value instanceof String text && !text.isEmpty()) {
      keywords.put("default", text);
    }
  }

  /** An enum's constant as files have it. */
  static String text(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  Map<String, Object> json() {
    var json = new LinkedHashMap<String, Object>();
    if (!sentences.isEmpty()) {
      json.put(DESCRIPTION, String.join("; ", sentences));
    }
    json.putAll(keywords);
    if (item != null) {
      json.put("items", item.json());
    }
    return json;
  }
}
