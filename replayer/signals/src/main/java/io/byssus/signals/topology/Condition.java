package io.byssus.signals.topology;

import io.byssus.expressions.CelExpression;
import io.byssus.signals.spec.EventSource;
import io.byssus.signals.spec.SourceExpression;
import java.util.Map;

/** A condition over the events of a source. Over a table, it treats columns as views do. */
final class Condition {
  private final CelExpression expression;
  private final EventSource source;

  Condition(String text, EventSource source) {
    this.source = source;
    this.expression = SourceExpression.condition(text, source).compiled();
  }

  /** As {@link CelExpression#holds(Map)}; as in SQL, a condition that fails on NULL is false. */
  boolean holds(Map<String, Object> variables) {
    try {
      return expression.holds(variables);
    } catch (IllegalArgumentException e) {
      if (FailurePolicy.isNull(source, expression, e, variables)) {
        return false;
      }
      throw e;
    }
  }
}
