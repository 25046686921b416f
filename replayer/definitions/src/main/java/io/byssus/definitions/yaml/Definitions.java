package io.byssus.definitions.yaml;

import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.DefinitionName;
import io.byssus.runtime.config.ConfigException;
import io.byssus.runtime.config.ConfigProblem;
import io.byssus.runtime.config.ConfigReader;
import io.byssus.runtime.config.Section;
import io.byssus.runtime.config.YamlDocument;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Reads definitions as people write them: YAML documents, each with {@code apiVersion}, {@code
 * kind}, {@code metadata.name} and {@code spec}.
 */
public final class Definitions {
  /** The one version of their form so far. */
  public static final String API_VERSION = "byssus/v1";

  private static final int MOST_BYTES = 1 << 20;
  private static final int MOST_DOCUMENT_BYTES = 256 << 10;
  private static final int MAX_DOCUMENTS = 100;

  /** The keys of the blocks beside the spec. */
  private static final List<String> BLOCKS = List.of(AlertSettings.KEY, PlacementSettings.KEY);

  /** Topics and namespaces carry it, and have names of limited length themselves. */
  private static final Pattern NAME = Pattern.compile("[a-z](?:[a-z0-9-]{0,38}[a-z0-9])?");

  private static final String NAME_SHAPE =
      "a name: a letter a-z, then up to 39 characters of a-z, 0-9 and -, not ending in -";

  private final List<ConfigProblem> problems = new ArrayList<>();
  private final Map<DefinitionName, List<Integer>> lines = new HashMap<>();

  private Definitions() {}

  /**
   * Reads a text of one or more documents.
   *
   * @return its definitions, each after those that it reads from
   * @throws ConfigException with all that is wrong, in the order of the text
   */
  public static List<CheckedDefinition> read(String yaml) {
    var reading = new Definitions();
    List<CheckedDefinition> definitions = reading.readAll(yaml);
    if (!reading.problems.isEmpty()) {
      reading.problems.sort(
          Comparator.comparingInt(ConfigProblem::line).thenComparingInt(ConfigProblem::column));
      throw new ConfigException("definitions", reading.problems);
    }
    return definitions;
  }

  /**
   * Reads the spec of a definition that is stored, and was checked when it was applied.
   *
   * @throws ConfigException where this release would not have taken it
   */
  public static <T> T readStored(String yaml, DefinitionKind<T> kind) {
    return ConfigReader.read(
        new YamlDocument(1, yaml),
        r -> {
          r.skip("apiVersion");
          r.skip("kind");
          BLOCKS.forEach(r::skip);
          return spec(r, r.section("metadata", Definitions::name), kind);
        });
  }

  /** Reads one block of a checked document. */
  static <T> T readBlock(String yaml, String key, Function<Section, T> reader) {
    return ConfigReader.read(
        new YamlDocument(1, yaml),
        document -> {
          List.of("apiVersion", "kind", "metadata", "spec").forEach(document::skip);
          BLOCKS.stream().filter(other -> !other.equals(key)).forEach(document::skip);
          return reader.apply(document);
        });
  }

  private List<CheckedDefinition> readAll(String yaml) {
    int bytes = yaml.getBytes(StandardCharsets.UTF_8).length;
    if (bytes > MOST_BYTES) {
      problem(
          1,
          "the YAML text has "
              + bytes
              + " bytes; the limit is 1 MiB, so split it into several files and apply each"
              + " separately");
      return List.of();
    }
    List<YamlDocument> documents = YamlDocument.split(yaml);
    if (documents.isEmpty()) {
      problem(1, "contains no definition");
    }
    if (documents.size() > MAX_DOCUMENTS) {
      problem(
          documents.get(MAX_DOCUMENTS).line(),
          "more than "
              + MAX_DOCUMENTS
              + " YAML documents; split them into several files and apply each separately");
      return List.of();
    }
    var definitions = new ArrayList<CheckedDefinition>();
    for (YamlDocument document : documents) {
      try {
        definitions.add(read(document));
      } catch (ConfigException e) {
        // What is missing has no line of its own.
        e.problems().forEach(p -> problems.add(p.line() == 0 ? at(document.line(), p.text()) : p));
      }
    }
    lines.forEach(
        (name, declared) -> {
          if (declared.size() > 1) {
            declared.forEach(line -> problem(line, name + " is declared more than once"));
          }
        });
    return inOrder(definitions);
  }

  private CheckedDefinition read(YamlDocument document) {
    int bytes = document.text().getBytes(StandardCharsets.UTF_8).length;
    if (bytes > MOST_DOCUMENT_BYTES) {
      throw new ConfigException(
          "document",
          List.of(
              at(document.line(), "the document has " + bytes + " bytes; the limit is 256 KiB")));
    }
    return ConfigReader.read(document, r -> read(document, r));
  }

  private CheckedDefinition read(YamlDocument document, Section r) {
    r.oneOf("apiVersion", Map.of(API_VERSION, API_VERSION)).required();
    var kind = r.<DefinitionKind<?>>oneOf("kind", DefinitionKinds.byName());
    kind.required();
    String name = r.section("metadata", Definitions::name);
    if (kind.optional().isEmpty()) {
      r.skip("spec");
      BLOCKS.forEach(r::skip);
      return null;
    }
    var definition = new DefinitionName(kind.optional().get().name(), name);
    if (!name.isEmpty()) {
      lines.computeIfAbsent(definition, none -> new ArrayList<>()).add(document.line());
    }
    Object spec = spec(r, name, kind.optional().get());
    AlertSettings.read(r, kind.optional().get());
    PlacementSettings.read(r, kind.optional().get());
    return new CheckedDefinition(
        definition, document.line(), document.text(), spec, r.references());
  }

  private static String name(Section metadata) {
    return metadata
        .matching("name", NAME, NAME_SHAPE)
        .about("the name of the definition, unique among the definitions of its kind")
        .required();
  }

  private static <T> T spec(Section r, String name, DefinitionKind<T> kind) {
    return r.section(
        "spec",
        section -> {
          T spec = kind.read(section);
          if (spec != null) {
            kind.check(name, spec, section);
          }
          return spec;
        });
  }

  /** Each after those that it reads from; else as they are. */
  private List<CheckedDefinition> inOrder(List<CheckedDefinition> definitions) {
    var waiting = new ArrayList<>(definitions);
    var ordered = new ArrayList<CheckedDefinition>();
    while (!waiting.isEmpty()) {
      var names = waiting.stream().map(CheckedDefinition::name).toList();
      var next =
          waiting.stream()
              .filter(definition -> definition.inputs().stream().noneMatch(names::contains))
              .findFirst();
      if (next.isEmpty()) {
        reportCycle(waiting);
        return List.of();
      }
      waiting.remove(next.get());
      ordered.add(next.get());
    }
    return List.copyOf(ordered);
  }

  /** Reports one cycle among definitions that each read from one of them. */
  private void reportCycle(List<CheckedDefinition> waiting) {
    List<CheckedDefinition> path = new ArrayList<>();
    CheckedDefinition next = waiting.get(0);
    while (!path.contains(next)) {
      path.add(next);
      List<DefinitionName> inputs = next.inputs();
      next = waiting.stream().filter(one -> inputs.contains(one.name())).findFirst().orElseThrow();
    }
    List<String> cycle = new ArrayList<>();
    path.subList(path.indexOf(next), path.size()).forEach(one -> cycle.add(one.name().toString()));
    cycle.add(next.name().toString());
    problem(
        next.line(),
        "%s depends on itself through a cycle: %s; remove one of these inputs"
            .formatted(next.name(), String.join(" -> ", cycle)));
  }

  private void problem(int line, String text) {
    problems.add(at(line, text));
  }

  private static ConfigProblem at(int line, String text) {
    return new ConfigProblem(line, 1, text);
  }

  /** The JSON Schema of a kind's documents. */
  static Map<String, Object> schema(DefinitionKind<?> kind) {
    return ConfigReader.schema(
        r -> {
          r.oneOf("apiVersion", Map.of(API_VERSION, API_VERSION)).required();
          r.oneOf("kind", Map.of(kind.name(), kind)).required();
          r.section("metadata", Definitions::name);
          r.section("spec", kind::read);
          AlertSettings.read(r, kind);
          return PlacementSettings.read(r, kind);
        });
  }
}
