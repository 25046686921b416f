package io.byssus.expressions;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.protobuf.NullValue;
import dev.cel.bundle.Cel;
import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.CelErrorCode;
import dev.cel.common.CelValidationException;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.ast.CelExpr.ExprKind.Kind;
import dev.cel.common.navigation.CelNavigableExpr;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelRuntime;
import dev.cel.runtime.CelVariableResolver;
import io.byssus.expressions.ColumnOverloads.Options;
import io.byssus.model.ErrorValue;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * An expression in CEL, such as {@code event.response == 200}, with CEL's string and optional
 * extensions, {@link ExactSum}, one kind of number ({@link JsonNumbers}) and a cost limit ({@link
 * CostModel}). Thread-safe.
 */
public final class CelExpression {
  /** The variable that holds the event, where an expression is about one. */
  public static final String EVENT = "event";

  /** The variable that holds a list of events, where others are joined to it. */
  public static final String JOINED = "joined";

  /** The variable that holds the key, headers, timestamp and position of an event's record. */
  public static final String KAFKA = "kafka";

  /** The variable that holds the name of the topic or signal that an event comes from. */
  public static final String SOURCE = "source";

  /** The variables of an expression over an event that has just been read. */
  public static final List<String> EVENT_VARIABLES = List.of(EVENT, KAFKA, SOURCE);

  /** The cost limit of one evaluation. */
  private static final long MAX_STEPS = 2_000_000;

  /** By their variables, of which the product has a few combinations. */
  private static final Map<List<String>, Cel> ENVIRONMENTS = new ConcurrentHashMap<>();

  private static final int MAX_CACHED_CHARACTERS = 20_000;

  /** Checking takes milliseconds, and every task and every query would repeat it. */
  private static final Cache<Source, CelAbstractSyntaxTree> CHECKED =
      CacheBuilder.newBuilder()
          .maximumWeight(MAX_CACHED_CHARACTERS)
          .weigher((Source source, CelAbstractSyntaxTree checked) -> source.text().length())
          .build();

  private record Source(String text, List<String> variables) {}

  private static final Pattern QUOTED = Pattern.compile("'[^']*'?|\"[^\"]*\"?");

  /** A single equals sign. A repeated group in this pattern would overflow the stack. */
  private static final Pattern ASSIGNMENT = Pattern.compile("[^=!<>']=(?!=)");

  private final String text;
  private final Cel cel;
  private final CelAbstractSyntaxTree syntax;
  private final CelRuntime.Program program;
  private final CostModel cost;
  private final ErrorReads errors;

  /** The variable and its fields, if the expression is only that, as in {@code event.user}. */
  private final List<String> path;

  /**
   * Compiles an expression. Fields of an event have no declared type, so their quotient keeps its
   * fraction; the quotient of a row's integer columns is truncated.
   *
   * @param variables what it may name
   * @throws IllegalArgumentException if it is invalid; says why
   */
  public CelExpression(String text, List<String> variables) {
    this(text, variables, !variables.contains(EVENT));
  }

  /** An expression over {@link #EVENT_VARIABLES}. */
  public CelExpression(String text) {
    this(text, EVENT_VARIABLES);
  }

  private CelExpression(String text, List<String> variables, boolean truncates) {
    this(
        text,
        ENVIRONMENTS.computeIfAbsent(variables, CelEnvironment::of),
        NumberOverloads.rewrite(check(text, variables), truncates));
  }

  private CelExpression(String text, Cel cel, CelAbstractSyntaxTree syntax) {
    this.text = text;
    this.cel = cel;
    this.syntax = syntax;
    try {
      program = cel.createProgram(syntax);
    } catch (CelEvaluationException e) {
      throw new IllegalArgumentException(reason(e), e);
    }
    cost = new CostModel(syntax);
    errors = new ErrorReads(text, syntax.getExpr());
    path = path(syntax.getExpr());
  }

  private static CelAbstractSyntaxTree check(String text, List<String> variables) {
    try {
      Source source = new Source(text, variables);
      CelAbstractSyntaxTree checked = CHECKED.getIfPresent(source);
      if (checked == null) {
        checked = ENVIRONMENTS.get(variables).compile(text).getAst();
        CHECKED.put(source, checked);
      }
      return checked;
    } catch (CelValidationException e) {
      String code = QUOTED.matcher(text).replaceAll("'");
      String hint = ASSIGNMENT.matcher(code).find() ? "; use == to compare two values" : "";
      throw new IllegalArgumentException(reason(e) + hint, e);
    }
  }

  CelAbstractSyntaxTree syntax() {
    return syntax;
  }

  /** An expression that is derived from this one, whose text its errors show. */
  CelExpression withSyntax(CelAbstractSyntaxTree derived) {
    return new CelExpression(text, cel, derived);
  }

  /**
   * Returns this expression with the operations of {@link ColumnValues}, for rows that hold {@link
   * QuotedNumber}s. Two strings are compared and added as text.
   *
   * @param condition whether its result is used as a condition
   */
  public CelExpression overColumns(boolean condition) {
    return rewritten(new Options(condition, false, false, part -> ValueType.TEXT));
  }

  /**
   * As {@link #overColumns(boolean)}, but two strings that have no type and the form of a decimal
   * are compared and added as numbers.
   */
  public CelExpression overColumns(boolean condition, Map<String, ValueType> variables) {
    return rewritten(
        new Options(condition, false, true, new TypeInference(syntax, variables, true)::of));
  }

  /** As {@link #overColumns(boolean, Map)}, for rows of which no type is known. */
  public CelExpression overUntypedColumns(boolean condition) {
    return rewritten(new Options(condition, false, true, part -> ValueType.UNKNOWN));
  }

  /** As {@link #overColumns(boolean)}, for a view whose columns have types. */
  public CelExpression overTypedColumns(boolean condition, Map<String, ValueType> variables) {
    var types = new TypeInference(syntax, variables, true);
    return rewritten(new Options(condition, false, false, types::orText));
  }

  /** As {@link #overTypedColumns}, but integers are divided as in this expression. */
  public CelExpression overColumnsOfEvents(boolean condition, Map<String, ValueType> variables) {
    return rewritten(
        new Options(condition, true, true, new TypeInference(syntax, variables, false)::orText));
  }

  private CelExpression rewritten(Options options) {
    return withSyntax(ColumnOverloads.rewrite(syntax, options));
  }

  /** The budget of one evaluation. */
  public static CostBudget newBudget() {
    return new CostBudget(MAX_STEPS);
  }

  /**
   * An expression over {@link #EVENT_VARIABLES} for a part of a key, such as a user or a time. Keys
   * hold no fractions, so the quotient of integers is truncated.
   */
  public static CelExpression forKey(String text) {
    return new CelExpression(text, EVENT_VARIABLES, true);
  }

  /** Empty unless the expression only selects fields of a variable. */
  static List<String> path(CelExpr expression) {
    Deque<String> names = new ArrayDeque<>();
    CelExpr at = expression;
    for (; at.getKind() == Kind.SELECT && !at.select().testOnly(); at = at.select().operand()) {
      names.addFirst(at.select().field());
    }
    if (at.getKind() != Kind.IDENT) {
      return List.of();
    }
    names.addFirst(at.ident().name());
    return List.copyOf(names);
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
   * Checks it against variables of these shapes.
   *
   * @param condition whether it must come to true or false
   */
  public FieldCheck.Result check(Map<String, ValueShape> variables, boolean condition) {
    return FieldCheck.of(syntax.getExpr(), variables, condition);
  }

  /** The fields of a variable that it reads by name, except those that it tests with has(). */
  public Set<String> requiredFields(String variable) {
    Set<String> read = new HashSet<>();
    Set<String> tested = new HashSet<>();
    for (var node : CelNavigableExpr.fromExpr(syntax.getExpr()).allNodes().toList()) {
      CelExpr.CelSelect select = node.expr().selectOrDefault();
      CelExpr.CelCall call = node.expr().callOrDefault();
      if (path(select.operand()).equals(List.of(variable))) {
        (select.testOnly() ? tested : read).add(select.field());
      } else if (call.function().equals("_[_]")
          && path(call.args().get(0)).equals(List.of(variable))) {
        FieldCheck.text(call.args().get(1)).ifPresent(read::add);
      }
    }
    read.removeAll(tested);
    return read;
  }

  /**
   * Evaluates it. An optional result is unwrapped; an empty one is null.
   *
   * @throws ErrorValueException if it needs a value that is an {@link ErrorValue}. A result that is
   *     a list or a map can still contain one
   * @throws MissingFieldException if it reads a field that is absent
   * @throws CostLimitException if it takes more than two million steps
   * @throws IllegalArgumentException if it fails otherwise
   */
  public Object evaluate(Map<String, ?> variables) {
    return evaluate(variables, newBudget());
  }

  /** As {@link #evaluate(Map)}, with the caller's cost limit. */
  public Object evaluate(Map<String, ?> variables, CostBudget budget) {
    Object selected = select(variables);
    return selected != null ? selected : interpret(variables, budget);
  }

  /** As {@link #evaluate}, but empty if it reads a field that is absent. */
  public Optional<Object> evaluateIfPresent(Map<String, ?> variables) {
    try {
      return Optional.of(evaluate(variables));
    } catch (MissingFieldException absent) {
      return Optional.empty();
    }
  }

  /** The common case without the interpreter; null if the interpreter must decide. */
  private Object select(Map<String, ?> variables) {
    Object value = path.isEmpty() ? null : variables;
    for (int i = 0; i < path.size(); i++) {
      value = value instanceof Map<?, ?> fields ? fields.get(path.get(i)) : null;
      if (ErrorValue.is(value)) {
        return null;
      }
    }
    return value;
  }

  private Object interpret(Map<String, ?> variables, CostBudget budget) {
    CelVariableResolver resolver = name -> Optional.ofNullable(variables.get(name));
    var reads = errors.listener(cost.isLinear() ? (node, value) -> {} : cost.charge(budget));
    try {
      Object value;
      try {
        value = program.trace(resolver, reads);
      } finally {
        // The interpreter wraps the budget's exception, and "|| true" discards it.
        budget.spend(0);
      }
      return value instanceof Optional<?> optional
          ? optional.map(Object.class::cast).orElse(NullValue.NULL_VALUE)
          : value;
    } catch (CostLimitException e) {
      throw new CostLimitException(text + ": " + e.getMessage());
    } catch (CelEvaluationException e) {
      // Of several failures, CEL throws only one.
      if (reads.failure().isPresent()) {
        throw reads.failure().get();
      }
      throw e.getErrorCode() == CelErrorCode.ATTRIBUTE_NOT_FOUND
          ? new MissingFieldException(text + ": " + reason(e) + kafkaHint(variables), e)
          : new IllegalArgumentException(text + ": " + reason(e), e);
    }
  }

  /** An event from a topic has all fields of {@link #KAFKA}; one from a file may lack them. */
  private String kafkaHint(Map<String, ?> variables) {
    return text.contains(KAFKA)
            && variables.get(KAFKA) instanceof Map<?, ?> kafka
            && !kafka.keySet().containsAll(requiredFields(KAFKA))
        ? " An event from a file must supply the fields of kafka in its object \"@kafka\""
        : "";
  }

  /**
   * Whether it holds.
   *
   * @throws IllegalArgumentException as {@link #evaluate}, or if the result is not a boolean
   */
  public boolean holds(Map<String, ?> variables) {
    return condition(evaluate(variables));
  }

  /** As {@link #holds(Map)}, with a cost limit that many evaluations share. */
  public boolean holds(Map<String, ?> variables, CostBudget budget) {
    return condition(interpret(variables, budget));
  }

  /**
   * Whether {@link #holds} fails only because operands are null. Call it after a failure other than
   * the cost limit: it repeats the evaluation without that limit.
   */
  public boolean failsOnlyOnNull(Map<String, ?> variables) {
    return failsOnlyOn(variables, new FailureTrace(syntax.getExpr(), false));
  }

  /**
   * Whether a failure of {@link #evaluate} or {@link #holds} is caused only by nulls and by absent
   * fields or items. As in SQL, the result is then null, and a condition does not hold.
   */
  public boolean isNull(IllegalArgumentException failure, Map<String, ?> variables) {
    return !(failure instanceof CostLimitException || failure instanceof ErrorValueException)
        && failsOnlyOn(variables, new FailureTrace(syntax.getExpr(), true));
  }

  private boolean failsOnlyOn(Map<String, ?> variables, FailureTrace trace) {
    var reads = errors.listener(trace);
    try {
      program.trace(name -> Optional.ofNullable(variables.get(name)), reads);
    } catch (CelEvaluationException expected) {
      // The trace has every failure.
    }
    return reads.failure().isEmpty() && trace.failedOnlyOnNull();
  }

  /** The value that replaces the result after a failure. It quotes no value of a row. */
  public ErrorValue errorValue(IllegalArgumentException failure) {
    return errors.valueAfter(failure);
  }

  private boolean condition(Object value) {
    if (value instanceof Boolean holds) {
      return holds;
    }
    throw new IllegalArgumentException(text + ": must be true or false, got " + value);
  }

  /** Without the drawing of the place, which has lines of its own. */
  private static String reason(Exception e) {
    String first = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
    if (first.contains("Function '") && e.getCause() instanceof IllegalArgumentException cause) {
      return cause.getMessage();
    }
    return first
        .replaceFirst("^(ERROR: <input>:1:|evaluation error at <input>:)", "character ")
        .replaceFirst(
            "No matching overload for function '_?@?(.+?)_?'.*",
            "$1 does not accept operands of these types; check whether an operand is null, or is a"
                + " string instead of a number");
  }
}
