package io.byssus.views.pipeline;

import io.byssus.tables.plan.Atomicity;
import io.byssus.tables.plan.GenerationPlan;
import io.byssus.tables.plan.Weakness;
import io.byssus.tables.types.StoredTypes;
import io.byssus.tables.types.TableType;
import io.byssus.views.spec.ViewSpec;
import io.byssus.views.spec.ViewTable;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A view's reading of its {@link GenerationPlan}. The stored references depend on it.
 *
 * @param joins the keys of {@link ViewSpec#allJoins}, in that order
 * @param keyIndex whether the generation maintains a {@link KeyIndex}
 * @param schemaless the change sources whose rows need not all have the same fields
 * @param numbers the numeric columns of every table; empty if the generation was begun before
 *     format 4, so that its expressions see {@code BIGINT} and {@code DECIMAL} values as strings
 * @param atomicity applies if the definition sets none
 * @param rowReason why a new view did not get {@code transaction}; otherwise empty
 * @param types the type of every table, instead of {@code numbers}; empty if the generation was
 *     created before format 5
 * @param marks whether a view with {@code transaction} writes marks, and stops at those of its
 *     inputs; false before format 5
 */
public record ViewLayout(
    List<JoinKey> joins,
    boolean keyIndex,
    List<String> schemaless,
    Map<ViewTable, NumberColumns> numbers,
    Atomicity atomicity,
    String rowReason,
    Map<ViewTable, TableType> types,
    boolean marks) {

  public ViewLayout {
    joins = List.copyOf(joins);
    schemaless = List.copyOf(schemaless);
    numbers = Map.copyOf(numbers);
    types = Map.copyOf(types);
  }

  /** A layout with the atomicity of formats 2 and 3. */
  public ViewLayout(
      List<JoinKey> joins,
      boolean keyIndex,
      List<String> schemaless,
      Map<ViewTable, NumberColumns> numbers) {
    this(joins, keyIndex, schemaless, numbers, Atomicity.ROW, "", Map.of(), false);
  }

  /** A layout for tables with fixed columns. */
  public ViewLayout(List<JoinKey> joins, boolean keyIndex) {
    this(joins, keyIndex, List.of(), Map.of());
  }

  /** The layout of every generation that was begun under format 2. */
  public static ViewLayout plain(ViewSpec spec) {
    return new ViewLayout(spec.allJoins().map(JoinKey::plain).toList(), false);
  }

  /** Returns this layout with another atomicity. */
  public ViewLayout with(Atomicity chosen, String reason) {
    return new ViewLayout(joins, keyIndex, schemaless, numbers, chosen, reason, types, marks);
  }

  /** Returns this layout for a generation that computes with these types. */
  public ViewLayout with(Map<ViewTable, TableType> known) {
    return new ViewLayout(
        joins, keyIndex, schemaless, Map.of(), atomicity, rowReason, known, marks);
  }

  /** Returns this layout for a generation with {@link #marks}. */
  public ViewLayout withMarks() {
    return new ViewLayout(joins, keyIndex, schemaless, numbers, atomicity, rowReason, types, true);
  }

  /** The type of a table; empty in a generation without types. */
  public Optional<TableType> type(ViewTable table) {
    return Optional.ofNullable(types.get(table));
  }

  /** Whether expressions compute with {@code BIGINT} and {@code DECIMAL} values. */
  public boolean hasNumbers() {
    return !numbers.isEmpty() || !types.isEmpty();
  }

  /** The numeric columns of a table. */
  public NumberColumns numbers(ViewTable table) {
    return numbers.getOrDefault(table, NumberColumns.NONE);
  }

  /** The plan of a generation with this layout, whose documents have {@code results}. */
  public GenerationPlan toPlan(Optional<StoredTypes> results) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("joins", joins.stream().map(ViewLayout::fields).toList());
    fields.put("key_index", keyIndex);
    fields.put("schemaless", schemaless);
    fields.put(
        "numbers",
        numbers.entrySet().stream().map(each -> fields(each.getKey(), each.getValue())).toList());
    fields.put("types", types.entrySet().stream().map(ViewLayout::fields).toList());
    return new GenerationPlan(results, atomicity, Weakness.parse(rowReason), marks, fields);
  }

  private static Map<String, Object> fields(ViewTable table, NumberColumns columns) {
    return Map.of(
        "source",
        table.source(),
        "table",
        table.table(),
        "integers",
        columns.integers(),
        "decimals",
        columns.decimals(),
        "floats",
        columns.floats());
  }

  private static Map<String, Object> fields(Map.Entry<ViewTable, TableType> type) {
    ViewTable table = type.getKey();
    return Map.of(
        "source", table.source(), "table", table.table(), "type", type.getValue().toJson());
  }

  private static ViewTable table(Map<?, ?> fields) {
    return new ViewTable((String) fields.get("source"), (String) fields.get("table"));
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

  /** Reads {@link #toPlan}. A plan without decisions has the {@link #plain} layout. */
  public static ViewLayout of(GenerationPlan plan, ViewSpec spec) {
    Map<String, Object> fields = plan.decisions();
    if (fields.isEmpty()) {
      return plain(spec);
    }
    Map<ViewTable, NumberColumns> numbers = new HashMap<>();
    for (Object each : (List<?>) fields.getOrDefault("numbers", List.of())) {
      Map<?, ?> table = (Map<?, ?>) each;
      numbers.put(
          table(table),
          new NumberColumns(
              Set.copyOf(texts(table.get("integers"))),
              Set.copyOf(texts(table.get("decimals"))),
              Set.copyOf(texts(table.get("floats")))));
    }
    Map<ViewTable, TableType> types = new HashMap<>();
    for (Object each : (List<?>) fields.getOrDefault("types", List.of())) {
      Map<?, ?> table = (Map<?, ?>) each;
      types.put(table(table), TableType.fromJson(table.get("type")));
    }
    return new ViewLayout(
        ((List<?>) fields.get("joins")).stream().map(key -> joinKey((Map<?, ?>) key)).toList(),
        (Boolean) fields.get("key_index"),
        texts(fields.getOrDefault("schemaless", List.of())),
        numbers,
        plan.atomicity(),
        plan.weakness().map(Weakness::toString).orElse(""),
        types,
        plan.marks());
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
