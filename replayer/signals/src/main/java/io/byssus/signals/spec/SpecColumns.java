package io.byssus.signals.spec;

import io.byssus.definitions.DefinitionName;
import io.byssus.expressions.CelExpression;
import io.byssus.expressions.FieldPaths;
import io.byssus.keys.TableName;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.TableInput;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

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
            .merge(input.table(), of(spec, source), ColumnUse::and);
      }
    }
    return inputs;
  }

  /** The columns without which a source's records are skipped; none unless it is captured. */
  public static Set<String> required(EventSpec spec, EventSource source) {
    return source.input().filter(input -> !input.isDerived()).isPresent()
        ? of(spec).get(source.input().get().from()).get(source.input().get().table()).named()
        : Set.of();
  }

  private static ColumnUse of(EventSpec spec, EventSource source) {
    Set<String> named = new HashSet<>();
    boolean whole = source.function().isPresent() || !spec.followsRows();
    for (FieldPaths use : uses(spec, source)) {
      named.addAll(use.fields());
      whole |= use.whole().contains(List.of());
    }
    return new ColumnUse(named, whole);
  }

  /** How each expression uses the rows of a source. */
  public static List<FieldPaths> uses(EventSpec spec, EventSource source) {
    List<String> expressions =
        new ArrayList<>(List.of(source.where(), spec.by().orElse(source.user())));
    source.table().flatMap(TableSource::condition).ifPresent(expressions::add);
    source.id().ifPresent(expressions::add);
    if (source.mode() == TableSource.Mode.ROWS) {
      expressions.add(source.time().expression());
    }
    spec.values().forEach(value -> expressions.add(value.of()));
    List<FieldPaths> uses = new ArrayList<>();
    if (spec instanceof SegmentSpec segment) {
      expressions.add(segment.enter());
      segment.exit().ifPresent(expressions::add);
    } else if (spec instanceof SignalSpec signal) {
      var value =
          new CelExpression(
              signal.value(),
              Stream.concat(TableSource.ROW_VARIABLES.stream(), Stream.of(SignalSpec.JOINED))
                  .toList());
      if (signal.events().contains(source)) {
        uses.add(new FieldPaths(value, CelExpression.EVENT));
        signal.join().map(SignalJoin::to).ifPresent(expressions::add);
      }
      if (signal.join().filter(join -> join.source().equals(source)).isPresent()) {
        uses.add(new FieldPaths(value, SignalSpec.JOINED));
      }
    }
    for (String text : expressions) {
      var expression = new CelExpression(text, TableSource.ROW_VARIABLES);
      for (String variable : List.of(TableSource.ROW, CelExpression.EVENT)) {
        uses.add(new FieldPaths(expression, variable));
      }
    }
    return uses;
  }
}
