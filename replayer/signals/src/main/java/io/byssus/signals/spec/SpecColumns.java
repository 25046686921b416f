package io.byssus.signals.spec;

import io.byssus.definitions.DefinitionName;
import io.byssus.expressions.CelExpression;
import io.byssus.expressions.FieldPaths;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.TableInput;
import io.byssus.tables.TableName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The columns on which the results of a definition depend. */
public final class SpecColumns {
  private SpecColumns() {}

  /** By input and table. A definition that reads events can use any column. */
  public static Map<DefinitionName, Map<TableName, ColumnUse>> of(EventSpec spec) {
    Map<DefinitionName, Map<TableName, ColumnUse>> inputs = new HashMap<>();
    for (EventSource source : spec.sources()) {
      TableInput input = source.input().orElse(null);
      if (input != null) {
        inputs
            .computeIfAbsent(input.from(), first -> new HashMap<>())
            .merge(
                input.table(),
                spec.followsRows() ? of(spec, source) : ColumnUse.WHOLE_ROWS,
                ColumnUse::and);
      }
    }
    return inputs;
  }

  private static ColumnUse of(EventSpec spec, EventSource source) {
    List<String> expressions = new ArrayList<>(List.of(source.where(), source.user()));
    source.table().flatMap(TableSource::condition).ifPresent(expressions::add);
    if (spec instanceof AggregateSpec aggregate) {
      aggregate.values().forEach(value -> expressions.add(value.of()));
    }
    Set<String> named = new HashSet<>();
    boolean whole = source.function().isPresent();
    for (String text : expressions) {
      var expression = new CelExpression(text, TableSource.ROW_VARIABLES);
      for (String variable : List.of(TableSource.ROW, CelExpression.EVENT)) {
        var paths = new FieldPaths(expression, variable);
        paths.named().forEach(path -> named.add(path.get(0)));
        whole |= paths.whole().contains(List.of());
      }
    }
    return new ColumnUse(named, whole);
  }
}
