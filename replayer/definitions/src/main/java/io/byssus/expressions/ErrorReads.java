package io.byssus.expressions;

import com.google.common.base.Ascii;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.ast.CelExpr.ExprKind.Kind;
import dev.cel.common.navigation.CelNavigableExpr;
import dev.cel.runtime.CelEvaluationListener;
import io.byssus.model.ErrorValue;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Fails each part of an expression whose value is an {@link ErrorValue}. CEL then decides whether
 * the result needs that part: {@code true || row.large == ''} does not.
 */
final class ErrorReads {
  private static final Set<String> SELECTIONS = Set.of("_[_]", "_[?_]", "_?._");

  private static final Set<String> COMPARISONS = Set.of("_==_", "_!=_", "@in");
  private static final Set<String> AGGREGATIONS = Set.of("sum", "join");

  private static final int MAX_QUOTED_CHARACTERS = 200;

  private final String text;

  /** The ids of the operands whose items are walked. */
  private final Set<Long> walked = new HashSet<>();

  /** The ids of the second operands of {@code in}. Only the keys of a map are searched. */
  private final Set<Long> searched = new HashSet<>();

  /** By the id of an operand, the field that is selected from it. */
  private final Map<Long, String> selected = new HashMap<>();

  ErrorReads(String text, CelExpr root) {
    this.text = text;
    for (var node : CelNavigableExpr.fromExpr(root).allNodes().toList()) {
      CelExpr.CelCall call = node.expr().callOrDefault();
      if (node.getKind() == Kind.SELECT) {
        selected.put(node.expr().select().operand().id(), node.expr().select().field());
      } else if (SELECTIONS.contains(call.function())) {
        FieldCheck.text(call.args().get(1))
            .ifPresent(field -> selected.put(call.args().get(0).id(), field));
      } else if (COMPARISONS.contains(call.function())) {
        addCompared(call);
      } else if (AGGREGATIONS.contains(call.function())) {
        call.target().ifPresent(list -> walked.add(list.id()));
        call.args().forEach(list -> walked.add(list.id()));
      }
    }
  }

  /** A constant is a scalar, so it differs from a list or map whatever these contain. */
  private void addCompared(CelExpr.CelCall call) {
    boolean searches = call.function().equals("@in");
    if (searches || call.args().stream().noneMatch(one -> one.getKind() == Kind.CONSTANT)) {
      call.args().forEach(operand -> walked.add(operand.id()));
    }
    if (searches) {
      searched.add(call.args().get(1).id());
    }
  }

  /** The error value that was read, or else one that names the expression. */
  ErrorValue valueAfter(IllegalArgumentException failure) {
    return failure instanceof ErrorValueException read
        ? read.error()
        : new ErrorValue(
            ErrorValue.EVALUATION_FAILED,
            Ascii.truncate(text, MAX_QUOTED_CHARACTERS, "...")
                + " failed on a row; 'byssus describe' shows the reason");
  }

  /** Observes one evaluation, together with {@code next}. */
  Listener listener(CelEvaluationListener next) {
    return new Listener(next);
  }

  final class Listener implements CelEvaluationListener {
    private final CelEvaluationListener next;
    private ErrorValueException first;

    private Listener(CelEvaluationListener next) {
      this.next = next;
    }

    @Override
    public void callback(CelExpr expr, Object value) {
      // First, because it limits the size of the values that are searched here.
      next.callback(expr, value);
      Object read = value instanceof Optional<?> optional ? optional.orElse(null) : value;
      if (ErrorValue.is(read)) {
        if (!selectsKnownMember(expr, (Map<?, ?>) read)) {
          fail(ErrorValue.of(read).orElseThrow());
        }
      } else if ((read instanceof List || (read instanceof Map && !searched.contains(expr.id())))
          && walked.contains(expr.id())) {
        ErrorValue.find(read).ifPresent(this::fail);
      }
    }

    private void fail(ErrorValue error) {
      if (first == null) {
        first = new ErrorValueException(text, error);
      }
      throw first;
    }

    private boolean selectsKnownMember(CelExpr operand, Map<?, ?> error) {
      String field = selected.get(operand.id());
      return field != null && ErrorValue.knows(error, field);
    }

    /** The first read of an error value, if there was one. */
    Optional<ErrorValueException> failure() {
      return Optional.ofNullable(first);
    }
  }
}
