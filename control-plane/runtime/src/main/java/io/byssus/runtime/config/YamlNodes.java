package io.byssus.runtime.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/**
 * Parses a YAML document. What nests deeper or has more aliases than any honest one is refused
 * before it can exhaust the stack or the memory.
 */
final class YamlNodes {
  private static final int MOST_NESTED = 32;
  private static final int MOST_ALIASES = 100;

  /** What the parser says of the mistakes that people make, and what to do about them. */
  private static final Map<String, String> HINTS = new LinkedHashMap<>();

  /** Look like a space, and are none for YAML. */
  private static final Pattern UNUSUAL_SPACE = Pattern.compile("[\u00A0\u2000-\u200B\u202F\u3000]");

  static {
    HINTS.put("'`'", "a line with ``` is a Markdown code fence; remove it");
    HINTS.put("(TAB)", "found a tab; indent with spaces only");
    HINTS.put(
        "mapping values are not allowed",
        "unexpected colon; quote a value that contains ': ', and indent the settings"
            + " of one group equally");
    HINTS.put(
        "expected <block end>", "unexpected indentation; indent the settings of one group equally");
    HINTS.put("could not find expected ':'", "a setting is written as 'name: value'");
    HINTS.put("undefined alias", "a value that begins with * must be quoted, as in '*.orders'");
    HINTS.put("alias", "a value that begins with * must be quoted, as in '*.orders'");
    HINTS.put("cannot start any token", "a value that begins with this character must be quoted");
  }

  private YamlNodes() {}

  /** The parsed document, or what is wrong with it. */
  record Parsed(Optional<Node> root, Optional<ConfigProblem> problem) {}

  static Parsed parse(String yaml) {
    var settings =
        LoadSettings.builder()
            .setSchema(new CoreSchema())
            // Our own check rejects them, with a line number.
            .setAllowNonScalarKeys(true)
            .setMaxAliasesForCollections(MOST_ALIASES);
    try {
      Optional<ConfigProblem> excess = excess(settings.build(), yaml);
      return excess.isPresent()
          ? new Parsed(Optional.empty(), excess)
          : new Parsed(new Compose(settings.build()).composeString(yaml), Optional.empty());
    } catch (YamlEngineException e) {
      return new Parsed(Optional.empty(), Optional.of(problem(e, yaml)));
    }
  }

  /** Returns a group in which one setting has the given text; empty if the node is no group. */
  static Optional<NodeTuple> with(String group, Optional<Node> node, String key, String text) {
    List<NodeTuple> all = new ArrayList<>();
    if (node.isPresent()) {
      if (!(node.get() instanceof MappingNode settings)) {
        return Optional.empty();
      }
      all.addAll(settings.getValue());
    }
    all.removeIf(old -> old.getKeyNode() instanceof ScalarNode name && name.getValue().equals(key));
    all.add(new NodeTuple(scalar(key), scalar(text)));
    return Optional.of(
        new NodeTuple(scalar(group), new MappingNode(Tag.MAP, all, FlowStyle.BLOCK)));
  }

  /** Names a value in an error message. */
  static String describe(Node node) {
    return node instanceof ScalarNode scalar
        ? '"' + scalar.getValue() + '"'
        : node instanceof SequenceNode ? "a list" : "a group of settings";
  }

  static ScalarNode scalar(String text) {
    return new ScalarNode(Tag.STR, text, ScalarStyle.DOUBLE_QUOTED);
  }

  private static Optional<ConfigProblem> excess(LoadSettings settings, String yaml) {
    int nested = 0;
    int aliases = 0;
    for (Event event : new Parse(settings).parseString(yaml)) {
      if (event instanceof CollectionStartEvent && ++nested > MOST_NESTED) {
        return Optional.of(
            problem(event.getStartMark(), "nested deeper than " + MOST_NESTED + " levels"));
      }
      if (event instanceof CollectionEndEvent) {
        nested--;
      }
      if (event instanceof AliasEvent && ++aliases > MOST_ALIASES) {
        return Optional.of(
            problem(event.getStartMark(), "more than " + MOST_ALIASES + " aliases (*name)"));
      }
    }
    return Optional.empty();
  }

  private static ConfigProblem problem(YamlEngineException e, String yaml) {
    if (e instanceof ReaderException character) {
      return unprintable(character, yaml);
    }
    if (!(e instanceof MarkedYamlEngineException marked)) {
      return new ConfigProblem(0, 0, "not YAML: " + e.getMessage());
    }
    int line = marked.getProblemMark().map(Mark::getLine).orElse(0);
    if (yaml.lines().skip(Math.max(0, line - 1)).limit(2).anyMatch(YamlNodes::hasUnusualSpace)) {
      return problem(
          marked.getProblemMark(),
          "not YAML: this line or the previous one contains a no-break space or a"
              + " similar character; replace it with a plain space");
    }
    String said = marked.getContext() + " " + marked.getProblem();
    String text =
        HINTS.entrySet().stream()
            .filter(hint -> said.contains(hint.getKey()))
            .map(Map.Entry::getValue)
            .findFirst()
            .orElse(marked.getProblem());
    return problem(marked.getProblemMark(), "not YAML: " + text);
  }

  private static boolean hasUnusualSpace(String line) {
    return UNUSUAL_SPACE.matcher(line).find();
  }

  private static ConfigProblem unprintable(ReaderException e, String yaml) {
    int at = Math.min(e.getPosition(), yaml.length());
    int line = (int) yaml.substring(0, at).chars().filter(c -> c == '\n').count() + 1;
    int column = at - yaml.lastIndexOf('\n', at - 1);
    return new ConfigProblem(
        line,
        column,
        "not YAML: the character U+%04X is not allowed; is this a text file in UTF-8?"
            .formatted(e.getCodePoint()));
  }

  private static ConfigProblem problem(Optional<Mark> mark, String text) {
    return new ConfigProblem(
        mark.map(at -> at.getLine() + 1).orElse(0),
        mark.map(at -> at.getColumn() + 1).orElse(0),
        text);
  }
}
