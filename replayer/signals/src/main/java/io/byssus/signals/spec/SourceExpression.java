package io.byssus.signals.spec;

import io.byssus.expressions.CelExpression;
import io.byssus.expressions.TypeInference;
import io.byssus.expressions.ValueType;
import java.util.Map;

/**
 * An expression over the events of one source, compiled for the rules of its generation.
 *
 * @param type of its value; {@link ValueType#UNKNOWN} in a generation without types
 */
public record SourceExpression(CelExpression compiled, ValueType type) {
  /** A condition. Over a table, it treats columns as views do. */
  public static SourceExpression condition(String text, EventSource source) {
    return source.table().isPresent()
        ? ofRow(text, source, true)
        : ofEvent(new CelExpression(text), source, true);
  }

  /** The input of one of the {@code values} of a session or an Aggregate. */
  public static SourceExpression input(String text, EventSource source, EventSpec spec) {
    return source.table().isPresent() && spec instanceof AggregateSpec
        ? ofRow(text, source, false)
        : value(text, source);
  }

  /** The value of a signal without a join. */
  public static SourceExpression value(String text, EventSource source) {
    return ofEvent(new CelExpression(text), source, false);
  }

  /** A user, a time, an id or a key. */
  public static SourceExpression key(String text, EventSource source) {
    boolean namesRow = source.table().flatMap(TableSource::condition).isPresent();
    return ofEvent(
        namesRow ? new CelExpression(text, TableSource.ROW_VARIABLES) : CelExpression.forKey(text),
        source,
        false);
  }

  private static SourceExpression ofRow(String text, EventSource source, boolean condition) {
    var expression = new CelExpression(text, TableSource.ROW_VARIABLES);
    if (source.type().isEmpty()) {
      return new SourceExpression(expression.overUntypedColumns(condition), ValueType.UNKNOWN);
    }
    Map<String, ValueType> variables = variables(source);
    return new SourceExpression(
        expression.overColumns(condition, variables),
        TypeInference.of(expression, variables, true));
  }

  private static SourceExpression ofEvent(
      CelExpression expression, EventSource source, boolean condition) {
    if (source.type().isEmpty()) {
      return new SourceExpression(expression, ValueType.UNKNOWN);
    }
    return new SourceExpression(
        hasColumns(source)
            ? expression.overColumnsOfEvents(condition, variables(source))
            : expression,
        TypeInference.of(expression, variables(source), false));
  }

  /** Whether the events can hold the quoted numbers of a table. */
  public static boolean hasColumns(EventSource source) {
    return source.type().filter(type -> !type.row().fields().isEmpty()).isPresent();
  }

  private static Map<String, ValueType> variables(EventSource source) {
    ValueType row = source.type().orElseThrow().row();
    return Map.of(CelExpression.EVENT, row, TableSource.ROW, row);
  }
}
