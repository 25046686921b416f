package io.byssus.expressions;

import com.google.protobuf.NullValue;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.navigation.CelNavigableExpr;
import dev.cel.runtime.CelEvaluationListener;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the operations that fail in one evaluation of a condition. CEL throws only one of several
 * failures, without its operands, and reports to a listener only the operations that succeed. An
 * operation has therefore failed if its result does not directly follow that of its last operand.
 */
final class FailureTrace implements CelEvaluationListener {
  private static final Set<String> LOGICAL = Set.of("_&&_", "_||_");

  private final boolean absentIsNull;
  private final Map<Long, CelExpr> parents = new HashMap<>();
  private final Map<Long, Object> values = new HashMap<>();

  /** The operation whose result must come next; null if there is none. */
  private CelExpr due;

  private boolean failedOnNull;
  private boolean failedOtherwise;

  /**
   * @param absentIsNull whether a field or item that is absent counts as a null operand
   */
  FailureTrace(CelExpr condition, boolean absentIsNull) {
    this.absentIsNull = absentIsNull;
    CelNavigableExpr.fromExpr(condition)
        .allNodes()
        .forEach(node -> node.parent().ifPresent(parent -> parents.put(node.id(), parent.expr())));
  }

  @Override
  public void callback(CelExpr expr, Object value) {
    if (due != null && due.id() != expr.id()) {
      failed(hasNullOperand(due));
    }
    due = null;
    values.put(expr.id(), value);
    CelExpr parent = parents.get(expr.id());
    if (parent == null || isCondition(expr, parent)) {
      // A loop passes the failure of an earlier element on as a value.
      if (!(value instanceof Boolean || value instanceof Exception)) {
        failed(value instanceof NullValue);
      }
    } else if (parent.comprehensionOrDefault().iterRange().equals(expr)) {
      if (!(value instanceof List || value instanceof Map)) {
        failed(value instanceof NullValue);
      }
    } else if (operands(parent).reduce((first, next) -> next).filter(expr::equals).isPresent()) {
      due = parent;
    }
  }

  /** Whether an operation has failed, and each one that failed had a null operand. */
  boolean failedOnlyOnNull() {
    if (due != null) {
      failed(hasNullOperand(due));
    }
    return failedOnNull && !failedOtherwise;
  }

  private void failed(boolean onNull) {
    failedOnNull |= onNull;
    failedOtherwise |= !onNull;
  }

  private boolean hasNullOperand(CelExpr operation) {
    if (absentIsNull && selectsAbsent(operation)) {
      return true;
    }
    boolean joins = operation.callOrDefault().function().equals("join");
    return operands(operation)
        .map(operand -> values.get(operand.id()))
        .flatMap(value -> joins && value instanceof List<?> list ? list.stream() : Stream.of(value))
        .anyMatch(NullValue.class::isInstance);
  }

  /**
   * A selection from a map, or a whole number as the index of a list, fails for no other reason.
   */
  private boolean selectsAbsent(CelExpr operation) {
    if (operation.getKind() != CelExpr.ExprKind.Kind.SELECT
        && !operation.callOrDefault().function().equals("_[_]")) {
      return false;
    }
    List<Object> operands = operands(operation).map(operand -> values.get(operand.id())).toList();
    return operands.get(0) instanceof Map
        || (operands.get(0) instanceof List && operands.get(operands.size() - 1) instanceof Long);
  }

  private static boolean isCondition(CelExpr operand, CelExpr operation) {
    CelExpr.CelCall call = operation.callOrDefault();
    return LOGICAL.contains(call.function())
        || (call.function().equals("_?_:_") && call.args().get(0).equals(operand));
  }

  private static Stream<CelExpr> operands(CelExpr operation) {
    return switch (operation.getKind()) {
      case SELECT -> Stream.of(operation.select().operand());
      case CALL ->
          Stream.concat(operation.call().target().stream(), operation.call().args().stream());
      default -> Stream.empty();
    };
  }
}
