package io.byssus.expressions;

import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.ast.CelExpr.CelComprehension;
import dev.cel.common.ast.CelExpr.ExprKind.Kind;
import dev.cel.common.ast.CelMutableExpr;
import dev.cel.common.ast.CelMutableExpr.CelMutableIdent;
import dev.cel.common.ast.CelMutableExprConverter;
import dev.cel.common.ast.CelReference;
import dev.cel.common.navigation.CelNavigableAst;
import dev.cel.common.navigation.CelNavigableExpr;
import dev.cel.common.navigation.CelNavigableMutableExpr;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Splits an expression at the uses of a list variable. An operand is the variable followed by any
 * number of {@code filter} and {@code map}, so it can be computed one item at a time. In the rest
 * of the expression, a variable of its own stands for each operand.
 */
final class ListOperands {
  private final CelExpression source;
  private final UnaryOperator<CelExpression> rewrite;
  private final CelAbstractSyntaxTree syntax;
  private final Map<Long, CelNavigableExpr> operands = new LinkedHashMap<>();
  private final Map<Long, CelReference> references;

  /** What the operation that receives an operand needs of it. */
  enum Use {
    /** Its length, and at most the item at {@link Operand#argument}. */
    INDEX,
    /** Its length and its first item. */
    FIRST,
    /** Its length and its last item. */
    LAST,
    SUM,
    /** Whether none, one or more of its items pass the test {@link Operand#argument}. */
    TEST,
    /** All items. */
    WHOLE
  }

  /**
   * One use of the list.
   *
   * @param name the variable that stands for it
   * @param items computes it from the list; empty if it is the list itself
   * @param needs the names of the operands that {@code items} and {@code argument} read
   */
  record Operand(
      String name,
      Optional<CelExpression> items,
      Use use,
      Optional<CelExpression> argument,
      Set<String> needs) {}

  ListOperands(CelExpression source, String list, UnaryOperator<CelExpression> rewrite) {
    this.rewrite = rewrite;
    this.source = source;
    this.syntax = source.syntax();
    this.references = new HashMap<>(syntax.getReferenceMap());
    CelNavigableAst.fromAst(syntax)
        .getRoot()
        .allNodes()
        .filter(node -> node.getKind() == Kind.IDENT && node.expr().ident().name().equals(list))
        .filter(node -> binder(node).isEmpty())
        .map(ListOperands::extend)
        .forEach(operand -> operands.put(operand.id(), operand));
    for (long id : operands.keySet()) {
      references.put(id, CelReference.newBuilder().setName(name(id)).build());
    }
  }

  /** The expression over the operands' variables. */
  CelExpression rest() {
    return compile(replaceOperands(syntax.getExpr(), true));
  }

  List<Operand> operands() {
    return operands.values().stream().map(this::describe).toList();
  }

  private static String name(long id) {
    return "@list" + id;
  }

  private static CelNavigableExpr extend(CelNavigableExpr list) {
    return list.parent()
        .filter(parent -> loopsOver(parent.expr(), list) && isClosed(parent))
        .filter(loop -> loop.expr().comprehension().accuInit().getKind() == Kind.LIST)
        .map(ListOperands::extend)
        .orElse(list);
  }

  private static boolean loopsOver(CelExpr parent, CelNavigableExpr list) {
    return parent.getKind() == Kind.COMPREHENSION
        && parent.comprehension().iterRange().id() == list.id();
  }

  private Operand describe(CelNavigableExpr list) {
    CelNavigableExpr parent = list.parent().orElse(null);
    Use use = parent == null ? Use.WHOLE : use(parent, list);
    Optional<CelExpr> items =
        Optional.of(list.expr())
            .filter(expr -> expr.getKind() != Kind.IDENT)
            .map(expr -> replaceOperands(expr, false));
    Optional<CelExpr> argument =
        switch (use) {
          case INDEX -> Optional.of(replaceOperands(parent.expr().call().args().get(1), true));
          case TEST -> Optional.of(replaceOperands(parent.expr(), true));
          default -> Optional.empty();
        };
    Set<String> needs =
        Stream.concat(items.stream(), argument.stream())
            .flatMap(expr -> CelNavigableExpr.fromExpr(expr).allNodes())
            .filter(node -> node.id() != list.id() && operands.containsKey(node.id()))
            .map(node -> name(node.id()))
            .collect(Collectors.toUnmodifiableSet());
    return new Operand(
        name(list.id()), items.map(this::compile), use, argument.map(this::compile), needs);
  }

  private static Use use(CelNavigableExpr parent, CelNavigableExpr list) {
    if (loopsOver(parent.expr(), list)) {
      // A closed filter or map would be part of the operand: this is exists, all or exists_one.
      return isClosed(parent) ? Use.TEST : Use.WHOLE;
    }
    if (parent.getKind() != Kind.CALL) {
      return Use.WHOLE;
    }
    List<CelExpr> arguments = parent.expr().call().args();
    return switch (parent.expr().call().function()) {
      case "size", "first" -> Use.FIRST;
      case "last" -> Use.LAST;
      case "sum" -> Use.SUM;
      case "_[_]", "_[?_]" ->
          arguments.get(0).id() == list.id() && isClosed(parent) ? Use.INDEX : Use.WHOLE;
      case "@in" -> arguments.get(1).id() == list.id() && isClosed(parent) ? Use.TEST : Use.WHOLE;
      default -> Use.WHOLE;
    };
  }

  /** Whether it reads no variable of a loop around it. */
  private static boolean isClosed(CelNavigableExpr expr) {
    Set<Long> inside = expr.allNodes().map(CelNavigableExpr::id).collect(Collectors.toSet());
    return expr.allNodes()
        .filter(node -> node.getKind() == Kind.IDENT)
        .flatMap(variable -> binder(variable).stream())
        .allMatch(inside::contains);
  }

  /** The id of the loop that declares a variable; empty if the caller supplies it. */
  private static Optional<Long> binder(CelNavigableExpr variable) {
    String name = variable.expr().ident().name();
    for (CelNavigableExpr at = variable; at.parent().isPresent(); at = at.parent().get()) {
      CelExpr parent = at.parent().get().expr();
      if (parent.getKind() == Kind.COMPREHENSION) {
        CelComprehension loop = parent.comprehension();
        boolean inBody = at.id() != loop.iterRange().id() && at.id() != loop.accuInit().id();
        if (inBody && (name.equals(loop.iterVar()) || name.equals(loop.accuVar()))) {
          return Optional.of(parent.id());
        }
      }
    }
    return Optional.empty();
  }

  private CelExpr replaceOperands(CelExpr expr, boolean includingRoot) {
    CelMutableExpr copy = CelMutableExprConverter.fromCelExpr(expr);
    CelNavigableMutableExpr.fromExpr(copy)
        .allNodes()
        .map(CelNavigableMutableExpr::expr)
        .filter(node -> operands.containsKey(node.id()))
        .filter(node -> includingRoot || node.id() != expr.id())
        .toList()
        .forEach(node -> node.setIdent(CelMutableIdent.create(name(node.id()))));
    return CelMutableExprConverter.fromMutableExpr(copy);
  }

  private CelExpression compile(CelExpr expr) {
    return rewrite.apply(
        source.withSyntax(
            CelAbstractSyntaxTree.newCheckedAst(
                expr, syntax.getSource(), references, syntax.getTypeMap())));
  }
}
