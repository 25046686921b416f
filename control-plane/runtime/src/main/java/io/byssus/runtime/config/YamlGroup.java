package io.byssus.runtime.config;

import com.google.gson.JsonPrimitive;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/** One group of settings in a valid document, which can be compared and replaced. */
public final class YamlGroup {
  private static final Pattern PLAIN_KEY = Pattern.compile("[A-Za-z]+");
  private static final Pattern PLAIN_VALUE = Pattern.compile("[\\w.+-]+");

  private final String yaml;
  private final Node root;
  private final NodeTuple group;

  private YamlGroup(String yaml, Node root, NodeTuple group) {
    this.yaml = yaml;
    this.root = root;
    this.group = group;
  }

  /** Finds the group at a path of keys; empty if the document has none there. */
  public static Optional<YamlGroup> find(String yaml, String... path) {
    Optional<Node> root = YamlNodes.parse(yaml).root();
    Optional<Node> node = root;
    Optional<NodeTuple> group = Optional.empty();
    for (String key : path) {
      group =
          node.stream().flatMap(YamlGroup::entries).filter(e -> name(e).equals(key)).findFirst();
      node = group.map(NodeTuple::getValueNode).filter(MappingNode.class::isInstance);
    }
    return node.isEmpty()
        ? Optional.empty()
        : Optional.of(new YamlGroup(yaml, root.orElseThrow(), group.orElseThrow()));
  }

  /** Those of the named settings that are present, as YAML without the author's formatting. */
  public Map<String, String> settings(Collection<String> names) {
    Map<String, String> settings = settings();
    settings.keySet().retainAll(names);
    return settings;
  }

  private Map<String, String> settings() {
    Map<String, String> settings = new LinkedHashMap<>();
    entries(group.getValueNode()).forEach(e -> settings.put(name(e), flow(e.getValueNode(), "")));
    return settings;
  }

  /**
   * Returns the document with the named settings of another group in place of its own. The text
   * outside this group stays as it is, unless aliases connect it with the group.
   */
  public String with(Collection<String> names, YamlGroup other) {
    Map<String, String> settings = settings();
    Map<String, String> taken = other.settings(names);
    settings.keySet().removeIf(name -> names.contains(name) && !taken.containsKey(name));
    settings.putAll(taken);
    return checked(
        yaml.substring(0, end(group.getKeyNode()))
            + ": "
            + flow(settings)
            + yaml.substring(end(group.getValueNode())),
        settings);
  }

  /**
   * Returns the document with a setting that this group lacks. The other settings of the group keep
   * their lines and comments, unless the document's form prevents that.
   */
  public String plus(String name, int value) {
    var mapping = (MappingNode) group.getValueNode();
    String entry = key(name) + ": " + value;
    Map<String, String> settings = new LinkedHashMap<>();
    var spliced = new StringBuilder(yaml);
    if (mapping.getFlowStyle() == FlowStyle.FLOW) {
      settings.put(name, Integer.toString(value));
      spliced.insert(index(mapping.getStartMark()) + 1, entry + ", ");
    } else {
      int indent = mapping.getValue().get(0).getKeyNode().getStartMark().orElseThrow().getColumn();
      spliced.insert(
          yaml.lastIndexOf('\n', index(mapping.getEndMark()) - 1) + 1,
          " ".repeat(indent) + entry + "\n");
    }
    settings.putAll(settings());
    settings.putIfAbsent(name, Integer.toString(value));
    return checked(spliced.toString(), settings);
  }

  /** The edited text if it has these settings in this group and no other change; else one line. */
  private String checked(String spliced, Map<String, String> settings) {
    String whole = flow(root, flow(settings));
    boolean intact =
        YamlNodes.parse(spliced).root().filter(node -> flow(node, "").equals(whole)).isPresent();
    return intact ? spliced : whole + "\n";
  }

  /** The end mark of a block lies after the comments and the indentation that follow it. */
  private int end(Node node) {
    if (node instanceof MappingNode block && block.getFlowStyle() != FlowStyle.FLOW) {
      return end(block.getValue().get(block.getValue().size() - 1).getValueNode());
    }
    return index(node.getEndMark());
  }

  private int index(Optional<Mark> mark) {
    return yaml.offsetByCodePoints(0, mark.orElseThrow().getIndex());
  }

  private static String flow(Map<String, String> settings) {
    return settings.entrySet().stream()
        .map(setting -> key(setting.getKey()) + ": " + setting.getValue())
        .collect(Collectors.joining(", ", "{", "}"));
  }

  /** Writes a node on one line, with a replacement for this group unless that is empty. */
  private String flow(Node node, String replacement) {
    if (node instanceof SequenceNode list) {
      return list.getValue().stream()
          .map(item -> flow(item, replacement))
          .collect(Collectors.joining(", ", "[", "]"));
    }
    if (!(node instanceof ScalarNode scalar)) {
      return entries(node)
          .map(
              entry ->
                  key(name(entry))
                      + ": "
                      + (entry.equals(group) && !replacement.isEmpty()
                          ? replacement
                          : flow(entry.getValueNode(), replacement)))
          .collect(Collectors.joining(", ", "{", "}"));
    }
    if (scalar.getTag().equals(Tag.NULL)) {
      return "null";
    }
    String text = scalar.getValue();
    return !scalar.getTag().equals(Tag.STR) && PLAIN_VALUE.matcher(text).matches()
        ? text
        : quoted(text);
  }

  private static Stream<NodeTuple> entries(Node node) {
    return node instanceof MappingNode mapping ? mapping.getValue().stream() : Stream.empty();
  }

  private static String name(NodeTuple entry) {
    return entry.getKeyNode() instanceof ScalarNode key ? key.getValue() : "";
  }

  private static String key(String name) {
    return PLAIN_KEY.matcher(name).matches() ? name : quoted(name);
  }

  private static String quoted(String text) {
    return new JsonPrimitive(text).toString();
  }
}
