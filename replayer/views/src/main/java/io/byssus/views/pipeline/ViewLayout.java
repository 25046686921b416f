package io.byssus.views.pipeline;

import io.byssus.expressions.JsonValues;
import io.byssus.views.spec.ViewSpec;
import java.util.List;
import java.util.Map;

/**
 * The part of a generation's plan that does not follow from its definition. It is stored before the
 * first row is mirrored and never changes, because the stored references depend on it.
 *
 * @param joins the keys of {@link ViewSpec#allJoins}, in that order
 * @param keyIndex whether the generation maintains a {@link KeyIndex}
 * @param schemaless the change sources whose rows need not all have the same fields
 */
public record ViewLayout(List<JoinKey> joins, boolean keyIndex, List<String> schemaless) {
  public ViewLayout {
    joins = List.copyOf(joins);
    schemaless = List.copyOf(schemaless);
  }

  /** A layout for tables with fixed columns. */
  public ViewLayout(List<JoinKey> joins, boolean keyIndex) {
    this(joins, keyIndex, List.of());
  }

  /** The layout of every generation that was begun under format 2. */
  public static ViewLayout plain(ViewSpec spec) {
    return new ViewLayout(spec.allJoins().map(JoinKey::plain).toList(), false);
  }

  /** The stored form. */
  public byte[] toJson() {
    return JsonValues.write(
        Map.of(
            "joins",
            joins.stream().map(ViewLayout::fields).toList(),
            "key_index",
            keyIndex,
            "schemaless",
            schemaless));
  }

  private static Map<String, Object> fields(JoinKey key) {
    return Map.of(
        "references",
        key.references(),
        "comparisons",
        key.comparisons().stream()
            .map(each -> List.of(each.kind().name(), each.source(), each.collation()))
            .toList());
  }

  /** Reads {@link #toJson}. */
  public static ViewLayout fromJson(byte[] json) {
    Map<String, Object> fields = JsonValues.readObject(json);
    return new ViewLayout(
        ((List<?>) fields.get("joins")).stream().map(key -> joinKey((Map<?, ?>) key)).toList(),
        (Boolean) fields.get("key_index"),
        texts(fields.getOrDefault("schemaless", List.of())));
  }

  private static JoinKey joinKey(Map<?, ?> fields) {
    return new JoinKey(
        texts(fields.get("references")),
        ((List<?>) fields.get("comparisons"))
            .stream()
                .map(ViewLayout::texts)
                .map(c -> new Comparison(Comparison.Kind.valueOf(c.get(0)), c.get(1), c.get(2)))
                .toList());
  }

  private static List<String> texts(Object list) {
    return ((List<?>) list).stream().map(String.class::cast).toList();
  }
}
