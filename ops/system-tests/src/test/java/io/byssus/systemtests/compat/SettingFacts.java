package io.byssus.systemtests.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Map;
import java.util.function.Function;

/** The configuration keys of the four roles and the settings of definitions, from JSON Schemas. */
final class SettingFacts {
  /** Starts the subject of a definition kind; the subjects of its settings append their paths. */
  static final String DEFINITION = "definition ";

  private static final String CONFIG = "config ";
  private static final JsonMapper JSON = new JsonMapper();
  private static final Map<String, String> CONFIG_CLASSES =
      Map.of(
          "control-plane", "ControlPlaneConfig",
          "server", "ServerConfig",
          "dispatcher", "DispatcherConfig",
          "replayer", "ReplayerConfig");

  private SettingFacts() {}

  static void collect(Build build, PublicApi api) throws ReflectiveOperationException, IOException {
    for (Map.Entry<String, String> role : CONFIG_CLASSES.entrySet()) {
      addSetting(CONFIG + role.getKey(), schema(build, build.internal(role.getValue())), api);
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    assertEquals(0, CommandFacts.commandLine(build, out).execute("schema"), "byssus schema");
    for (JsonNode kind : JSON.readTree(out.toByteArray()).path("allOf")) {
      addSetting(DEFINITION + kind.at("/if/properties/kind/const").asText(), kind.get("then"), api);
    }
  }

  private static JsonNode schema(Build build, Class<?> config) throws ReflectiveOperationException {
    Function<Object, Object> reader =
        section -> {
          try {
            return Build.call(config, "read", section);
          } catch (ReflectiveOperationException e) {
            // A constructor may refuse the placeholder values; ConfigReader.schema expects that.
            if (e.getCause() instanceof RuntimeException refused) {
              throw refused;
            }
            throw new LinkageError("cannot call " + config.getName() + ".read(Section)", e);
          }
        };
    return JSON.valueToTree(Build.call(build.internal("ConfigReader"), "schema", reader));
  }

  private static void addSetting(String subject, JsonNode schema, PublicApi api) {
    schema.path("type").forEach(type -> api.add(subject, "has the type " + type.asText()));
    if (schema.path("type").isTextual()) {
      api.add(subject, "has the type " + schema.get("type").asText());
    }
    schema.path("enum").forEach(value -> api.add(subject, "accepts " + value.asText()));
    schema.path("required").forEach(name -> api.require(subject, name.asText()));
    // Another default changes the meaning of a stored definition. Defaults of roles may be tuned.
    if (schema.has("default") && subject.startsWith(DEFINITION)) {
      api.add(subject, "defaults to " + schema.get("default").asText());
    }
    if (schema.has("items")) {
      addSetting(subject + "[]", schema.get("items"), api);
    }
    for (Map.Entry<String, JsonNode> child : schema.path("properties").properties()) {
      addSetting(subject + "." + child.getKey(), child.getValue(), api);
    }
  }
}
