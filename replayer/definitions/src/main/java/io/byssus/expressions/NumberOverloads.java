package io.byssus.expressions;

import com.google.common.primitives.UnsignedLong;
import dev.cel.bundle.CelBuilder;
import dev.cel.checker.CelStandardDeclarations;
import dev.cel.checker.CelStandardDeclarations.StandardFunction;
import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.CelFunctionDecl;
import dev.cel.common.CelOverloadDecl;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.ast.CelExpr.ExprKind.Kind;
import dev.cel.common.ast.CelMutableExpr;
import dev.cel.common.ast.CelMutableExpr.CelMutableCall;
import dev.cel.common.ast.CelMutableExprConverter;
import dev.cel.common.ast.CelReference;
import dev.cel.common.navigation.CelNavigableAst;
import dev.cel.common.navigation.CelNavigableExpr;
import dev.cel.common.navigation.CelNavigableMutableExpr;
import dev.cel.common.types.CelType;
import dev.cel.common.types.ListType;
import dev.cel.common.types.SimpleType;
import dev.cel.runtime.CelFunctionBinding;
import dev.cel.runtime.CelFunctionOverload;
import dev.cel.runtime.CelStandardFunctions;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Makes CEL's operators compute with {@link JsonNumbers}. The type checker gets overloads for mixed
 * operands. In the checked expression, all numeric overloads of an operator are then replaced by
 * one that takes any two numbers.
 */
final class NumberOverloads {
  private static final Pattern NUMERIC = Pattern.compile("([a-z_]+?)(_(u?int64|double)){1,2}");

  private static final Map<String, CelFunctionOverload.Binary<Number, Number>> OPERATORS =
      Map.ofEntries(
          Map.entry("add", JsonNumbers::add),
          Map.entry("subtract", JsonNumbers::subtract),
          Map.entry("multiply", JsonNumbers::multiply),
          Map.entry("divide", JsonNumbers::divide),
          Map.entry("divide_by_type", JsonNumbers::divideByType),
          Map.entry("divide_truncating", JsonNumbers::divideTruncating),
          Map.entry("modulo", JsonNumbers::remainder),
          Map.entry("less", (a, b) -> JsonNumbers.compare(a, b) < 0),
          Map.entry("less_equals", (a, b) -> JsonNumbers.compare(a, b) <= 0),
          Map.entry("greater", (a, b) -> JsonNumbers.compare(a, b) > 0),
          Map.entry("greater_equals", (a, b) -> JsonNumbers.compare(a, b) >= 0));

  private static final Map<String, String> ARITHMETIC =
      Map.of("_+_", "add", "_-_", "subtract", "_*_", "multiply", "_/_", "divide", "_%_", "modulo");

  /** CEL wants operands of one type here, which would refuse {@code vip ? 0.8 : 1}. */
  private static final Set<String> REDECLARED =
      Set.of("equals", "not_equals", "in_list", "conditional");

  /** Standard overloads that need a companion for integers beyond 64 bits, or for decimals. */
  private static final Set<String> UNARY =
      Set.of(
          "negate_int64",
          "int64_to_string",
          "int64_to_double",
          "negate_double",
          "double_to_string",
          "double_to_double",
          "double_to_int64",
          "double_to_uint64");

  /** The overload of a division that keeps the fraction of two integers. */
  static final String DIVIDE = "any_divide";

  /** The overload of a division that drops the fraction of any operands. */
  static final String DIVIDE_TRUNCATING = "any_divide_truncating";

  private static final String ANY = "any_";
  static final String STANDARD = "as_standard";
  static final String STANDARD_ZERO = "as_standard_zero";

  /** By the functions whose last operand CEL examines itself, and which misread a BigDecimal. */
  private static final Map<String, String> CONVERSIONS =
      Map.of(
          "type",
          STANDARD,
          "_[_]",
          STANDARD,
          "_[?_]",
          STANDARD,
          "optional.ofNonZeroValue",
          STANDARD_ZERO);

  private NumberOverloads() {}

  /** Sets up CEL's standard functions with these overloads. */
  @SuppressWarnings("deprecation") // The runtime still requires it before it accepts the overloads.
  static CelBuilder addTo(CelBuilder cel) {
    CelType dyn = SimpleType.DYN;
    CelType bool = SimpleType.BOOL;
    CelType real = SimpleType.DOUBLE;
    cel.setStandardEnvironmentEnabled(false)
        .setStandardFunctions(CelStandardFunctions.newBuilder().build())
        .setStandardDeclarations(
            CelStandardDeclarations.newBuilder()
                .filterFunctions(
                    (function, overload) ->
                        function == StandardFunction.OLD_IN
                            || !REDECLARED.contains(overload.celOverloadDecl().overloadId()))
                .build())
        .addFunctionDeclarations(
            declare("_==_", "any_equals", bool, dyn, dyn),
            declare("_!=_", "any_not_equals", bool, dyn, dyn),
            declare("@in", "any_in_list", bool, dyn, ListType.create(dyn)),
            declare("_?_:_", "conditional", dyn, bool, dyn, dyn),
            declare("_%_", "modulo_double", real, real, real));
    ARITHMETIC.forEach(
        (function, name) ->
            cel.addFunctionDeclarations(
                declare(function, name + "_int64_double", real, SimpleType.INT, real),
                declare(function, name + "_double_int64", real, real, SimpleType.INT)));
    OPERATORS.forEach(
        (name, operator) ->
            cel.addFunctionBindings(
                CelFunctionBinding.from(ANY + name, Number.class, Number.class, operator)));
    return cel.addFunctionBindings(
        CelFunctionBinding.from("any_equals", Object.class, Object.class, JsonNumbers::equal),
        CelFunctionBinding.from(
            "any_not_equals", Object.class, Object.class, (a, b) -> !JsonNumbers.equal(a, b)),
        CelFunctionBinding.from("any_in_list", Object.class, List.class, NumberOverloads::contains),
        CelFunctionBinding.from(
            "any_negate_int64", BigInteger.class, number -> JsonNumbers.narrow(number.negate())),
        CelFunctionBinding.from("any_int64_to_string", BigInteger.class, BigInteger::toString),
        CelFunctionBinding.from("any_int64_to_double", BigInteger.class, BigInteger::doubleValue),
        CelFunctionBinding.from("any_negate_double", BigDecimal.class, BigDecimal::negate),
        CelFunctionBinding.from("any_double_to_string", BigDecimal.class, JsonNumbers::text),
        CelFunctionBinding.from("any_double_to_double", BigDecimal.class, BigDecimal::doubleValue),
        CelFunctionBinding.from(
            "any_double_to_int64", BigDecimal.class, n -> JsonNumbers.narrow(n.toBigInteger())),
        CelFunctionBinding.from(
            "any_double_to_uint64", BigDecimal.class, n -> UnsignedLong.valueOf(n.toBigInteger())),
        CelFunctionBinding.from(STANDARD, Object.class, NumberOverloads::standard),
        CelFunctionBinding.from(
            STANDARD_ZERO,
            Object.class,
            value -> value instanceof BigDecimal decimal && decimal.signum() == 0 ? 0.0 : value));
  }

  /** Returns a value of a class that CEL knows. */
  private static Object standard(Object value) {
    return value instanceof BigDecimal decimal ? (Object) decimal.doubleValue() : value;
  }

  private static boolean contains(Object wanted, List<?> items) {
    return items.stream().anyMatch(item -> JsonNumbers.equal(wanted, item));
  }

  private static CelFunctionDecl declare(
      String function, String overload, CelType result, CelType... operands) {
    return CelFunctionDecl.newFunctionDeclaration(
        function, CelOverloadDecl.newGlobalOverload(overload, result, operands));
  }

  /**
   * Replaces the numeric overloads of a checked expression.
   *
   * @param typed whether integers are integers by a schema, so that their quotient is truncated
   */
  static CelAbstractSyntaxTree rewrite(CelAbstractSyntaxTree checked, boolean typed) {
    Map<Long, CelReference> references = new HashMap<>(checked.getReferenceMap());
    CelNavigableAst.fromAst(checked)
        .getRoot()
        .allNodes()
        .filter(node -> node.getKind() == Kind.CALL)
        .forEach(
            call -> {
              CelReference.Builder reference = CelReference.newBuilder();
              checked.getReferenceOrThrow(call.id()).overloadIds().stream()
                  .flatMap(id -> replace(id, call, checked, typed).stream())
                  .distinct()
                  .forEach(reference::addOverloadIds);
              references.put(call.id(), reference.build());
            });
    Map<Long, CelType> types = new HashMap<>(checked.getTypeMap());
    return CelAbstractSyntaxTree.newCheckedAst(
        convertOperands(checked.getExpr(), references, types),
        checked.getSource(),
        references,
        types);
  }

  /** Inserts the {@link #CONVERSIONS}. */
  private static CelExpr convertOperands(
      CelExpr root, Map<Long, CelReference> references, Map<Long, CelType> types) {
    CelMutableExpr copy = CelMutableExprConverter.fromCelExpr(root);
    List<CelMutableExpr> nodes =
        CelNavigableMutableExpr.fromExpr(copy)
            .allNodes()
            .map(CelNavigableMutableExpr::expr)
            .toList();
    long id = nodes.stream().mapToLong(CelMutableExpr::id).max().orElseThrow();
    for (CelMutableExpr node : nodes) {
      String conversion =
          node.getKind() == Kind.CALL ? CONVERSIONS.get(node.call().function()) : null;
      if (conversion == null) {
        continue;
      }
      int last = node.call().args().size() - 1;
      CelMutableExpr operand = node.call().args().get(last);
      if (operand.getKind() != Kind.CONSTANT) {
        node.call()
            .setArg(last, CelMutableExpr.ofCall(++id, CelMutableCall.create(conversion, operand)));
        references.put(id, CelReference.newBuilder().addOverloadIds(conversion).build());
        types.put(id, SimpleType.DYN);
      }
    }
    return CelMutableExprConverter.fromMutableExpr(copy);
  }

  private static List<String> replace(
      String overload, CelNavigableExpr call, CelAbstractSyntaxTree checked, boolean typed) {
    if (UNARY.contains(overload)) {
      return List.of(overload, ANY + overload);
    }
    Matcher numeric = NUMERIC.matcher(overload);
    if (!numeric.matches()
        || !OPERATORS.containsKey(numeric.group(1))
        || allOfType(call.expr().call().args(), SimpleType.UINT, checked)) {
      return List.of(overload);
    }
    if (!numeric.group(1).equals("divide")) {
      return List.of(ANY + numeric.group(1));
    }
    List<CelExpr> operands = call.expr().call().args();
    if (typed || allOfType(operands, SimpleType.INT, checked)) {
      return List.of("any_divide_by_type");
    }
    return allOfType(operands.subList(1, 2), SimpleType.INT, checked) && needsInteger(call)
        ? List.of(DIVIDE_TRUNCATING)
        : List.of(DIVIDE);
  }

  private static boolean allOfType(
      List<CelExpr> operands, CelType type, CelAbstractSyntaxTree checked) {
    return operands.stream().allMatch(one -> checked.getTypeOrThrow(one.id()).equals(type));
  }

  /**
   * Whether a quotient stands in an idiom of integer division: {@code a / n % m}, {@code a / 10 *
   * 10} or {@code list[a / n]}.
   */
  private static boolean needsInteger(CelNavigableExpr quotient) {
    CelExpr parent = quotient.parent().map(CelNavigableExpr::expr).orElse(null);
    if (parent == null || parent.getKind() != Kind.CALL) {
      return false;
    }
    CelExpr divisor = quotient.expr().call().args().get(1);
    return switch (parent.call().function()) {
      case "_%_", "_[_]" -> true;
      case "_*_" ->
          divisor.getKind() == Kind.CONSTANT
              && parent.call().args().stream()
                  .anyMatch(factor -> factor.exprKind().equals(divisor.exprKind()));
      case "_/_" ->
          parent.call().args().get(0).id() == quotient.id()
              && needsInteger(quotient.parent().orElseThrow());
      default -> false;
    };
  }
}
