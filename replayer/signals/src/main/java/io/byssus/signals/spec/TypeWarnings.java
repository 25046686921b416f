package io.byssus.signals.spec;

import io.byssus.expressions.CelExpression;
import io.byssus.expressions.ValueType;
import io.byssus.expressions.ValueType.Kind;
import io.byssus.tables.TableInput;
import io.byssus.tables.types.ReleasedValues;
import io.byssus.tables.types.StoredTypes;
import io.byssus.tables.types.TableType;
import io.byssus.tables.types.Values;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Finds the reasons why a new generation of a definition would compute other results. */
public final class TypeWarnings {
  private TypeWarnings() {}

  /**
   * Returns the warnings.
   *
   * @param built the generation's types; empty if it computes without types
   * @param current the types that the captured tables have now
   */
  public static List<String> of(
      EventSpec spec, Optional<StoredTypes> built, Map<String, TableType> current) {
    var now = new StoredTypes(TableType.UNKNOWN, current);
    Set<String> warnings = new LinkedHashSet<>();
    for (EventSource source : spec.sources()) {
      TableInput table = source.input().orElse(null);
      if (table == null) {
        continue;
      } else if (built.isEmpty() && ReleasedValues.hasTotals(table.from())) {
        warnings.add(ReleasedValues.warning("the totals of " + table));
      }
      for (String column : columns(spec, source)) {
        ValueType type = now.input(table).row().fields().get(column);
        if (type != null
            && built.isPresent()
            && !Values.readAlike(built.get().input(table).row().field(column), type)) {
          warnings.add(
              "%s.%s is now %s, which it was not known to be when this generation was built, so a rebuild is recommended. "
                  .formatted(table, column, type));
        }
      }
    }
    if (built.isEmpty()) {
      EventSpec typed = SpecTypes.apply(spec, Optional.of(now));
      typed.values().stream()
          .filter(value -> differs(value, typed))
          .forEach(value -> warnings.add(ReleasedValues.warning("the value " + value.name())));
      if (typed instanceof AggregateSpec aggregate && aggregate.key().equals(ValueType.DECIMAL)) {
        warnings.add(ReleasedValues.warning("the group keys"));
      }
    }
    return List.copyOf(warnings);
  }

  private static boolean differs(SessionValue value, EventSpec spec) {
    ValueType input = value.input().orElseThrow();
    boolean ofTable = spec.inputTables().stream().anyMatch(table -> !table.isDerived());
    return ofTable
        && switch (value.function()) {
          case MIN, MAX -> ReleasedValues.mayMisorder(input);
          case SUM, AVG -> input.kind() == Kind.FLOAT || input.equals(ValueType.DECIMAL);
          case DISTINCT, TOP -> input.equals(ValueType.DECIMAL);
          case LAST ->
              !spec.hasUsers()
                  && spec.events().get(0).type().orElseThrow().key().stream()
                      .anyMatch(ReleasedValues::mayMisorder);
          case COUNT -> false;
        };
  }

  /** The fields of a source that the definition's expressions name. */
  private static Set<String> columns(EventSpec spec, EventSource source) {
    List<String> texts = new ArrayList<>(List.of(source.user(), source.where()));
    texts.add(source.time().expression());
    source.id().ifPresent(texts::add);
    source.table().flatMap(TableSource::condition).ifPresent(texts::add);
    spec.values().forEach(value -> texts.add(value.of()));
    spec.by().ifPresent(texts::add);
    if (spec instanceof SegmentSpec segment) {
      texts.add(segment.enter());
      segment.exit().ifPresent(texts::add);
    } else if (spec instanceof SignalSpec signal) {
      texts.add(signal.join().map(SignalJoin::to).orElse(signal.value()));
    }
    Set<String> columns = new TreeSet<>();
    for (String text : texts) {
      var expression = new CelExpression(text, TableSource.ROW_VARIABLES);
      columns.addAll(expression.requiredFields(TableSource.ROW));
      columns.addAll(expression.requiredFields(CelExpression.EVENT));
    }
    return columns;
  }
}
