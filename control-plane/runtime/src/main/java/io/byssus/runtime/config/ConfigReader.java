package io.byssus.runtime.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.Tag;

/**
 * Reads a YAML file into a module's config record, and reports everything that is wrong with it at
 * once.
 *
 * <pre>{@code
 * ServerConfig config =
 *     ConfigReader.read(
 *         file,
 *         r ->
 *             new ServerConfig(
 *                 r.string("node-id").required(),
 *                 r.path("data").required(),
 *                 r.duration("lease", ofSeconds(1), ofMinutes(5)).orElse(ofSeconds(10)),
 *                 r.section("kafka", k -> new KafkaConfig(k.addresses("bootstrap").required()))));
 * }</pre>
 *
 * <p>The calls in the function are the whole schema: a setting in the file that none of them asked
 * for is unknown, and refused; and {@link #schema} makes a JSON Schema of them. A setting that is
 * wrong yields a harmless stand-in so that reading goes on and finds the rest; the object built
 * from stand-ins is thrown away. An {@link IllegalArgumentException} from a record's constructor
 * counts as a problem too.
 */
public final class ConfigReader {
  private final Path directory;
  private final int firstLine;
  private final boolean describing;
  private final List<ConfigProblem> problems = new ArrayList<>();
  private final List<SettingReference> references = new ArrayList<>();

  private Optional<Map<String, String>> environment = Optional.empty();

  private ConfigReader(Path directory, int firstLine, boolean describing) {
    this.directory = directory;
    this.firstLine = firstLine;
    this.describing = describing;
  }

  /**
   * Reads a file.
   *
   * @throws ConfigException if the file cannot be read or has any problem
   */
  public static <T> T read(Path file, Function<Section, T> reader) {
    return read(file, Optional.empty(), reader);
  }

  /** Reads a file; with an environment, its values may refer to {@link Variables}. */
  static <T> T read(
      Path file, Optional<Map<String, String>> environment, Function<Section, T> reader) {
    try {
      var config = new ConfigReader(file.toAbsolutePath().getParent(), 1, false);
      config.environment = environment;
      return config.read(file.toString(), Files.readString(file), reader);
    } catch (NoSuchFileException e) {
      throw unreadable(file, "no such file");
    } catch (IOException e) {
      throw unreadable(file, "cannot be read: " + e);
    }
  }

  /**
   * Reads one document of a text; the lines of problems are those of the text.
   *
   * @throws ConfigException if it has any problem
   */
  public static <T> T read(YamlDocument document, Function<Section, T> reader) {
    var config = new ConfigReader(Path.of(""), document.line(), false);
    return config.read("line " + document.line(), document.text(), reader);
  }

  /**
   * What the function would read, as a JSON Schema of plain maps, lists, texts and numbers. The
   * function is called once without a file, and must ask for every setting there, too.
   */
  public static Map<String, Object> schema(Function<Section, ?> reader) {
    var schema = SettingSchema.any();
    new ConfigReader(Path.of(""), 1, true).section("", null, Place.NOWHERE, schema, reader);
    return schema.json();
  }

  private <T> T read(String name, String yaml, Function<Section, T> reader) {
    T value = compose(yaml, reader);
    if (!problems.isEmpty()) {
      problems.sort(
          Comparator.comparingInt(ConfigProblem::line).thenComparingInt(ConfigProblem::column));
      throw new ConfigException(name, problems);
    }
    return value;
  }

  /** Resolves a path against the file's directory; null if the text is not a path. */
  Path toPath(String text) {
    try {
      return text.isBlank() ? null : directory.resolve(text).normalize();
    } catch (InvalidPathException e) {
      return null;
    }
  }

  /** Whether nothing is read, and all that could be is asked for; see {@link #schema}. */
  boolean describing() {
    return describing;
  }

  /** Returns a setting's value with its variables replaced, if this file may use variables. */
  Node expand(Node value) {
    return environment.map(all -> Variables.expand(value, all, this::unset)).orElse(value);
  }

  private void unset(Node value, String variable) {
    Place at = place(value);
    var problem =
        new ConfigProblem(
            at.line(), at.column(), "the environment variable " + variable + " is not set");
    // A setting can be read more than once.
    if (!problems.contains(problem)) {
      problems.add(problem);
    }
  }

  void problem(Place place, String text) {
    problems.add(new ConfigProblem(place.line(), place.column(), text));
  }

  List<SettingReference> references() {
    return references;
  }

  Place place(Node node) {
    return node.getStartMark()
        .map(mark -> new Place(mark.getLine() + firstLine, mark.getColumn() + 1))
        .orElse(Place.NOWHERE);
  }

  /**
   * Reads one mapping and then refuses what nobody asked for; null only if there is a problem.
   *
   * @param node null where it is absent
   * @param without where it would stand then
   */
  <T> T section(
      String path,
      MappingNode node,
      Place without,
      SettingSchema schema,
      Function<Section, T> reader) {
    Place at = node == null ? without : place(node);
    var section = new Section(this, path, node, at, schema);
    T value = null;
    try {
      value = reader.apply(section);
    } catch (RuntimeException e) {
      if (problems.isEmpty() && !describing) {
        if (!(e instanceof IllegalArgumentException)) {
          throw e;
        }
        problem(at, e.getMessage());
      }
      // Else the constructor stumbled over a stand-in, and the cause is already listed.
    }
    section.refuseUnknown();
    if (describing) {
      section.describe();
    }
    return value;
  }

  private <T> T compose(String yaml, Function<Section, T> reader) {
    YamlNodes.Parsed parsed = YamlNodes.parse(yaml);
    if (parsed.problem().isPresent()) {
      ConfigProblem wrong = parsed.problem().get();
      int line = wrong.line() == 0 ? 0 : wrong.line() + firstLine - 1;
      problems.add(new ConfigProblem(line, wrong.column(), wrong.text()));
      return null;
    }
    Node root = parsed.root().filter(node -> !node.getTag().equals(Tag.NULL)).orElse(null);
    if (root == null || root instanceof MappingNode) {
      return section("", (MappingNode) root, Place.NOWHERE, SettingSchema.any(), reader);
    }
    problem(place(root), "the file must contain settings in the form 'name: value'");
    return null;
  }

  private static ConfigException unreadable(Path file, String why) {
    return new ConfigException(file.toString(), List.of(new ConfigProblem(0, 0, why)));
  }
}
