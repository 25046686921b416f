package io.byssus.expressions;

import com.google.common.collect.Sets;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.navigation.CelNavigableExpr;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The parts of a variable on which an expression can depend. A path is a list of field names, and
 * the items of a list have the list's path. The result can be too large, but not too small.
 */
public final class FieldPaths {
  private final Set<List<String>> named = new HashSet<>();
  private final Set<List<String>> whole = new HashSet<>();
  private final Set<List<String>> tested = new HashSet<>();

  /** Analyses an expression. */
  public FieldPaths(CelExpression expression, String variable) {
    this(expression.syntax().getExpr(), variable);
  }

  /** Analyses an expression that was compiled with other variables or functions. */
  public FieldPaths(CelExpr expression, String variable) {
    whole.addAll(visit(expression, Map.of(variable, Set.of(List.of()))));
  }

  /** The fields that it selects or tests. */
  public Set<List<String>> named() {
    return named;
  }

  /** The variable's own fields among the {@link #named} ones. */
  public Set<String> fields() {
    return named.stream().map(path -> path.get(0)).collect(Collectors.toSet());
  }

  /** The {@link #named} fields, except those for whose absence it allows. */
  public Set<List<String>> needed() {
    return Sets.difference(named, tested);
  }

  /** The values that it uses with all of their fields. */
  public Set<List<String>> whole() {
    return whole;
  }

  /** Returns the paths that the value, or its items, can have. */
  private Set<List<String>> visit(CelExpr expression, Map<String, Set<List<String>>> scope) {
    return switch (expression.getKind()) {
      case IDENT -> scope.getOrDefault(expression.ident().name(), Set.of());
      case SELECT -> {
        var fields =
            select(visit(expression.select().operand(), scope), expression.select().field());
        if (expression.select().testOnly()) {
          test(fields);
          yield Set.of();
        }
        yield fields;
      }
      case CALL -> call(expression.call(), scope);
      case COMPREHENSION -> comprehension(expression.comprehension(), scope);
      case LIST -> visitAll(expression.list().elements().stream(), scope);
      default ->
          use(
              visitAll(
                  CelNavigableExpr.fromExpr(expression).children().map(CelNavigableExpr::expr),
                  scope));
    };
  }

  private Set<List<String>> visitAll(Stream<CelExpr> all, Map<String, Set<List<String>>> scope) {
    return all.flatMap(each -> visit(each, scope).stream()).collect(Collectors.toSet());
  }

  private Set<List<String>> select(Set<List<String>> paths, String field) {
    Set<List<String>> fields =
        paths.stream()
            .map(path -> Stream.concat(path.stream(), Stream.of(field)).toList())
            .collect(Collectors.toSet());
    named.addAll(fields);
    return fields;
  }

  private Set<List<String>> test(Set<List<String>> fields) {
    tested.addAll(fields);
    return fields;
  }

  private Set<List<String>> use(Set<List<String>> paths) {
    whole.addAll(paths);
    return Set.of();
  }

  private Set<List<String>> call(CelExpr.CelCall call, Map<String, Set<List<String>>> scope) {
    Set<List<String>> operands =
        visitAll(Stream.concat(call.target().stream(), call.args().stream()), scope);
    boolean constant =
        call.args().stream().anyMatch(one -> one.getKind() == CelExpr.ExprKind.Kind.CONSTANT);
    return switch (call.function()) {
      case "_[_]", "_[?_]", "_?._" ->
          constant
              ? FieldCheck.text(call.args().get(1))
                  .map(field -> select(operands, field))
                  .map(fields -> call.function().contains("?") ? test(fields) : fields)
                  .orElse(operands)
              : use(operands);
      case "@in" -> {
        FieldCheck.text(call.args().get(0)).ifPresent(field -> test(select(operands, field)));
        yield use(operands);
      }
      case "_+_", "_?_:_", "or", "orValue", "value" -> operands;
      case "_==_", "_!=_" -> constant ? Set.of() : use(operands);
      case "size" -> use(Sets.filter(operands, List::isEmpty));
      case "hasValue" -> Set.of();
      default -> use(operands);
    };
  }

  private Set<List<String>> comprehension(
      CelExpr.CelComprehension loop, Map<String, Set<List<String>>> scope) {
    Map<String, Set<List<String>>> inner = new HashMap<>(scope);
    inner.put(loop.iterVar(), visit(loop.iterRange(), scope));
    inner.put(loop.accuVar(), visit(loop.accuInit(), scope));
    inner.put(loop.accuVar(), visit(loop.loopStep(), inner));
    return visit(loop.result(), inner);
  }
}
