package io.byssus.systemtests.docs;

import static java.util.stream.Collectors.joining;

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
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The pages of configuration keys and definition settings, from their JSON Schemas. Settings that
 * several sections have in common move to a shared section. Any other repeated setting links to its
 * first occurrence.
 */
final class SettingsPages {
  private static final JsonMapper JSON = new JsonMapper();

  /** A shorter meaning is easier to read in place than behind a link. */
  private static final int MIN_LINKED_WORDS = 14;

  private record Section(String title, List<Setting> settings, List<String> notes) {}

  /** A section, and the keys of the enclosing blocks within it. */
  private record Place(String section, String prefix) {
    String reference(String name) {
      String key = prefix.isEmpty() ? "" : Page.code(prefix + name) + " in ";
      return "see " + key + Page.link(section, section);
    }
  }

  private final List<Section> shared = new ArrayList<>();
  private final Map<String, Section> sections = new LinkedHashMap<>();
  private final Map<Setting, Place> firstPlaces = new HashMap<>();

  private SettingsPages() {}

  static Page configuration() {
    SettingsPages pages = new SettingsPages();
    pages.add("control-plane", ConfigReader.schema(ControlPlaneConfig::read));
    pages.add("server", ConfigReader.schema(ServerConfig::read));
    pages.add("dispatcher", ConfigReader.schema(DispatcherConfig::read));
    pages.add("replayer", ConfigReader.schema(ReplayerConfig::read));
    pages.share("Common settings", "control-plane", "server", "dispatcher", "replayer");
    pages.share("Node settings", "server", "dispatcher", "replayer");
    pages.share("Object store settings", "control-plane", "server");
    return pages.write(
        new Page(
            "Configuration",
            "Each process reads one YAML file; a dot in a key below separates nested keys. The"
                + " files in [`ops/deploy`](../../deploy) are commented examples."));
  }

  static Page definitions() throws IOException {
    SettingsPages pages = new SettingsPages();
    for (JsonNode kind : JSON.readTree(CommandResult.run("schema").expect(0).out()).path("allOf")) {
      pages.add(kind.at("/if/properties/kind/const").asText(), kind.at("/then/properties/spec"));
    }
    pages.share("Event settings", "Aggregate", "Segment", "Session", "Signal");
    return pages.write(
        new Page(
            "Definition settings",
            "A definition has `apiVersion: byssus/v1`, a `kind`, `metadata.name` and a `spec` with"
                + " the settings below. Most kinds also accept"
                + " [`alerts`](../operations/teams.md#alerts-of-a-definition) and"
                + " [`placement`](../operations/replayers.md). `byssus schema` prints all settings"
                + " as a JSON Schema for editors. A required setting of an optional block is"
                + " required only if the block is present."));
  }

  private void add(String title, Object schema) {
    JsonNode tree = JSON.valueToTree(schema);
    sections.put(title, new Section(title, new ArrayList<>(Setting.of(tree)), new ArrayList<>()));
  }

  /** Moves the settings that all these sections have into a new section. */
  private void share(String title, String... owners) {
    List<Section> from = Stream.of(owners).map(sections::get).toList();
    List<Setting> common = new ArrayList<>(from.get(0).settings());
    from.forEach(section -> common.retainAll(section.settings()));
    for (Section section : from) {
      section.settings().removeAll(common);
      section.notes().add(Page.link(title.toLowerCase(Locale.ROOT), title));
    }
    shared.add(
        new Section(
            title, common, Stream.of(owners).map(owner -> Page.link(owner, owner)).toList()));
  }

  private Page write(Page page) {
    List<Setting> all =
        Stream.concat(shared.stream(), sections.values().stream())
            .flatMap(section -> section.settings().stream())
            .toList();
    page.table(
        List.of("type", "value"),
        Setting.FORMATS.stream()
            .filter(format -> all.stream().anyMatch(setting -> setting.hasType(format.type())))
            .map(format -> List.of(format.type(), format.definition()))
            .toList());
    shared.forEach(section -> writeSection(page, section, "These apply to: "));
    sections.values().forEach(section -> writeSection(page, section, "Also takes: "));
    return page;
  }

  private void writeSection(Page page, Section section, String caption) {
    page.heading(2, section.title());
    if (!section.notes().isEmpty()) {
      page.paragraph(caption + String.join(", ", section.notes()) + ".");
    }
    List<List<String>> rows = new ArrayList<>();
    addRows(new Place(section.title(), ""), section.settings(), rows);
    page.table(List.of("key", "type", "meaning"), rows);
  }

  private void addRows(Place place, List<Setting> settings, List<List<String>> rows) {
    // Optional settings that were all stated in one other place share one row.
    Map<Place, List<Setting>> repeated = new LinkedHashMap<>();
    for (Setting setting : settings) {
      Place first = firstPlaces.get(setting);
      if (first != null && !setting.fallback().equals(Setting.REQUIRED)) {
        repeated.computeIfAbsent(first, unused -> new ArrayList<>()).add(setting);
      }
    }
    repeated.values().removeIf(group -> group.size() < 3);
    for (Setting setting : settings) {
      if (repeated.values().stream().noneMatch(group -> group.contains(setting))) {
        addSetting(place, setting, rows);
      }
    }
    repeated.forEach(
        (first, group) -> {
          String keys =
              group.stream()
                  .map(setting -> Page.code(place.prefix() + setting.name()))
                  .collect(joining(", "));
          rows.add(List.of(keys, "", first.reference("*")));
        });
  }

  private void addSetting(Place place, Setting setting, List<List<String>> rows) {
    String key = place.prefix() + setting.name();
    Place first = firstPlaces.putIfAbsent(setting, place);
    boolean linked = first != null && setting.words() >= MIN_LINKED_WORDS;
    String meaning = linked ? first.reference(setting.name()) : setting.meaning();
    // The keys of its children already show a block about which nothing else is known.
    if (!meaning.isEmpty() || !setting.fallback().isEmpty() || setting.children().isEmpty()) {
      rows.add(List.of(Page.code(key), setting.typeAndFallback(), meaning));
    }
    if (!linked) {
      addRows(new Place(place.section(), key + setting.separator()), setting.children(), rows);
    }
  }
}
