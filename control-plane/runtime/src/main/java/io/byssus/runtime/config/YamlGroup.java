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
    String replacement =
        settings.entrySet().stream()
            .map(setting -> key(setting.getKey()) + ": " + setting.getValue())
            .collect(Collectors.joining(", ", "{", "}"));
    String whole = flow(root, replacement);
    String spliced =
        yaml.substring(0, end(group.getKeyNode()))
            + ": "
            + replacement
            + yaml.substring(end(group.getValueNode()));
    boolean intact =
        YamlNodes.parse(spliced).root().filter(node -> flow(node, "").equals(whole)).isPresent();
    return intact ? spliced : whole + "\n";
  }

  /** The end mark of a block lies after the comments and the indentation that follow it. */
  private int end(Node node) {
    if (node instanceof MappingNode block && block.getFlowStyle() != FlowStyle.FLOW) {
      return end(block.getValue().get(block.getValue().size() - 1).getValueNode());
    }
    return yaml.offsetByCodePoints(0, node.getEndMark().orElseThrow().getIndex());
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
