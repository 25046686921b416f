package io.byssus.views.pipeline;

import com.google.protobuf.NullValue;
import io.byssus.expressions.CelExpression;
import io.byssus.expressions.CostLimitException;
import io.byssus.expressions.MissingFieldException;
import io.byssus.views.spec.RowExpression;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** The {@code where} of a view or of a join. Thread-safe. */
final class RowFilter {
  private final CelExpression condition;
  private final Set<String> columns;
  private final Consumer<String> failures;

  /**
   * Compiles a filter.
   *
   * @param numbers see {@link ViewLayout#hasNumbers}
   * @param failures receives the reason of each failure
   */
  RowFilter(String text, boolean numbers, Consumer<String> failures) {
    this.condition = RowExpression.of(text, numbers, true);
    this.columns = condition.fieldNames();
    this.failures = failures;
  }

  /** Whether a row passes. If the filter fails, the row does not pass. */
  boolean holds(Map<String, Object> row) {
    try {
      return condition.holds(RowExpression.variables(row));
    } catch (MissingFieldException | CostLimitException e) {
      failures.accept(e.getMessage());
    } catch (IllegalArgumentException e) {
      // As in SQL, an operation on NULL is not an error.
      if (columns.stream().noneMatch(column -> row.get(column) instanceof NullValue)) {
        failures.accept(e.getMessage());
      }
    }
    return false;
  }
}
