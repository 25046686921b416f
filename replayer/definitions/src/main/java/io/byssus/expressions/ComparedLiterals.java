package io.byssus.expressions;

import dev.cel.common.ast.CelExpr;
import dev.cel.common.navigation.CelNavigableExpr;
import java.util.List;
import java.util.stream.Stream;

/** Finds the names that an expression expects a variable to have, so that they can be checked. */
public final class ComparedLiterals {
  private ComparedLiterals() {}

  /** The string literals that an expression compares a variable with, by ==, != or in. */
  public static List<String> of(CelExpression expression, String variable) {
    List<CelExpr> nodes =
        CelNavigableExpr.fromExpr(expression.syntax().getExpr())
            .allNodes()
            .map(CelNavigableExpr::expr)
            .toList();
    if (nodes.stream().anyMatch(node -> node.comprehensionOrDefault().iterVar().equals(variable))) {
      // The name can mean the loop's variable.
      return List.of();
    }
    return nodes.stream()
        .map(CelExpr::callOrDefault)
        .filter(call -> List.of("_==_", "_!=_", "@in").contains(call.function()))
        .filter(
            call ->
                call.args().stream()
                    .anyMatch(one -> CelExpression.path(one).equals(List.of(variable))))
        .flatMap(call -> call.args().stream())
        .flatMap(one -> Stream.concat(Stream.of(one), one.listOrDefault().elements().stream()))
        .flatMap(one -> FieldCheck.text(one).stream())
        .distinct()
        .toList();
  }
}
