package io.byssus.runtime.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/**
 * The settings of one mapping in a configuration file. Every method names a setting and says what
 * it must look like; see {@link ConfigReader} for how they are put together. An empty value ({@code
 * name:}) counts as absent.
 */
public final class Section {
  static final String NO_GROUP = "must contain settings in the form 'name: value'";

  final ConfigReader config;
  final String path;
  final Place place;
  final SectionSchema schema;
  private final Map<String, NodeTuple> present = new LinkedHashMap<>();

  /**
   * @param node the mapping; null where it is absent
   * @param place where it stands, or would
   */
  Section(ConfigReader config, String path, MappingNode node, Place place, SettingSchema schema) {
    this.config = config;
    this.path = path;
    this.place = place;
    this.schema = new SectionSchema(schema);
    if (node != null) {
      node.getValue().forEach(this::add);
    }
  }

  /** Describes these settings, for authors of the file: a few words. */
  public void about(String text) {
    schema.about(text);
  }

  /** Any text, on one line. */
  public Setting<String> string(String key) {
    return scalar(key, "", Shape.TEXT, text -> text.isBlank() ? null : text);
  }

  /** Text of a form; {@code shape} completes the sentence "… is not …". */
  public Setting<String> matching(String key, Pattern form, String shape) {
    return scalar(key, "", Shape.matching(form, shape), text -> matching(form, text));
  }

  /** The name of something declared elsewhere. {@link #references} lists it with its line. */
  public Setting<String> reference(String key, String kind) {
    var name = string(key).about("the name of a " + kind);
    name.optional().ifPresent(text -> refer(key, kind, text));
    return name;
  }

  /** Records a {@link #reference} for a setting that is present. */
  public void refer(String key, String kind, String name) {
    Place at = config.place(present.get(key).getValueNode());
    config.references().add(new SettingReference(kind, name, at.line(), at.column()));
  }

  /** What the settings that were read so far refer to, of the whole file. */
  public List<SettingReference> references() {
    return List.copyOf(config.references());
  }

  /** {@code true} or {@code false}. */
  public Setting<Boolean> flag(String key) {
    return scalar(
        key,
        false,
        Shape.FLAG,
        text ->
            switch (text) {
              case "true" -> true;
              case "false" -> false;
              default -> null;
            });
  }

  /** A whole number from {@code min} to {@code max}. */
  public Setting<Integer> integer(String key, int min, int max) {
    return scalar(
        key,
        min,
        Shape.wholeNumber(min, max),
        text -> {
          long number = text.matches("-?[0-9]{1,18}") ? Long.parseLong(text) : Long.MIN_VALUE;
          return min <= number && number <= max ? (int) number : null;
        });
  }

  /** A time span such as {@code 250ms}, {@code 5s}, {@code 10m}, {@code 24h} or {@code 7d}. */
  public Setting<Duration> duration(String key, Duration min, Duration max) {
    return scalar(
        key,
        min,
        Shape.duration(min, max),
        text ->
            DurationText.parse(text)
                .filter(value -> value.compareTo(min) >= 0 && value.compareTo(max) <= 0)
                .orElse(null));
  }

  /** A number of bytes such as {@code 512B}, {@code 64MiB} or {@code 2GiB}. */
  public Setting<DataSize> size(String key, DataSize min, DataSize max) {
    return scalar(
        key,
        min,
        Shape.size(min, max),
        text ->
            DataSize.parse(text)
                .filter(value -> value.compareTo(min) >= 0 && value.compareTo(max) <= 0)
                .orElse(null));
  }

  /** An address {@code host:port}; an IPv6 host stands in brackets. */
  public Setting<HostPort> address(String key) {
    return scalar(key, HostPort.STAND_IN, Shape.ADDRESS, text -> HostPort.parse(text).orElse(null));
  }

  /** A path of a file or folder; a relative one starts where the configuration file lies. */
  public Setting<Path> path(String key) {
    return scalar(key, Path.of(""), Shape.PATH, config::toPath);
  }

  /** One of an enum's constants, written in lower case with hyphens. */
  public <E extends Enum<E>> Setting<E> oneOf(String key, Class<E> type) {
    var names = new LinkedHashMap<String, E>();
    for (E constant : type.getEnumConstants()) {
      names.put(SettingSchema.text(constant), constant);
    }
    return oneOf(key, names);
  }

  /** One of these values, by their names. */
  public <T> Setting<T> oneOf(String key, Map<String, ? extends T> names) {
    T standIn = names.values().iterator().next();
    return scalar(key, standIn, Shape.oneOf(names.keySet()), names::get);
  }

  /** A list of text. */
  public Setting<List<String>> strings(String key) {
    return list(key, Shape.TEXT, text -> text.isBlank() ? null : text);
  }

  /** A list of text of a form; {@code shape} completes the sentence "… is not …". */
  public Setting<List<String>> allMatching(String key, Pattern form, String shape) {
    return list(key, Shape.matching(form, shape), text -> matching(form, text));
  }

  /** A list of addresses {@code host:port}. */
  public Setting<List<HostPort>> addresses(String key) {
    return list(key, Shape.ADDRESS, text -> HostPort.parse(text).orElse(null));
  }

  /** Free settings, name to text, as another program understands them. */
  public Setting<Map<String, String>> properties(String key) {
    var asked = schema.ask(key, SettingSchema.properties());
    var properties = new LinkedHashMap<String, String>();
    var node = value(key);
    if (node.isEmpty()) {
      return absent(key, asked, properties);
    }
    if (!(node.get() instanceof MappingNode mapping)) {
      return wrong(key, asked, node.get(), NO_GROUP, properties);
    }
    var inner = new Section(config, name(key), mapping, config.place(mapping), asked);
    for (String property : inner.present.keySet()) {
      properties.put(property, inner.string(property).orElse(""));
    }
    return found(key, asked, mapping, properties, properties);
  }

  /** Settings within; where they are absent, all of them are, so that their defaults apply. */
  public <T> T section(String key, Function<Section, T> reader) {
    T value = group(key, reader);
    schema.requireGroup(key);
    return value;
  }

  private <T> T group(String key, Function<Section, T> reader) {
    var asked = schema.ask(key, SettingSchema.any());
    var node = value(key).orElse(null);
    if (node == null || node instanceof MappingNode) {
      Place at = present.containsKey(key) ? keyPlace(key) : missingPlace();
      return config.section(name(key), (MappingNode) node, at, asked, reader);
    }
    problem(key, NO_GROUP);
    return null;
  }

  /** Settings within that may be absent as a whole. */
  public <T> Optional<T> optionalSection(String key, Function<Section, T> reader) {
    schema.ask(key, SettingSchema.any());
    return value(key).isEmpty() && !config.describing()
        ? Optional.empty()
        : Optional.ofNullable(group(key, reader));
  }

  /** Sets one setting in a group, as if the file contained it. */
  void override(String group, String key, String text) {
    YamlNodes.with(group, value(group), key, text).ifPresent(set -> present.put(group, set));
  }

  /** Whether the key is written, even without a value. */
  public boolean hasKey(String key) {
    return present.containsKey(key);
  }

  /** Takes a setting without a look at what it holds. */
  public void skip(String key) {
    schema.ask(key, SettingSchema.any());
  }

  /**
   * One of several groups of settings, by their names. Here an empty one ({@code name:}) counts as
   * present, with all defaults. {@code others} are alternatives that read one optional setting.
   */
  public <T> Setting<T> oneSection(
      Map<String, ? extends Function<Section, ? extends T>> groups,
      Map<String, ? extends Supplier<? extends T>> others) {
    var sorted = new TreeMap<String, Supplier<? extends T>>(others);
    groups.forEach((key, reader) -> sorted.put(key, () -> group(key, reader)));
    var choice = schema.choose(sorted.keySet());
    String names = String.join(", ", sorted.keySet().stream().map(this::name).toList());
    var given =
        sorted.keySet().stream()
            .filter(key -> config.describing() || present.containsKey(key))
            .toList();
    T value = null;
    for (String key : given) {
      value = sorted.get(key).get();
    }
    sorted.keySet().forEach(this::skip);
    if (given.size() > 1) {
      problem(given.get(1), "only one of " + names + " may be set");
    }
    return new Setting<>(config, "one of " + names, place, choice, value, null, !given.isEmpty());
  }

  /** A list of settings within. */
  public <T> Setting<List<T>> sections(String key, Function<Section, T> reader) {
    var item = SettingSchema.any();
    var asked = schema.ask(key, SettingSchema.listOf(item));
    var values = new ArrayList<T>();
    if (config.describing()) {
      config.section(name(key), null, Place.NOWHERE, item, reader);
    }
    var node = value(key);
    if (node.isEmpty()) {
      return absent(key, asked, values);
    }
    if (!(node.get() instanceof SequenceNode sequence)) {
      return wrong(key, asked, node.get(), "must be a list", values);
    }
    for (Node entry : sequence.getValue()) {
      String entryName = name(key) + "[" + values.size() + "]";
      if (entry instanceof MappingNode mapping) {
        values.add(config.section(entryName, mapping, Place.NOWHERE, item, reader));
      } else {
        config.problem(config.place(entry), entryName + ": " + NO_GROUP);
      }
    }
    return found(key, asked, sequence, values, values);
  }

  /** Whether the section is read for its schema, not from a file. */
  public boolean isDescribing() {
    return config.describing();
  }

  /** Reports a problem that a setting has only together with others. */
  public void problem(String key, String text) {
    config.problem(present.containsKey(key) ? keyPlace(key) : place, name(key) + ": " + text);
  }

  private Place keyPlace(String key) {
    return config.place(present.get(key).getKeyNode());
  }

  /** The file as a whole has no place; a group of settings within it has. */
  private Place missingPlace() {
    return path.isEmpty() ? Place.NOWHERE : place;
  }

  void refuseUnknown() {
    present.forEach(
        (key, tuple) -> {
          if (!schema.asked().contains(key)) {
            String hint =
                Spelling.nearest(key, schema.asked())
                    .map(s -> "; did you mean " + s + "?")
                    .orElse("");
            config.problem(config.place(tuple.getKeyNode()), "unknown setting " + name(key) + hint);
          }
        });
  }

  void describe() {
    schema.describe();
  }

  private void add(NodeTuple tuple) {
    Place at = config.place(tuple.getKeyNode());
    if (!(tuple.getKeyNode() instanceof ScalarNode key)) {
      config.problem(at, "the name of a setting must be text");
    } else if (present.putIfAbsent(key.getValue(), tuple) != null) {
      int first = keyPlace(key.getValue()).line();
      config.problem(at, name(key.getValue()) + ": already set in line " + first);
    }
  }

  /** The setting's value; empty if it is absent or empty. */
  Optional<Node> value(String key) {
    return Optional.ofNullable(present.get(key))
        .map(tuple -> config.expand(tuple.getValueNode()))
        .filter(node -> !node.getTag().equals(Tag.NULL));
  }

  /** {@code parse} gives null for what does not have the shape. */
  private <T> Setting<T> scalar(String key, T standIn, Shape shape, Function<String, T> parse) {
    var asked = schema.ask(key, new SettingSchema(shape.schema()));
    var node = value(key);
    if (node.isEmpty()) {
      return absent(key, asked, standIn);
    }
    T value = node.get() instanceof ScalarNode scalar ? parse.apply(scalar.getValue()) : null;
    return value == null
        ? wrong(
            key,
            asked,
            node.get(),
            YamlNodes.describe(node.get()) + " is not " + shape.words(),
            standIn)
        : found(key, asked, node.get(), value, standIn);
  }

  private <T> Setting<List<T>> list(String key, Shape shape, Function<String, T> parse) {
    var asked = schema.ask(key, SettingSchema.listOf(new SettingSchema(shape.schema())));
    var values = new ArrayList<T>();
    var node = value(key);
    if (node.isEmpty()) {
      return absent(key, asked, values);
    }
    if (!(node.get() instanceof SequenceNode sequence)) {
      return wrong(key, asked, node.get(), "must be a list", values);
    }
    for (Node entry : sequence.getValue()) {
      T value = entry instanceof ScalarNode scalar ? parse.apply(scalar.getValue()) : null;
      if (value == null) {
        config.problem(
            config.place(entry),
            name(key) + ": " + YamlNodes.describe(entry) + " is not " + shape.words());
      } else {
        values.add(value);
      }
    }
    // A rule about the whole list does not apply to what remains of it.
    boolean whole = values.size() == sequence.getValue().size();
    return found(key, asked, sequence, whole ? List.copyOf(values) : null, values);
  }

  <T> Setting<T> found(String key, SettingSchema asked, Node node, T value, T standIn) {
    return new Setting<>(config, name(key), config.place(node), asked, value, standIn, true);
  }

  <T> Setting<T> absent(String key, SettingSchema asked, T standIn) {
    return new Setting<>(config, name(key), missingPlace(), asked, null, standIn, false);
  }

  <T> Setting<T> wrong(String key, SettingSchema asked, Node node, String text, T standIn) {
    config.problem(config.place(node), name(key) + ": " + text);
    // Present, so that "missing" is not said on top.
    return new Setting<>(config, name(key), config.place(node), asked, null, standIn, true);
  }

  private static String matching(Pattern form, String text) {
    return form.matcher(text).matches() ? text : null;
  }

  String name(String key) {
    return path.isEmpty() ? key : path + "." + key;
  }
}
