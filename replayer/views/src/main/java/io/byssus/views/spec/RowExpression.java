package io.byssus.views.spec;

import io.byssus.expressions.CelExpression;
import io.byssus.expressions.ValueType;
import io.byssus.runtime.config.Section;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Settings that are expressions in CEL over a row. */
public final class RowExpression {
  /** The variable that holds the row. */
  public static final String ROW = "row";

  private static final List<String> VARIABLES = List.of(ROW);

  private RowExpression() {}

  /** Compiles an expression that was checked before. */
  public static CelExpression of(String text) {
    return new CelExpression(text, VARIABLES);
  }

  /**
   * Compiles an expression for a generation.
   *
   * @param numbers whether the generation computes with {@code BIGINT} and {@code DECIMAL} values
   * @param condition whether the expression is a filter
   */
  public static CelExpression of(String text, boolean numbers, boolean condition) {
    return numbers ? of(text).overColumns(condition) : of(text);
  }

  /** Compiles an expression for a generation whose rows have a type. */
  public static CelExpression of(String text, ValueType row, boolean condition) {
    return of(text).overTypedColumns(condition, Map.of(ROW, row));
  }

  /** What such an expression computes with. */
  public static Map<String, Object> variables(Object row) {
    return Map.of(ROW, row);
  }

  /** What is wrong with a text; empty: it is such an expression. */
  static Optional<String> problem(String text) {
    return CelExpression.problem(text, VARIABLES);
  }

  static String read(Section spec, String key, String about, String fallback) {
    String text =
        spec.string(key)
            .about(about + ", as a CEL expression with the variable 'row'")
            .orElse(fallback);
    problem(text).ifPresent(problem -> spec.problem(key, problem));
    return text;
  }
}
