package io.byssus.signals.spec;

import io.byssus.expressions.ValueType;
import io.byssus.runtime.config.Section;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * One thing that is computed of a session's events, or of an Aggregate's events or rows.
 *
 * @param name the field that has it
 * @param function what is computed
 * @param of of each event, in CEL over {@code event}
 * @param most how many values {@link Aggregate#TOP} and {@link Aggregate#LAST} have
 * @param over the windows of an Aggregate in which it is computed; empty for all of them
 * @param input the type of {@code of}; empty in a generation without types
 */
public record SessionValue(
    String name,
    Aggregate function,
    String of,
    int most,
    List<String> over,
    Optional<ValueType> input) {
  private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9_]{0,39}");
  private static final int MOST = 100;
  private static final int MAX_VALUES = 20;
  private static final int USUAL = 10;

  /** What can be computed. */
  public enum Aggregate {
    /** How many different values there are. */
    DISTINCT,
    /** The sum of numbers. */
    SUM,
    /** The most frequent values, with their numbers. */
    TOP,
    /** The last values, the newest first. */
    LAST,
    /** The number of values that are not null. */
    COUNT,
    /** The mean of numbers. */
    AVG,
    /** The smallest number or text. */
    MIN,
    /** The largest number or text. */
    MAX;
  }

  /** Reports too many values, and names that are used twice or by the built-in fields. */
  static void checkAll(
      Section spec, List<SessionValue> values, List<EventSource> sources, String... builtIn) {
    if (values.size() > MAX_VALUES) {
      spec.problem("values", "has " + values.size() + " entries; the limit is " + MAX_VALUES);
    }
    Set<String> names = new HashSet<>(List.of(builtIn));
    for (SessionValue value : values) {
      if (!names.add(value.name())) {
        spec.problem(
            "values",
            "'%s' is already used, by another value or by a built-in field (%s)"
                .formatted(value.name(), String.join(", ", builtIn)));
      }
      Expressions.checkSourceNames(spec, "values", value.of(), sources);
    }
  }

  static SessionValue read(Section r, List<String> variables) {
    String name =
        r.matching("name", NAME, "a name of a-z, 0-9 and _")
            .about("the name of the result field that holds this aggregate")
            .required();
    Aggregate function =
        r.oneOf("compute", Aggregate.class)
            .about(
                "the aggregate: count (the values that are not null), sum, avg, min, max, distinct"
                    + " (the number of distinct values), top (the most frequent) or last (the"
                    + " newest)")
            .required();
    return new SessionValue(
        name,
        function,
        Expressions.required(r, "of", "the value to aggregate", variables),
        r.integer("most", 1, MOST)
            .about("how many values the aggregates 'top' and 'last' keep")
            .orElse(USUAL),
        List.of(),
        Optional.of(ValueType.UNKNOWN));
  }

  SessionValue withWindows(List<String> windows) {
    return new SessionValue(name, function, of, most, List.copyOf(windows), input);
  }

  SessionValue withInput(Optional<ValueType> type) {
    return new SessionValue(name, function, of, most, over, type);
  }

  /** Whether it is computed in the window with a name. */
  public boolean isIn(String window) {
    return over.isEmpty() || over.contains(window);
  }

  /** The type of the computed value. */
  ValueType result() {
    ValueType type = input.orElse(ValueType.UNKNOWN);
    return switch (function) {
      case COUNT, DISTINCT -> ValueType.INTEGER;
      case SUM -> type.kind().isNumber() ? type : ValueType.UNKNOWN;
      case AVG -> type.equals(ValueType.FLOAT) ? type : ValueType.DECIMAL;
      case MIN, MAX -> type;
      case LAST -> new ValueType.ListOf(type);
      case TOP ->
          new ValueType.ListOf(
              ValueType.Row.UNTYPED.with("value", type).with("count", ValueType.INTEGER));
    };
  }
}
