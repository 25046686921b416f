package io.byssus.runtime.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The settings that one group was asked for, and what their JSON Schema follows from. */
final class SectionSchema {
  private final SettingSchema group;
  private final Map<String, SettingSchema> asked = new LinkedHashMap<>();
  private final Map<Set<String>, SettingSchema> choices = new LinkedHashMap<>();

  /**
   * @param group is given the keywords for all of them
   */
  SectionSchema(SettingSchema group) {
    this.group = group;
  }

  void about(String text) {
    group.about(text);
  }

  /** Notes a setting; asked again, it stays what it was. */
  SettingSchema ask(String key, SettingSchema setting) {
    var earlier = asked.putIfAbsent(key, setting);
    return earlier == null ? setting : earlier;
  }

  /** A group must be there if anything in it must. */
  void requireGroup(String key) {
    var setting = asked.get(key);
    if (setting.has("required") || setting.needsChoice()) {
      setting.require();
    }
  }

  /** Notes that at most one of these can be there. */
  SettingSchema choose(Set<String> keys) {
    return choices.computeIfAbsent(keys, none -> SettingSchema.any());
  }

  Set<String> asked() {
    return asked.keySet();
  }

  void describe() {
    var properties = new LinkedHashMap<String, Object>();
    asked.forEach((key, setting) -> properties.put(key, setting.json()));
    group.put("type", "object");
    group.put("properties", properties);
    group.put("additionalProperties", false);
    var required = asked.keySet().stream().filter(key -> asked.get(key).required()).toList();
    if (!required.isEmpty()) {
      group.put("required", required);
    }
    choices.forEach(
        (keys, choice) -> {
          if (keys.size() > 1 || choice.required()) {
            group.put("oneOf", alternatives(keys, choice.required()));
          }
          if (choice.required()) {
            group.needChoice();
          }
        });
  }

  private static List<Object> alternatives(Set<String> keys, boolean required) {
    var alternatives = new ArrayList<Object>();
    keys.forEach(key -> alternatives.add(Map.of("required", List.of(key))));
    if (!required) {
      alternatives.add(Map.of("not", Map.of("anyOf", List.copyOf(alternatives))));
    }
    return alternatives;
  }
}
