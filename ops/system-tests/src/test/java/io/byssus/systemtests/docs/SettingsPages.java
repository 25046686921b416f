package io.byssus.systemtests.docs;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.byssus.controlplane.config.ControlPlaneConfig;
import io.byssus.dispatcher.DispatcherConfig;
import io.byssus.replayer.ReplayerConfig;
import io.byssus.runtime.config.ConfigReader;
import io.byssus.server.ServerConfig;
import io.byssus.systemtests.CommandResult;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The pages of configuration keys and definition settings, from their JSON Schemas. */
final class SettingsPages {
  private static final JsonMapper JSON = new JsonMapper();

  private SettingsPages() {}

  static Page configuration() {
    Page page =
        new Page(
            "Configuration",
            "Each process reads one YAML file; a dot in a key below separates nested keys. The"
                + " files in [`ops/deploy`](../../deploy) are commented examples.");
    add(page, "control-plane", ConfigReader.schema(ControlPlaneConfig::read));
    add(page, "server", ConfigReader.schema(ServerConfig::read));
    add(page, "dispatcher", ConfigReader.schema(DispatcherConfig::read));
    add(page, "replayer", ConfigReader.schema(ReplayerConfig::read));
    return page;
  }

  static Page definitions() throws IOException {
    String printed = CommandResult.run("schema").expect(0).out();
    Page page =
        new Page(
            "Definition settings",
            "A definition has `apiVersion: byssus/v1`, a `kind`, `metadata.name` and a `spec` with"
                + " the settings below. Most kinds also accept"
                + " [`alerts`](../operations/teams.md#alerts-of-a-definition) and"
                + " [`placement`](../operations/replayers.md). `byssus schema` prints them as a"
                + " JSON Schema for editors. A required setting of an optional block is required"
                + " only if the block is present.");
    for (JsonNode kind : JSON.readTree(printed).path("allOf")) {
      add(page, kind.at("/if/properties/kind/const").asText(), kind.at("/then/properties/spec"));
    }
    return page;
  }

  private static void add(Page page, String title, Object schema) {
    List<List<String>> rows = new ArrayList<>();
    addChildren("", JSON.valueToTree(schema), rows);
    page.heading(2, title);
    page.table(List.of("key", "type", "default", "meaning"), rows);
  }

  private static void addChildren(String prefix, JsonNode parent, List<List<String>> rows) {
    List<String> required = parent.path("required").valueStream().map(JsonNode::asText).toList();
    for (Map.Entry<String, JsonNode> child : parent.path("properties").properties()) {
      String key = prefix + child.getKey();
      JsonNode setting = child.getValue();
      String fallback = required.contains(child.getKey()) ? "required" : "";
      // These defaults are the values of other keys, which the description names.
      boolean fixed =
          setting.has("default") && !setting.path("description").asText().contains("by default");
      // Joins nest several levels deep with the same settings.
      boolean repeated = prefix.endsWith(child.getKey() + "[].");
      rows.add(
          List.of(
              Page.code(key),
              type(setting),
              fixed ? Page.code(setting.get("default").asText()) : fallback,
              Page.plain(setting.path("description").asText())
                  + (repeated ? "; has the same settings as its parent" : "")));
      if (!repeated) {
        addChildren(key + ".", setting, rows);
        addChildren(key + "[].", setting.path("items"), rows);
      }
    }
  }

  private static String type(JsonNode setting) {
    if (setting.has("enum")) {
      return setting
          .get("enum")
          .valueStream()
          .map(value -> Page.code(value.asText()))
          .collect(Collectors.joining(", "));
    }
    JsonNode type = setting.path("type");
    return type.isArray() ? type.get(0).asText() + " or " + type.get(1).asText() : type.asText();
  }
}
