package io.byssus.views.pipeline;

import io.byssus.expressions.CelExpression;
import io.byssus.expressions.MissingFieldException;
import io.byssus.model.ErrorValue;
import io.byssus.views.spec.RowExpression;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The {@code where} of a view or of a join. Thread-safe. */
final class RowFilter {
  private final CelExpression condition;
  private final Consumer<String> failures;
  private final Consumer<String> absences;

  /**
   * The result for a row.
   *
   * @param error why it is unknown whether the row passes
   */
  record Verdict(boolean passes, Optional<ErrorValue> error) {
    static final Verdict PASSES = new Verdict(true, Optional.empty());
    static final Verdict EXCLUDED = new Verdict(false, Optional.empty());
  }

  /**
   * @param failures receives the reason of each verdict with an error
   * @param absences receives the reason if a row is excluded because it lacks a field
   */
  RowFilter(CelExpression condition, Consumer<String> failures, Consumer<String> absences) {
    this.condition = condition;
    this.failures = failures;
    this.absences = absences;
  }

  /** As in SQL, an operation on a null or an absent field excludes the row, and is not an error. */
  Verdict test(Map<String, Object> row) {
    Map<String, Object> variables = RowExpression.variables(row);
    try {
      return condition.holds(variables) ? Verdict.PASSES : Verdict.EXCLUDED;
    } catch (IllegalArgumentException e) {
      if (!condition.isNull(e, variables)) {
        failures.accept(e.getMessage());
        return new Verdict(false, Optional.of(condition.errorValue(e)));
      }
      if (e instanceof MissingFieldException) {
        absences.accept(e.getMessage());
      }
      return Verdict.EXCLUDED;
    }
  }
}
