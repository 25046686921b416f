package io.byssus.runtime.config;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/** A setting that holds one value, or a list of such values. */
public final class OneOrMore {
  private OneOrMore() {}

  /** Whether the setting is written as a list. */
  public static boolean isList(Section section, String key) {
    return section.value(key).filter(SequenceNode.class::isInstance).isPresent();
  }

  /** Whether the setting is written as a single value other than null. */
  public static boolean isOne(Section section, String key) {
    return section.value(key).isPresent() && !isList(section, key);
  }

  /**
   * Reads the setting.
   *
   * @param reader reads {@code key} as a single value; it is called for each item of a list
   */
  public static <T> Setting<List<T>> read(
      Section section, String key, Function<Section, Setting<T>> reader) {
    Section described = withOnly(section, key, List.of());
    reader.apply(described);
    SettingSchema item = described.schema.ask(key, SettingSchema.any());
    SettingSchema asked = section.schema.ask(key, SettingSchema.oneOrMore(item));
    var node = section.value(key);
    if (node.isEmpty()) {
      return section.absent(key, asked, List.of());
    }
    List<T> values = new ArrayList<>();
    for (Node each :
        node.get() instanceof SequenceNode list ? list.getValue() : List.of(node.get())) {
      Setting<T> setting = reader.apply(withOnly(section, key, List.of(each)));
      setting.required();
      setting.optional().ifPresent(values::add);
    }
    return section.found(key, asked, node.get(), List.copyOf(values), List.of());
  }

  /** A section at the same path that has only this setting, with at most one value. */
  private static Section withOnly(Section section, String key, List<Node> value) {
    List<NodeTuple> settings =
        value.stream().map(node -> new NodeTuple(YamlNodes.scalar(key), node)).toList();
    var mapping = new MappingNode(Tag.MAP, settings, FlowStyle.BLOCK);
    return new Section(section.config, section.path, mapping, section.place, SettingSchema.any());
  }
}
