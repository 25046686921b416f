package io.byssus.cli.suggest;

import com.fasterxml.jackson.databind.node.TextNode;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.views.spec.ViewJoin;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Writes definitions as YAML for people to edit. Names from a database are quoted if necessary. */
final class DefinitionWriter {
  private static final Pattern PLAIN = Pattern.compile("(?i)(?!(null|true|false)$)[a-z_][\\w.*-]*");

  private final StringBuilder text = new StringBuilder();

  /** Starts a definition. The following calls write its {@code spec}. */
  DefinitionWriter begin(String kind, String name) {
    text.append(
        "---\napiVersion: %s\nkind: %s\nmetadata: {name: %s}\nspec:\n"
            .formatted(Definitions.API_VERSION, kind, scalar(name)));
    return this;
  }

  /** Writes a line, in which each {@code %s} stands for one of the values. */
  DefinitionWriter line(String format, String... values) {
    text.append("  ")
        .append(format.formatted(Stream.of(values).map(DefinitionWriter::scalar).toArray()))
        .append('\n');
    return this;
  }

  /** Writes a list, unless it is empty. */
  DefinitionWriter list(String key, List<String> values) {
    if (!values.isEmpty()) {
      line(key + ":");
      values.forEach(value -> line("  - %s", value));
    }
    return this;
  }

  void joins(String indent, List<ViewJoin> joins) {
    if (!joins.isEmpty()) {
      line(indent + "joins:");
    }
    String inner = indent + "    ";
    for (ViewJoin join : joins) {
      line(indent + "  - name: %s", join.name());
      line(inner + (join.many() ? "many: %s" : "one: %s"), join.table().table());
      line(inner + "by: %s", String.join(", ", join.by()));
      line(inner + "references: %s", String.join(", ", join.references()));
      joins(inner, join.joins());
    }
  }

  private static String scalar(String value) {
    return PLAIN.matcher(value).matches() ? value : TextNode.valueOf(value).toString();
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
