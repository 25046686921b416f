package io.byssus.runtime.config;

import java.util.Map;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/**
 * Replaces {@code ${env:NAME}} in the values of a process's configuration file. The file is parsed
 * first, so a variable's text is never interpreted as YAML. Definitions must not use this class,
 * because their authors could read the process's secrets.
 */
final class Variables {
  private static final Pattern REFERENCE = Pattern.compile("\\$\\{env:([^}]*)}");

  private Variables() {}

  /**
   * Returns a value, or a list of values, with its references replaced. A value that becomes empty
   * counts as absent.
   *
   * @param unset receives the value and the name of each variable that is not set
   */
  static Node expand(Node node, Map<String, String> environment, BiConsumer<Node, String> unset) {
    if (node instanceof SequenceNode list) {
      return new SequenceNode(
          list.getTag(),
          true,
          list.getValue().stream().map(entry -> expandText(entry, environment, unset)).toList(),
          list.getFlowStyle(),
          list.getStartMark(),
          list.getEndMark());
    }
    return expandText(node, environment, unset);
  }

  private static Node expandText(
      Node node, Map<String, String> environment, BiConsumer<Node, String> unset) {
    if (!(node instanceof ScalarNode scalar) || !REFERENCE.matcher(scalar.getValue()).find()) {
      return node;
    }
    String text =
        REFERENCE
            .matcher(scalar.getValue())
            .replaceAll(
                reference -> {
                  if (!environment.containsKey(reference.group(1))) {
                    unset.accept(node, reference.group(1));
                  }
                  return Matcher.quoteReplacement(
                      environment.getOrDefault(reference.group(1), reference.group()));
                });
    return new ScalarNode(
        text.isEmpty() ? Tag.NULL : Tag.STR,
        true,
        text,
        scalar.getScalarStyle(),
        scalar.getStartMark(),
        scalar.getEndMark());
  }
}
