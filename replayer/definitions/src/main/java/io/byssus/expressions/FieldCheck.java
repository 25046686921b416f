package io.byssus.expressions;

import dev.cel.common.ast.CelConstant;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.ast.CelExpr.CelCall;
import dev.cel.common.ast.CelExpr.CelComprehension;
import dev.cel.common.ast.CelExpr.CelSelect;
import dev.cel.common.ast.CelExpr.ExprKind;
import io.byssus.expressions.ValueShape.ListOf;
import io.byssus.expressions.ValueShape.Row;
import io.byssus.expressions.ValueShape.Scalar;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the fields that an expression reads and its rows do not have, and operands that do not go
 * together. CEL's own checker cannot: to it a row is a map, so that {@code row["größe"]} and {@code
 * size(row)} work.
 */
public final class FieldCheck {
  private final Set<String> problems = new LinkedHashSet<>();

  /** What {@code has} or {@code in} asked about: the expression allows for it. */
  private final Set<String> expected = new HashSet<>();

  private final Set<String> columns = new HashSet<>();
  private boolean computesWithQuotedNumbers;

  /**
   * The result of a check.
   *
   * @param problems unknown fields and mixed types
   * @param columns the columns that the expression names, as {@code TABLE.COLUMN}
   * @param computesWithQuotedNumbers whether the result can differ if quoted numbers are strings
   * @param shape what is known of the expression's value
   */
  public record Result(
      List<String> problems,
      Set<String> columns,
      boolean computesWithQuotedNumbers,
      ValueShape shape) {}

  private FieldCheck() {}

  static Result of(CelExpr expression, Map<String, ValueShape> variables, boolean condition) {
    var check = new FieldCheck();
    ValueShape value = check.visit(expression, variables);
    if (condition) {
      check.condition(value);
    }
    check.problems.removeAll(check.expected);
    return new Result(
        List.copyOf(check.problems),
        Set.copyOf(check.columns),
        check.computesWithQuotedNumbers,
        value);
  }

  /** Returns the shape of its value. */
  private ValueShape visit(CelExpr expression, Map<String, ValueShape> scope) {
    return switch (expression.getKind()) {
      case IDENT -> scope.getOrDefault(expression.ident().name(), ValueShape.ANY);
      case CONSTANT -> constant(expression.constant());
      case SELECT -> select(expression.select(), scope);
      case CALL -> call(expression.call(), scope);
      case COMPREHENSION -> comprehension(expression.comprehension(), scope);
      case LIST -> new ListOf(common(visitAll(expression.list().elements(), scope)));
      case MAP -> {
        expression
            .map()
            .entries()
            .forEach(entry -> visitAll(List.of(entry.key(), entry.value()), scope));
        yield ValueShape.ANY;
      }
      default -> ValueShape.ANY;
    };
  }

  private List<ValueShape> visitAll(List<CelExpr> expressions, Map<String, ValueShape> scope) {
    return expressions.stream().map(each -> visit(each, scope)).toList();
  }

  private ValueShape select(CelSelect select, Map<String, ValueShape> scope) {
    ValueShape value =
        field(
            visit(select.operand(), scope),
            select.field(),
            select.testOnly() ? expected : problems);
    return select.testOnly() ? Scalar.BOOL : value;
  }

  private ValueShape field(ValueShape of, String name, Set<String> found) {
    if (of instanceof Row row) {
      columns.add(row.table() + "." + name);
      row.problem(name).ifPresent(found::add);
      return row.fields().getOrDefault(name, ValueShape.ANY);
    }
    if (of instanceof ListOf) {
      found.add(
          "a list has no column %1$s; write .map(r, r.%1$s) for the values of all rows, or [0].%1$s for the first row"
              .formatted(name));
    }
    return ValueShape.ANY;
  }

  private ValueShape call(CelCall call, Map<String, ValueShape> scope) {
    call.target().ifPresent(target -> requireText(call, visit(target, scope)));
    List<ValueShape> arguments = visitAll(call.args(), scope);
    if (call.function().equals("size")) {
      arguments.forEach(argument -> requireText(call, argument));
    }
    return switch (call.function()) {
      case "_[_]" ->
          text(call.args().get(1))
              .map(name -> field(arguments.get(0), name, problems))
              .orElse(item(arguments.get(0)));
      case "_?._", "_[?_]" -> {
        text(call.args().get(1)).ifPresent(name -> field(arguments.get(0), name, expected));
        yield ValueShape.ANY;
      }
      case "@in" -> {
        text(call.args().get(0)).ifPresent(name -> field(arguments.get(1), name, expected));
        operands(call, List.of(arguments.get(0), item(arguments.get(1))));
        yield Scalar.BOOL;
      }
      case "_+_", "_-_", "_*_", "_/_", "_%_" -> operands(call, arguments);
      case "_==_", "_!=_", "_<_", "_<=_", "_>_", "_>=_" -> {
        operands(call, arguments);
        yield Scalar.BOOL;
      }
      case "_&&_", "_||_", "!_" -> {
        arguments.forEach(this::condition);
        yield Scalar.BOOL;
      }
      case "_?_:_" -> {
        condition(arguments.get(0));
        yield common(arguments.subList(1, 3));
      }
      case "sum" -> {
        ValueShape item = item(arguments.get(0));
        computesWithQuotedNumbers |= item.equals(Scalar.BIGINT);
        yield item.equals(Scalar.DECIMAL) ? item : ValueShape.ANY;
      }
      case "-_" -> {
        computesWithQuotedNumbers |= isQuoted(arguments.get(0));
        yield ValueShape.ANY;
      }
      case "int", "size" -> Scalar.INT;
      case "double" -> Scalar.DOUBLE;
      case "string" -> Scalar.STRING;
      default -> ValueShape.ANY;
    };
  }

  private ValueShape operands(CelCall call, List<ValueShape> both) {
    String operator = call.function().replaceAll("[_@]", "");
    boolean equality = List.of("==", "!=", "in").contains(operator);
    if (both.get(0) instanceof Scalar left && both.get(1) instanceof Scalar right) {
      if (left == Scalar.STRING
          && left == right
          && List.of("-", "*", "/", "%").contains(operator)) {
        problems.add(
            "string %s string needs numbers; convert the operands with int() or double()"
                .formatted(operator));
      } else if (!accepts(left, call.args().get(0), right, equality)
          && !accepts(right, call.args().get(1), left, equality)) {
        problems.add(
            "%s %s %s mixes types; convert one operand with int(), double() or string()"
                .formatted(left, operator, right));
      }
    }
    if (both.stream().noneMatch(FieldCheck::isQuoted)) {
      return common(both);
    }
    if (both.contains(Scalar.STRING) && (equality || operator.equals("+"))) {
      return Scalar.STRING;
    }
    // Equal integers have equal texts, and an unknown operand of == is usually null.
    computesWithQuotedNumbers |=
        !equality
            || !(both.contains(ValueShape.ANY) || both.stream().allMatch(Scalar.BIGINT::equals));
    return ValueShape.ANY;
  }

  private void requireText(CelCall call, ValueShape operand) {
    if (operand instanceof Scalar type && type != Scalar.STRING && !type.isQuoted()) {
      problems.add(
          "%s() does not accept the type %s; convert the value with string()"
              .formatted(call.function(), type));
    }
  }

  private static boolean isQuoted(ValueShape shape) {
    return shape instanceof Scalar type && type.isQuoted();
  }

  /** Whether an operand of this type can be combined with one of the other type. */
  private static boolean accepts(Scalar type, CelExpr operand, Scalar other, boolean equality) {
    if (type == Scalar.BOOL && equality && other.isNumber()) {
      return other == Scalar.TINYINT || operand.getKind() != ExprKind.Kind.CONSTANT;
    }
    return type == other
        || (type.isNumber() && other.isNumber())
        || (type.isQuoted() && other == Scalar.STRING);
  }

  private void condition(ValueShape value) {
    if (value instanceof Scalar type && type != Scalar.BOOL && type != Scalar.TINYINT) {
      problems.add(
          "a condition is of type "
              + type
              + ", but must be true or false; write a comparison, as in row.active == 1");
    }
  }

  private static ValueShape constant(CelConstant constant) {
    return switch (constant.getKind()) {
      case STRING_VALUE -> Scalar.STRING;
      case INT64_VALUE -> Scalar.INT;
      case DOUBLE_VALUE -> Scalar.DOUBLE;
      case BOOLEAN_VALUE -> Scalar.BOOL;
      default -> ValueShape.ANY;
    };
  }

  /** What {@code map}, {@code filter} and their like are expanded to. */
  private ValueShape comprehension(CelComprehension loop, Map<String, ValueShape> scope) {
    Map<String, ValueShape> inner = new HashMap<>(scope);
    inner.put(loop.iterVar(), item(visit(loop.iterRange(), scope)));
    inner.put(loop.accuVar(), ValueShape.ANY);
    inner.put(loop.accuVar(), visit(loop.loopStep(), inner));
    return visit(loop.result(), inner);
  }

  private static ValueShape item(ValueShape of) {
    return of instanceof ListOf list ? list.item() : ValueShape.ANY;
  }

  /** The shape on which all that are known agree. */
  private static ValueShape common(List<ValueShape> shapes) {
    List<ValueShape> known =
        shapes.stream().filter(shape -> !shape.equals(ValueShape.ANY)).distinct().toList();
    return known.size() == 1 ? known.get(0) : ValueShape.ANY;
  }

  static Optional<String> text(CelExpr expression) {
    return expression.getKind() == ExprKind.Kind.CONSTANT
            && expression.constant().getKind() == CelConstant.Kind.STRING_VALUE
        ? Optional.of(expression.constant().stringValue())
        : Optional.empty();
  }
}
