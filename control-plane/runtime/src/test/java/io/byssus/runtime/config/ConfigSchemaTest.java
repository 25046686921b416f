package io.byssus.runtime.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** The calls that read settings, as a JSON Schema. */
class ConfigSchemaTest {
  @Test
  void everySettingIsInTheSchemaWithItsRules() {
    Map<String, Object> schema =
        ConfigReader.schema(
            r -> {
              r.about("what this is");
              r.string("name").about("the name").check(n -> n.length() < 9, "short").required();
              r.duration("pause", Duration.ofSeconds(1), Duration.ofHours(1))
                  .orElse(Duration.ofMinutes(2));
              r.optionalSection("extra", e -> e.integer("weight", 0, 10).required());
              r.section("log", l -> l.strings("topics").required());
              return r.sections("rules", e -> e.flag("on").orElse(true)).orElse(List.of());
            });
    assertEquals("what this is", schema.get("description"));
    assertEquals(List.of("name", "log"), schema.get("required"));
    assertEquals(false, schema.get("additionalProperties"));
    assertEquals(
        Map.of("type", "string", "description", "the name; must be short"), at(schema, "name"));
    assertEquals(
        Map.of(
            "type",
            "string",
            "description",
            "a duration such as 250ms, 5s or 10m, from 1s to 1h",
            "default",
            "2m"),
        at(schema, "pause"));
    assertEquals(
        Map.of("type", "integer", "minimum", 0, "maximum", 10), at(at(schema, "extra"), "weight"));
    assertEquals(
        Map.of("type", "array", "items", Map.of("type", "string")),
        at(at(schema, "log"), "topics"));
    assertEquals(
        Map.of("type", "boolean", "default", true), at(map(at(schema, "rules"), "items"), "on"));
  }

  @Test
  void oneOfSeveralGroupsIsAnAlternative() {
    Map<String, Function<Section, String>> targets =
        Map.of("file", r -> r.string("path").required(), "none", r -> "none");
    Map<String, Object> schema =
        ConfigReader.schema(r -> r.oneSection(targets, Map.of()).required());
    assertEquals(
        List.of(Map.of("required", List.of("file")), Map.of("required", List.of("none"))),
        schema.get("oneOf"));
    assertEquals(List.of("path"), at(schema, "file").get("required"));
  }

  private static Map<String, Object> at(Map<String, Object> schema, String setting) {
    return map(map(schema, "properties"), setting);
  }

  @SuppressWarnings("unchecked")
  private static Map<String, Object> map(Map<String, Object> of, String key) {
    return (Map<String, Object>) of.get(key);
  }
}
