package io.byssus.expressions;

import dev.cel.common.ast.CelConstant;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.ast.CelExpr.CelCall;
import dev.cel.runtime.CelFunctionBinding;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The conversions that {@link ColumnOverloads} inserts because of the types of an expression's
 * parts.
 */
final class TypedConversions {
  static final String TIME = "as_time";
  private static final String FLOAT = "as_float";
  private static final String DECIMAL = "as_decimal";

  private static final Set<String> CHOICES = Set.of("_?_:_", "orValue");
  private static final Set<String> COMPARISONS =
      Set.of("_<_", "_<=_", "_>_", "_>=_", "_==_", "_!=_");

  static final List<CelFunctionBinding> BINDINGS =
      List.of(
          CelFunctionBinding.from(TIME, Object.class, TypedConversions::asTimes),
          CelFunctionBinding.from(
              FLOAT,
              Object.class,
              value -> value instanceof Long whole ? FloatOperand.ofColumn(whole) : value),
          CelFunctionBinding.from(
              DECIMAL,
              Object.class,
              value -> value instanceof Long whole ? BigDecimal.valueOf(whole) : value));

  private TypedConversions() {}

  private static Object asTimes(Object value) {
    if (value instanceof List<?> items) {
      return items.stream().map(TypedConversions::asTimes).toList();
    }
    return value instanceof String text ? TimeOrder.of(text).orElse(text) : value;
  }

  /**
   * Gives an integer the type of its alternative, as in {@code row.price == null ? 5 : row.price}.
   */
  static Optional<String> ofResult(CelExpr node, Function<CelExpr, ValueType> types) {
    if (!CHOICES.contains(node.callOrDefault().function())) {
      return Optional.empty();
    }
    return switch (types.apply(node).kind()) {
      case FLOAT -> Optional.of(FLOAT).filter(any -> !hasFloatLiteral(node));
      case DECIMAL -> Optional.of(DECIMAL);
      default -> Optional.empty();
    };
  }

  /** Such a choice is exact beside a decimal, so its integers must stay exact too. */
  private static boolean hasFloatLiteral(CelExpr choice) {
    return choice.call().args().stream()
        .anyMatch(one -> one.constantOrDefault().getKind() == CelConstant.Kind.DOUBLE_VALUE);
  }

  /** Whether a call compares a time with another, or with a literal that spells one. */
  static boolean comparesTimes(CelCall call, Function<CelExpr, ValueType> types) {
    if (call.function().equals("@in")) {
      return types.apply(call.args().get(0)).kind().isTime()
          && listsTimes(call.args().get(1), types);
    }
    return COMPARISONS.contains(call.function())
        && call.args().stream().anyMatch(one -> types.apply(one).kind().isTime())
        && call.args().stream()
            .allMatch(one -> types.apply(one).kind().isTime() || spellsTime(one));
  }

  private static boolean listsTimes(CelExpr list, Function<CelExpr, ValueType> types) {
    List<CelExpr> items = list.listOrDefault().elements();
    return items.isEmpty()
        ? types.apply(list) instanceof ValueType.ListOf typed && typed.item().kind().isTime()
        : items.stream().allMatch(one -> types.apply(one).kind().isTime() || spellsTime(one));
  }

  /** A year such as '2026' would be read as milliseconds. */
  private static boolean spellsTime(CelExpr operand) {
    return FieldCheck.text(operand)
        .filter(text -> !text.chars().allMatch(Character::isDigit))
        .flatMap(TimeOrder::of)
        .isPresent();
  }
}
