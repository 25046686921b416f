package io.byssus.views.spec;

import io.byssus.expressions.CelExpression;
import io.byssus.runtime.config.Section;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Settings that are expressions in CEL over a row. */
public final class RowExpression {
  /** The variable that holds the row. */
  public static final String ROW = "row";

  private static final List<String> VARIABLES = List.of(ROW);

  /** How an expression recognizes {@code BIGINT} and {@code DECIMAL} values, which are strings. */
  public enum Numbers {
    /** They remain strings, as in generations that were begun before format 4. */
    NONE,
    /** By the types of their columns. */
    TYPED,
    /** By their form, because the results of a definition have no types. */
    UNTYPED
  }

  private RowExpression() {}

  /** Compiles an expression that was checked before. */
  public static CelExpression of(String text) {
    return new CelExpression(text, VARIABLES);
  }

  /**
   * Compiles an expression for a generation.
   *
   * @param condition whether the expression is a filter
   */
  public static CelExpression of(String text, Numbers numbers, boolean condition) {
    return switch (numbers) {
      case NONE -> of(text);
      case TYPED -> of(text).overColumns(condition);
      case UNTYPED -> of(text).overUntypedColumns(condition);
    };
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
