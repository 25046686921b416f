package io.byssus.expressions;

import dev.cel.bundle.Cel;
import dev.cel.bundle.CelBuilder;
import dev.cel.bundle.CelFactory;
import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.CelValidationException;
import dev.cel.common.types.CelType;
import dev.cel.common.types.ListType;
import dev.cel.common.types.MapType;
import dev.cel.common.types.SimpleType;
import dev.cel.parser.CelStandardMacro;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.Program;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * An expression in CEL, such as {@code event.response == 200}. Beside what CEL has, {@code sum}
 * adds the numbers of a list; see {@link ExactSum}. Thread-safe.
 */
public final class CelExpression {
  /** The variable that holds the event, where an expression is about one. */
  public static final String EVENT = "event";

  /** The variable that holds a list of events, where others are joined to it. */
  public static final String JOINED = "joined";

  /** An equals sign alone, outside of texts. */
  private static final Pattern ASSIGNMENT =
      Pattern.compile("^(?:[^'\"]|'[^']*'|\"[^\"]*\")*?[^=!<>'\"]=(?!=)");

  /** Were it any type, event["a"] would take the type of the first function that it is given to. */
  private static final CelType FIELDS = MapType.create(SimpleType.STRING, SimpleType.DYN);

  private final String text;
  private final CelAbstractSyntaxTree syntax;
  private final Program program;

  /**
   * Compiles an expression.
   *
   * @param variables what it may name
   * @throws IllegalArgumentException where it is none; says why
   */
  public CelExpression(String text, List<String> variables) {
    this.text = text;
    CelBuilder cel =
        CelFactory.legacyCelBuilder()
            .setStandardMacros(CelStandardMacro.STANDARD_MACROS)
            .addFunctionDeclarations(ExactSum.DECLARATION)
            .addFunctionBindings(ExactSum.BINDING);
    variables.forEach(
        variable ->
            cel.addVar(variable, variable.equals(JOINED) ? ListType.create(FIELDS) : FIELDS));
    Cel built = cel.build();
    try {
      syntax = built.compile(text).getAst();
      program = built.createProgram(syntax);
    } catch (CelValidationException | CelEvaluationException e) {
      String hint = ASSIGNMENT.matcher(text).find() ? "; two values are compared by ==" : "";
      throw new IllegalArgumentException(reason(e) + hint, e);
    }
  }

  /** An expression over the event alone. */
  public CelExpression(String text) {
    this(text, List.of(EVENT));
  }

  /** What is wrong with a text; empty: it is an expression. */
  public static Optional<String> problem(String text, List<String> variables) {
    try {
      new CelExpression(text, variables);
      return Optional.empty();
    } catch (IllegalArgumentException e) {
      return Optional.of(e.getMessage());
    }
  }

  /**
   * What goes wrong with variables of these shapes: unknown fields, and mixed types.
   *
   * @param condition whether it must come to true or false
   */
  public List<String> problems(Map<String, ValueShape> variables, boolean condition) {
    return FieldCheck.problems(syntax.getExpr(), variables, condition);
  }

  /**
   * What it comes to.
   *
   * @throws IllegalArgumentException where it comes to nothing, such as where a field is missing
   */
  public Object evaluate(Map<String, ?> variables) {
    try {
      return program.eval(variables);
    } catch (CelEvaluationException e) {
      throw new IllegalArgumentException(text + ": " + reason(e), e);
    }
  }

  /**
   * Whether it holds.
   *
   * @throws IllegalArgumentException where it comes to something else than true or false
   */
  public boolean holds(Map<String, ?> variables) {
    Object value = evaluate(variables);
    if (value instanceof Boolean holds) {
      return holds;
    }
    throw new IllegalArgumentException(text + ": is neither true nor false, but " + value);
  }

  /** Without the drawing of the place, which has lines of its own. */
  private static String reason(Exception e) {
    String first = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
    return first.replaceFirst("^(ERROR: <input>:1:|evaluation error at <input>:)", "character ");
  }
}
