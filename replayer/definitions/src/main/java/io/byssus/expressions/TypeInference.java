package io.byssus.expressions;

import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.ast.CelConstant;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.ast.CelExpr.CelCall;
import dev.cel.common.ast.CelExpr.CelComprehension;
import dev.cel.common.ast.CelExpr.ExprKind;
import dev.cel.common.types.SimpleType;
import io.byssus.expressions.ValueType.Kind;
import io.byssus.expressions.ValueType.ListOf;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Derives the type of each part of an expression from the types of its variables, by the rules of
 * {@link ColumnValues}. Unlike {@link FieldCheck}, it refuses nothing and never assumes a type.
 */
public final class TypeInference {
  private static final Set<String> ARITHMETIC = Set.of("_+_", "_-_", "_*_", "_/_", "_%_");

  private final CelAbstractSyntaxTree syntax;
  private final boolean truncates;
  private final Map<Long, ValueType> types = new HashMap<>();

  /** The floating-point parts that derive from literals, and are exact beside a decimal. */
  private final Set<Long> literals = new HashSet<>();

  TypeInference(CelAbstractSyntaxTree syntax, Map<String, ValueType> variables, boolean truncates) {
    this.syntax = syntax;
    this.truncates = truncates;
    visit(syntax.getExpr(), variables);
  }

  /**
   * The type of an expression's value. The expression must not be rewritten for columns yet.
   *
   * @param truncates whether {@link CelExpression#overColumns} will truncate its quotients
   */
  public static ValueType of(
      CelExpression expression, Map<String, ValueType> variables, boolean truncates) {
    CelAbstractSyntaxTree syntax = expression.syntax();
    return new TypeInference(syntax, variables, truncates).of(syntax.getExpr());
  }

  ValueType of(CelExpr part) {
    return types.getOrDefault(part.id(), ValueType.UNKNOWN);
  }

  /** As {@link #of(CelExpr)}, for expressions in which a string without a type is text. */
  ValueType orText(CelExpr part) {
    return of(part).equals(ValueType.UNKNOWN) ? ValueType.TEXT : of(part);
  }

  private ValueType visit(CelExpr node, Map<String, ValueType> scope) {
    ValueType type =
        switch (node.getKind()) {
          case IDENT -> scope.getOrDefault(node.ident().name(), declared(node));
          case SELECT -> {
            ValueType row = visit(node.select().operand(), scope);
            yield node.select().testOnly() ? ValueType.BOOLEAN : row.field(node.select().field());
          }
          case CALL -> call(node, scope);
          case LIST -> {
            node.list().elements().forEach(item -> visit(item, scope));
            yield new ListOf(common(node.list().elements()));
          }
          case MAP -> map(node.map(), scope);
          case COMPREHENSION -> loop(node.comprehension(), scope);
          default -> declared(node);
        };
    if (node.constantOrDefault().getKind() == CelConstant.Kind.DOUBLE_VALUE) {
      literals.add(node.id());
    }
    types.put(node.id(), type);
    return type;
  }

  /** The type that CEL's own checker has found. It gives none to the name in {@code a.?name}. */
  private ValueType declared(CelExpr node) {
    return switch (syntax.getType(node.id()).orElse(SimpleType.DYN).kind()) {
      case STRING -> ValueType.TEXT;
      case BOOL -> ValueType.BOOLEAN;
      case INT, UINT -> ValueType.INTEGER;
      case DOUBLE -> ValueType.FLOAT;
      case TIMESTAMP -> ValueType.TIMESTAMP;
      default -> ValueType.UNKNOWN;
    };
  }

  private ValueType map(CelExpr.CelMap map, Map<String, ValueType> scope) {
    Map<String, ValueType> fields = new LinkedHashMap<>();
    for (CelExpr.CelMap.Entry entry : map.entries()) {
      visit(entry.key(), scope);
      ValueType value = visit(entry.value(), scope);
      FieldCheck.text(entry.key()).ifPresent(name -> fields.put(name, value));
    }
    return new ValueType.Row(fields);
  }

  private ValueType loop(CelComprehension loop, Map<String, ValueType> scope) {
    Map<String, ValueType> inner = new HashMap<>(scope);
    inner.put(loop.iterVar(), visit(loop.iterRange(), scope).item());
    inner.put(loop.accuVar(), visit(loop.accuInit(), scope));
    inner.put(loop.accuVar(), visit(loop.loopStep(), inner));
    return visit(loop.result(), inner);
  }

  private ValueType call(CelExpr node, Map<String, ValueType> scope) {
    CelCall call = node.call();
    List<CelExpr> operands = Stream.concat(call.target().stream(), call.args().stream()).toList();
    operands.forEach(operand -> visit(operand, scope));
    ValueType first = operands.isEmpty() ? ValueType.UNKNOWN : of(operands.get(0));
    if (ARITHMETIC.contains(call.function())) {
      return arithmetic(node, operands.get(0), operands.get(1));
    }
    return switch (call.function()) {
      case "_[_]", "_[?_]", "_?._" ->
          FieldCheck.text(operands.get(1)).map(first::field).orElse(first.item());
      case "_?_:_" -> choice(node, operands.subList(1, 3));
      case "or", "orValue" -> choice(node, operands);
      case "dyn",
          "value",
          "optional.of",
          "optional.ofNonZeroValue",
          NumberOverloads.STANDARD_ZERO ->
          first;
      case "first", "last" -> first.item();
      case "split" -> new ListOf(ValueType.TEXT);
      case "sum" -> first.item().kind().isNumber() ? first.item() : ValueType.UNKNOWN;
      case "-_" -> {
        if (literals.contains(operands.get(0).id())) {
          literals.add(node.id());
        }
        yield first.kind().isNumber() ? first : ValueType.UNKNOWN;
      }
      default -> declared(node);
    };
  }

  /** A choice among literals and integers stays exact beside a decimal. */
  private ValueType choice(CelExpr node, List<CelExpr> alternatives) {
    if (common(alternatives).kind() == Kind.FLOAT
        && alternatives.stream().noneMatch(this::isApproximate)) {
      literals.add(node.id());
    }
    return common(alternatives);
  }

  private ValueType arithmetic(CelExpr node, CelExpr left, CelExpr right) {
    String operator = node.call().function();
    ValueType a = of(left);
    ValueType b = of(right);
    if (operator.equals("_+_") && a instanceof ListOf) {
      return common(List.of(left, right));
    } else if (!a.kind().isNumber() || !b.kind().isNumber()) {
      return ofOtherOperands(node, a, b);
    } else if (isApproximate(left) || isApproximate(right)) {
      return ValueType.FLOAT;
    } else if (a.kind() == Kind.DECIMAL || b.kind() == Kind.DECIMAL) {
      return ValueType.decimal(scale(operator, scale(a), scale(b)));
    } else if (a.kind() == Kind.FLOAT || b.kind() == Kind.FLOAT) {
      literals.add(node.id());
      return ValueType.FLOAT;
    }
    return !truncates
            && syntax.getReferenceOrThrow(node.id()).overloadIds().contains(NumberOverloads.DIVIDE)
        ? ValueType.UNKNOWN
        : ValueType.INTEGER;
  }

  /** Text plus a number is a number if the number is computed, so only two texts give a text. */
  private ValueType ofOtherOperands(CelExpr node, ValueType a, ValueType b) {
    boolean concatenates =
        node.call().function().equals("_+_") && a.kind().isString() && b.kind().isString();
    ValueType type = concatenates ? ValueType.TEXT : declared(node);
    return type.kind().isNumber() ? ValueType.UNKNOWN : type;
  }

  private boolean isApproximate(CelExpr operand) {
    return of(operand).kind() == Kind.FLOAT && !literals.contains(operand.id());
  }

  private static int scale(ValueType number) {
    return number.kind() == Kind.INTEGER ? 0 : number.scale();
  }

  private static int scale(String operator, int a, int b) {
    if (a < 0 || b < 0 || operator.equals("_/_")) {
      return ValueType.ANY_SCALE;
    }
    return operator.equals("_*_") ? a + b : Math.max(a, b);
  }

  /**
   * The common type of alternatives. Null, an empty list and a loop's accumulator have any type.
   */
  private ValueType common(List<CelExpr> parts) {
    boolean decimal = parts.stream().anyMatch(part -> of(part).kind() == Kind.DECIMAL);
    return parts.stream()
        .filter(part -> !hasAnyType(part))
        .map(part -> decimal && literals.contains(part.id()) ? ValueType.DECIMAL : of(part))
        .reduce(ValueType::common)
        .orElse(parts.isEmpty() ? ValueType.UNKNOWN : of(parts.get(0)));
  }

  private static boolean hasAnyType(CelExpr part) {
    return part.constantOrDefault().getKind() == CelConstant.Kind.NULL_VALUE
        || (part.getKind() == ExprKind.Kind.LIST && part.list().elements().isEmpty())
        || CostModel.isAccumulator(part);
  }
}
