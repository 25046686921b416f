package io.byssus.views.pipeline;

import io.byssus.expressions.CelExpression;
import io.byssus.expressions.CostLimitException;
import io.byssus.views.spec.RowExpression;
import java.util.Map;
import java.util.function.Consumer;

/** The {@code where} of a view or of a join. Thread-safe. */
final class RowFilter {
  private final CelExpression condition;
  private final Consumer<String> failures;

  /**
   * Compiles a filter.
   *
   * @param numbers see {@link ViewLayout#hasNumbers}
   * @param failures receives the reason of each failure
   */
  RowFilter(String text, boolean numbers, Consumer<String> failures) {
    this(RowExpression.of(text, numbers, true), failures);
  }

  RowFilter(CelExpression condition, Consumer<String> failures) {
    this.condition = condition;
    this.failures = failures;
  }

  /** Whether a row passes. If the filter fails, the row does not pass. */
  boolean holds(Map<String, Object> row) {
    try {
      return condition.holds(RowExpression.variables(row));
    } catch (CostLimitException e) {
      failures.accept(e.getMessage());
    } catch (IllegalArgumentException e) {
      // As in SQL, an operation on NULL is not an error.
      if (!condition.failsOnlyOnNull(RowExpression.variables(row))) {
        failures.accept(e.getMessage());
      }
    }
    return false;
  }
}
