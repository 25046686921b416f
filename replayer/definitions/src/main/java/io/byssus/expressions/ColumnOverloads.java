package io.byssus.expressions;

import dev.cel.bundle.CelBuilder;
import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.ast.CelConstant;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.ast.CelExpr.CelCall;
import dev.cel.common.ast.CelExpr.ExprKind.Kind;
import dev.cel.common.ast.CelExprFactory;
import dev.cel.common.ast.CelReference;
import dev.cel.common.navigation.CelNavigableAst;
import dev.cel.common.types.CelType;
import dev.cel.common.types.MapType;
import dev.cel.common.types.SimpleType;
import dev.cel.runtime.CelFunctionBinding;
import dev.cel.runtime.CelFunctionOverload;
import io.byssus.expressions.ColumnValues.Operator;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.DoublePredicate;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Makes an expression compute with {@link ColumnValues}. In the result of {@link
 * NumberOverloads#rewrite}, it replaces the overloads of operators, and inserts a conversion before
 * each operand that must be a condition, a text or a plain number.
 */
final class ColumnOverloads {
  private static final Map<String, Operator> ARITHMETIC =
      Map.of(
          "_+_", ColumnValues.ADD,
          "_-_", new Operator(JsonNumbers::subtract, BigDecimal::subtract),
          "_*_", ColumnValues.MULTIPLY,
          "_/_", new Operator(JsonNumbers::divideByType, ColumnValues::divide, true),
          "_%_", new Operator(JsonNumbers::remainder, ColumnValues::remainder));

  /** By the overloads of {@link NumberOverloads}. */
  private static final Map<String, Operator> DIVISIONS =
      Map.of(
          NumberOverloads.DIVIDE,
          new Operator(JsonNumbers::divide, ColumnValues::divide, true),
          NumberOverloads.DIVIDE_TRUNCATING,
          new Operator(
              JsonNumbers::divideTruncating,
              (a, b) -> JsonNumbers.exact(JsonNumbers.divideTruncating(a, b))));

  private static final Map<String, DoublePredicate> ORDERINGS =
      Map.of("_<_", c -> c < 0, "_<=_", c -> c <= 0, "_>_", c -> c > 0, "_>=_", c -> c >= 0);

  /** The overloads that are replaced one for one. */
  private static final Set<String> REPLACED =
      Set.of("any_equals", "any_not_equals", "any_in_list", ExactSum.OVERLOAD);

  /** The functions that get an additional overload for a {@link QuotedNumber}. */
  private static final Set<String> UNARY = Set.of("int", "double", "string");

  /** The other functions whose operands must remain numbers. */
  private static final Set<String> TRANSPARENT =
      Set.of("dyn", "or", "orValue", "optional.of", "sum", "_==_", "_!=_", "_?._", "-_");

  private static final Set<String> TAKE_INTEGERS = Set.of("charAt", "substring", "timestamp");

  private static final String COLUMN = "column_";
  private static final String INFERRED = "as_inferred";
  private static final String LITERAL = "as_literal";
  private static final String UNWRAPPED = "as_unwrapped";
  private static final String CONDITION = "as_condition";
  private static final String TEXT = "as_text";
  private static final String TEXTS = "as_texts";
  private static final String NUMBER = "as_number";
  private static final String KEY = "as_key";

  private final CelAbstractSyntaxTree checked;
  private final Map<Long, CelReference> references;
  private final Map<Long, CelType> types;
  private final Options options;
  private long lastId;

  /**
   * How an expression is rewritten.
   *
   * @param condition whether its result is used as a condition
   * @param keepsDivision whether integers are divided as without columns, instead of truncated
   * @param textKeys whether a quoted column is the key of a field's JSON object, and not an index
   * @param types of the parts. Two strings without a type count as decimals if they have that form
   */
  record Options(
      boolean condition,
      boolean keepsDivision,
      boolean textKeys,
      Function<CelExpr, ValueType> types) {}

  private ColumnOverloads(CelAbstractSyntaxTree checked, Options options) {
    this.checked = checked;
    this.options = options;
    references = new HashMap<>(checked.getReferenceMap());
    types = new HashMap<>(checked.getTypeMap());
    lastId =
        CelNavigableAst.fromAst(checked)
            .getRoot()
            .allNodes()
            .mapToLong(n -> n.id())
            .max()
            .orElse(0);
  }

  /** Adds the implementations. Only a rewritten expression refers to them. */
  @SuppressWarnings("Immutable") // The operators and the tests are stateless functions.
  static CelBuilder addTo(CelBuilder cel) {
    ARITHMETIC.forEach(
        (function, operator) ->
            bind(cel, COLUMN + function, (a, b) -> apply(function, operator, a, b)));
    ORDERINGS.forEach(
        (function, test) -> bind(cel, COLUMN + function, (a, b) -> test.test(compare(a, b))));
    DIVISIONS.forEach((overload, operator) -> bind(cel, COLUMN + overload, operator::apply));
    cel.addFunctionBindings(TypedConversions.BINDINGS);
    Class<Object> any = Object.class;
    Class<QuotedNumber> quoted = QuotedNumber.class;
    return cel.addFunctionBindings(
        CelFunctionBinding.from(COLUMN + "any_equals", any, any, ColumnValues::equal),
        CelFunctionBinding.from(
            COLUMN + "any_not_equals", any, any, (a, b) -> !ColumnValues.equal(a, b)),
        CelFunctionBinding.from(COLUMN + "any_in_list", any, List.class, ColumnOverloads::contains),
        CelFunctionBinding.from(COLUMN + "in_map", any, Map.class, ColumnOverloads::hasKey),
        CelFunctionBinding.from(COLUMN + ExactSum.OVERLOAD, List.class, ColumnValues::sum),
        CelFunctionBinding.from(COLUMN + "int", quoted, ColumnValues::truncate),
        CelFunctionBinding.from(COLUMN + "double", quoted, QuotedNumber::doubleValue),
        CelFunctionBinding.from(COLUMN + "string", quoted, QuotedNumber::toString),
        CelFunctionBinding.from(COLUMN + "-_n", Number.class, ColumnValues::negate),
        CelFunctionBinding.from(COLUMN + "-_s", String.class, ColumnValues::negate),
        CelFunctionBinding.from(COLUMN + "int_bool", Boolean.class, flag -> flag ? 1L : 0L),
        CelFunctionBinding.from(INFERRED, any, ColumnOverloads::infer),
        CelFunctionBinding.from(KEY, any, ColumnOverloads::asKey),
        CelFunctionBinding.from(LITERAL, Double.class, FloatOperand::ofLiteral),
        CelFunctionBinding.from(UNWRAPPED, any, FloatOperand::unwrap),
        CelFunctionBinding.from(CONDITION, any, ColumnValues::asCondition),
        CelFunctionBinding.from(TEXT, any, QuotedNumber::asStored),
        CelFunctionBinding.from(TEXTS, any, ColumnOverloads::asTexts),
        CelFunctionBinding.from(NUMBER, any, ColumnOverloads::asNumber));
  }

  private static void bind(
      CelBuilder cel, String id, CelFunctionOverload.Binary<Object, Object> function) {
    cel.addFunctionBindings(
        CelFunctionBinding.from(id + "nn", Number.class, Number.class, function::apply),
        CelFunctionBinding.from(id + "ns", Number.class, String.class, function::apply),
        CelFunctionBinding.from(id + "sn", String.class, Number.class, function::apply),
        CelFunctionBinding.from(id + "ss", String.class, String.class, function::apply));
  }

  private static Object apply(String function, Operator operator, Object a, Object b) {
    return function.equals("_+_") && (concatenates(a, b) || concatenates(b, a))
        ? a.toString() + b
        : operator.apply(a, b);
  }

  private static boolean concatenates(Object a, Object b) {
    return a instanceof String text
        && b instanceof Number number
        && ColumnValues.concatenates(text, number);
  }

  private static double compare(Object a, Object b) {
    if (a instanceof String left && b instanceof String right) {
      return TextOrder.comparable(left).compareTo(TextOrder.comparable(right));
    }
    boolean texts =
        (a instanceof String && QuotedNumber.isInferred(b))
            || (b instanceof String && QuotedNumber.isInferred(a));
    return texts ? a.toString().compareTo(b.toString()) : ColumnValues.compare(a, b);
  }

  private static Object asNumber(Object value) {
    return QuotedNumber.isInferred(value) ? value.toString() : ColumnValues.unquote(value);
  }

  private static Object asKey(Object value) {
    return value instanceof QuotedNumber number && !number.isComputed()
        ? number.toString()
        : asNumber(value);
  }

  private static Object infer(Object value) {
    return value instanceof String text ? QuotedNumber.infer(text) : value;
  }

  private static boolean contains(Object wanted, List<?> items) {
    return items.stream().anyMatch(item -> ColumnValues.equal(wanted, item));
  }

  private static boolean hasKey(Object key, Map<?, ?> map) {
    return map.containsKey(asKey(key)) || map.containsKey(asNumber(key));
  }

  private static Object asTexts(Object value) {
    return value instanceof List<?> items
        ? items.stream().map(QuotedNumber::asStored).toList()
        : QuotedNumber.asStored(value);
  }

  static CelAbstractSyntaxTree rewrite(CelAbstractSyntaxTree checked, Options options) {
    var rewriter = new ColumnOverloads(checked, options);
    CelExpr root = rewriter.visit(checked.getExpr());
    return CelAbstractSyntaxTree.newCheckedAst(
        options.condition() ? rewriter.convert(root, CONDITION) : root,
        checked.getSource(),
        rewriter.references,
        rewriter.types);
  }

  private CelExpr visit(CelExpr node) {
    if (node.constantOrDefault().getKind() == CelConstant.Kind.DOUBLE_VALUE) {
      return wrap(node, LITERAL);
    }
    CelExpr.Builder copy = node.toBuilder();
    switch (node.getKind()) {
      case CALL -> copy.setCall(call(node));
      case SELECT ->
          copy.setSelect(
              node.select().toBuilder().setOperand(visit(node.select().operand())).build());
      case LIST -> {
        var list = node.list().toBuilder();
        for (int i = 0; i < node.list().elements().size(); i++) {
          list.setElement(i, visit(node.list().elements().get(i)));
        }
        copy.setList(list.build());
      }
      case MAP -> {
        var map = node.map().toBuilder();
        for (int i = 0; i < node.map().entries().size(); i++) {
          var entry = node.map().entries().get(i);
          CelExpr key = convert(visit(entry.key()), TEXT);
          map.setEntry(i, entry.toBuilder().setKey(key).setValue(visit(entry.value())).build());
        }
        copy.setMap(map.build());
      }
      case COMPREHENSION -> {
        var loop = node.comprehension();
        copy.setComprehension(
            loop.toBuilder()
                .setIterRange(visit(loop.iterRange()))
                .setAccuInit(visit(loop.accuInit()))
                .setLoopStep(visit(loop.loopStep()))
                .setResult(visit(loop.result()))
                .build());
      }
      default -> {}
    }
    CelExpr visited = copy.build();
    return TypedConversions.ofResult(node, options.types())
        .map(to -> wrap(visited, to))
        .orElse(visited);
  }

  private CelCall call(CelExpr node) {
    CelCall call = node.call();
    List<String> overloads = checked.getReferenceOrThrow(node.id()).overloadIds();
    references.put(node.id(), reference(overloads(call, overloads)));
    var copy =
        call.toBuilder()
            .setTarget(call.target().map(target -> operand(call, overloads, -1, target)));
    for (int i = 0; i < call.args().size(); i++) {
      copy.setArg(i, operand(call, overloads, i, call.args().get(i)));
    }
    return copy.build();
  }

  private CelExpr operand(CelCall call, List<String> overloads, int index, CelExpr operand) {
    CelExpr visited = visit(operand);
    if (TypedConversions.comparesTimes(call, options.types())) {
      return wrap(visited, TypedConversions.TIME);
    } else if (infers(call) && options.types().apply(operand).equals(ValueType.UNKNOWN)) {
      return wrap(visited, INFERRED);
    }
    return conversion(call, overloads, index).map(to -> convert(visited, to)).orElse(visited);
  }

  private List<String> overloads(CelCall call, List<String> overloads) {
    String function = call.function();
    if (function.equals("-_")) {
      return List.of(COLUMN + "-_n", COLUMN + "-_s");
    }
    List<String> result = new ArrayList<>();
    boolean numeric = overloads.stream().anyMatch(id -> id.startsWith("any_"));
    if (ORDERINGS.containsKey(function) || (numeric && ARITHMETIC.containsKey(function))) {
      String prefix =
          COLUMN
              + overloads.stream()
                  .filter(id -> options.keepsDivision() && DIVISIONS.containsKey(id))
                  .findFirst()
                  .orElse(function);
      overloads.stream()
          .filter(id -> !id.startsWith("any_") && !id.endsWith("_uint64"))
          .filter(id -> function.equals("_+_") || !id.endsWith("_string"))
          .forEach(result::add);
      Stream.of("nn", "ns", "sn").forEach(operands -> result.add(prefix + operands));
      if (!function.equals("_+_")) {
        result.add(prefix + "ss");
      }
      return Collections.unmodifiableList(result);
    }
    overloads.forEach(id -> result.add(REPLACED.contains(id) ? COLUMN + id : id));
    if (options.textKeys() && overloads.contains("any_in_list") && result.remove("in_map")) {
      result.add(COLUMN + "in_map");
    }
    if (UNARY.contains(function)) {
      result.add(COLUMN + function);
    }
    if (function.equals("int")) {
      result.add(COLUMN + "int_bool");
    }
    return Collections.unmodifiableList(result);
  }

  /** Whether a call compares or adds two fields or results, none of which is known to be text. */
  private boolean infers(CelCall call) {
    String function = call.function();
    return (ORDERINGS.containsKey(function) || Set.of("_+_", "_==_", "_!=_").contains(function))
        && call.args().stream()
            .allMatch(
                one ->
                    SimpleType.DYN.equals(types.get(one.id()))
                        && !options.types().apply(one).kind().isString());
  }

  /** The conversion that an argument needs. The target of a call has the index -1. */
  private Optional<String> conversion(CelCall call, List<String> overloads, int index) {
    String function = call.function();
    return switch (function) {
      case "_&&_", "_||_", "!_" -> Optional.of(CONDITION);
      case "_?_:_" -> Optional.of(CONDITION).filter(first -> index == 0);
      case "_[_]", "_[?_]" -> Optional.of(keyOf(call.args().get(0))).filter(key -> index == 1);
      case "@in" ->
          Optional.of(keyOf(call.args().get(1)))
              .filter(key -> index == 0 && !overloads.contains("any_in_list"));
      case "_+_" -> Optional.of(TEXT).filter(text -> overloads.equals(List.of("add_string")));
      case "join" -> Optional.of(TEXTS);
      default -> {
        if (TAKE_INTEGERS.contains(function) && index >= 0) {
          yield Optional.of(NUMBER);
        }
        if (UNARY.contains(function)) {
          yield Optional.of(UNWRAPPED);
        }
        boolean takesNumbers =
            ARITHMETIC.containsKey(function)
                || ORDERINGS.containsKey(function)
                || TRANSPARENT.contains(function)
                || function.equals(NumberOverloads.STANDARD);
        yield takesNumbers ? Optional.empty() : Optional.of(TEXT);
      }
    };
  }

  /** The conversion for a key of a map or an index of a list. */
  private String keyOf(CelExpr container) {
    if (options.textKeys() && SimpleType.DYN.equals(types.get(container.id()))) {
      return KEY;
    }
    return types.get(container.id()) instanceof MapType map && !map.keyType().equals(SimpleType.INT)
        ? TEXT
        : NUMBER;
  }

  private CelExpr convert(CelExpr operand, String conversion) {
    CelType type = types.get(operand.id());
    if (operand.getKind() == Kind.CONSTANT || SimpleType.BOOL.equals(type)) {
      return operand;
    }
    return wrap(operand, conversion);
  }

  private CelExpr wrap(CelExpr operand, String conversion) {
    long id = ++lastId;
    references.put(id, reference(List.of(conversion)));
    types.put(id, SimpleType.DYN);
    return CelExprFactory.newInstance().newGlobalCall(conversion, operand).toBuilder()
        .setId(id)
        .build();
  }

  private static CelReference reference(List<String> overloads) {
    return CelReference.newBuilder().addOverloadIds(overloads).build();
  }
}
