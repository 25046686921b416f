package io.byssus.signals.spec;

import static io.byssus.keys.KeyExpression.PARTITION_KEY;
import static io.byssus.keys.KeyExpression.SORT_KEY;

import io.byssus.expressions.CelExpression;
import io.byssus.expressions.TypeInference;
import io.byssus.expressions.ValueType;
import io.byssus.expressions.ValueType.Kind;
import io.byssus.expressions.ValueType.ListOf;
import io.byssus.expressions.ValueType.Row;
import io.byssus.tables.types.StoredTypes;
import io.byssus.tables.types.TableType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Gives a definition the types of its inputs, and derives the type of its results. A spec that was
 * only parsed computes with types, and knows none.
 */
public final class SpecTypes {
  private SpecTypes() {}

  /** The types of a new generation, whose inputs have these types. */
  public static StoredTypes derive(EventSpec spec, Map<String, TableType> inputs) {
    var known = new StoredTypes(TableType.UNKNOWN, inputs);
    return new StoredTypes(results(apply(spec, Optional.of(known))), inputs);
  }

  /**
   * Returns the spec as a generation computes it.
   *
   * @param types empty for a generation that was created before cluster format 5
   */
  @SuppressWarnings("unchecked") // Each branch returns the class of its argument.
  public static <T extends EventSpec> T apply(T spec, Optional<StoredTypes> types) {
    UnaryOperator<EventSource> typed =
        source -> source.withType(types.map(all -> type(source, all)));
    List<EventSource> events = spec.events().stream().map(typed).toList();
    if (spec instanceof SignalSpec s) {
      Optional<SignalJoin> join =
          s.join()
              .map(
                  j ->
                      new SignalJoin(
                          typed.apply(j.source()), j.to(), j.within(), j.latest(), j.unmatched()));
      return (T) new SignalSpec(events, join, s.value(), s.age(), s.count(), s.partitions());
    } else if (spec instanceof SegmentSpec s) {
      return (T)
          new SegmentSpec(
              events, s.enter(), s.exit(), s.lasts(), s.age(), s.partitions(), s.atomicity());
    } else if (spec instanceof SessionSpec s) {
      return (T)
          new SessionSpec(
              events,
              s.gap(),
              s.windows(),
              typed(s.values(), events, s),
              s.age(),
              s.partitions(),
              s.publishing());
    }
    var s = (AggregateSpec) spec;
    ValueType key =
        common(events, source -> SourceExpression.key(s.by().orElse(source.user()), source).type());
    return (T)
        new AggregateSpec(
            events,
            s.by(),
            s.over(),
            typed(s.values(), events, s),
            s.keepFor(),
            s.partitions(),
            key,
            s.atomicity(),
            s.publishing());
  }

  /** The type of the variable {@code event}. */
  private static TableType type(EventSource source, StoredTypes types) {
    TableType table = source.input().map(types::input).orElse(TableType.UNKNOWN);
    Map<String, ValueType> fields = new LinkedHashMap<>(table.row().fields());
    if (source.signal().isPresent()) {
      fields.keySet().removeAll(List.of(PARTITION_KEY, SORT_KEY, "user", "time", "id"));
    }
    return new TableType(
        source.function().isPresent() ? Row.UNTYPED : new Row(fields, table.row().ofTable()),
        table.key(),
        table.mutable());
  }

  private static List<SessionValue> typed(
      List<SessionValue> values, List<EventSource> events, EventSpec spec) {
    return values.stream()
        .map(
            value ->
                value.withInput(
                    events
                        .get(0)
                        .type()
                        .map(
                            any ->
                                common(
                                    events,
                                    source ->
                                        SourceExpression.input(value.of(), source, spec).type()))))
        .toList();
  }

  private static ValueType common(
      List<EventSource> sources, Function<EventSource, ValueType> type) {
    return sources.stream().map(type).reduce(ValueType::common).orElseThrow();
  }

  /** The type of the users of a spec from {@link #apply}. */
  public static ValueType user(EventSpec spec) {
    return common(spec.events(), source -> SourceExpression.key(source.user(), source).type());
  }

  /** The types of the variables of a join's {@code value}. */
  public static Map<String, ValueType> joinVariables(SignalSpec spec) {
    return Map.of(
        CelExpression.EVENT,
        common(spec.events(), SpecTypes::row),
        SignalSpec.JOINED,
        new ListOf(row(spec.join().orElseThrow().source())));
  }

  private static ValueType row(EventSource source) {
    return source.type().orElse(TableType.UNKNOWN).row();
  }

  private static TableType results(EventSpec spec) {
    Map<String, ValueType> fields = new LinkedHashMap<>();
    switch (spec) {
      case SignalSpec signal -> {
        ValueType value = value(signal);
        if (value instanceof Row row) {
          fields.putAll(row.fields());
        } else if (value.kind() != Kind.JSON) {
          fields.put("value", value);
        }
      }
      case SessionSpec session -> {
        fields.put("end", ValueType.TIMESTAMP);
        fields.put("open", ValueType.BOOLEAN);
        fields.put("count", ValueType.INTEGER);
        session.values().forEach(value -> fields.put(value.name(), value.result()));
      }
      case AggregateSpec aggregate -> {
        fields.putAll(aggregate.fields());
        if (!aggregate.isOverTable()) {
          fields.put("until", ValueType.TIMESTAMP);
        }
      }
      default -> {
        fields.put("since", ValueType.TIMESTAMP);
        fields.put("until", ValueType.TIMESTAMP);
      }
    }
    ValueType key = spec instanceof AggregateSpec aggregate ? aggregate.key() : user(spec);
    return new TableType(
        new Row(fields),
        List.of(key instanceof ValueType.Scalar ? key : ValueType.UNKNOWN, ValueType.UNKNOWN),
        spec.events().stream().anyMatch(SpecTypes::isMutable));
  }

  /** Whether a later commit in a database can change an event of a source. */
  public static boolean isMutable(EventSource source) {
    return source.mode() != TableSource.Mode.CHANGES
        && source.type().filter(TableType::mutable).isPresent();
  }

  private static ValueType value(SignalSpec signal) {
    if (signal.join().isEmpty()) {
      return common(
          signal.events(), source -> SourceExpression.value(signal.value(), source).type());
    }
    var expression =
        new CelExpression(signal.value(), List.of(CelExpression.EVENT, SignalSpec.JOINED));
    return TypeInference.of(expression, joinVariables(signal), false);
  }
}
