package io.byssus.expressions;

import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.ast.CelExpr.CelCall;
import dev.cel.common.ast.CelExpr.ExprKind.Kind;
import dev.cel.common.navigation.CelNavigableAst;
import dev.cel.common.navigation.CelNavigableExpr;
import dev.cel.common.values.CelByteString;
import dev.cel.runtime.CelEvaluationListener;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Counts the steps of an evaluation. Every operation is one step. One that walks or copies a value
 * also pays for the value's size, before it runs, so that neither loops nor values that double with
 * each operation escape the limit.
 */
final class CostModel {
  /** Sizes are in characters; an item of a list or map counts as {@link #ITEM_SIZE} of them. */
  private static final int SIZE_PER_STEP = 128;

  private static final int ITEM_SIZE = 16;

  /** An operation that fails builds an exception, and is not reported to the listener. */
  private static final int STEPS_PER_FAILURE = 100;

  private static final Set<String> WALK_OPERANDS = Set.of("_==_", "_!=_", "_+_", "@in", "sum");

  /** The work, or the result, grows with the product of the operands' sizes. */
  private static final Set<String> MULTIPLY_OPERANDS =
      Set.of("replace", "join", "split", "matches", "indexOf", "lastIndexOf");

  /** A repeated group of a regular expression; nested ones multiply. */
  private static final Pattern REPEATED_GROUP = Pattern.compile("\\)\\{(?:\\d*,)?(\\d{1,4}),?}");

  private static final Pattern REPEAT = Pattern.compile("\\{(?:\\d*,)?(\\d{1,4}),?}");

  private final Set<Long> walked = new HashSet<>();
  private final Set<Long> searched = new HashSet<>();
  private final Set<Long> patterns = new HashSet<>();

  /** The first operand of a multiplying call, by each of its other operands. */
  private final Map<Long, Long> firstOperands = new HashMap<>();

  /** Operations whose failure CEL may discard, and the operation that runs after each. */
  private final Map<Long, Long> successors = new HashMap<>();

  private final Set<Long> afterFallible = new HashSet<>();
  private boolean hasLoop;

  CostModel(CelAbstractSyntaxTree syntax) {
    CelNavigableAst.fromAst(syntax)
        .getRoot()
        .allNodes()
        .map(CelNavigableExpr::expr)
        .forEach(this::add);
  }

  private void add(CelExpr node) {
    switch (node.getKind()) {
      case COMPREHENSION -> {
        hasLoop = true;
        addFallible(node.comprehension().accuInit(), node.comprehension().loopCondition());
        addFallible(node.comprehension().loopStep(), node.comprehension().loopCondition());
      }
      case LIST, MAP -> walked.add(node.id());
      case CALL -> addCall(node, node.call());
      default -> {}
    }
  }

  private void addFallible(CelExpr fallible, CelExpr successor) {
    successors.put(fallible.id(), successor.id());
    afterFallible.add(successor.id());
  }

  private void addCall(CelExpr node, CelCall call) {
    if (call.function().equals("_||_") || call.function().equals("_&&_")) {
      addFallible(call.args().get(0), node);
    } else if (call.function().equals("@in")) {
      searched.add(call.args().get(1).id());
    } else if (WALK_OPERANDS.contains(call.function())) {
      // Appending to the accumulator of map() or filter() does not copy it.
      call.args().stream().filter(one -> !isAccumulator(one)).forEach(one -> walked.add(one.id()));
    } else if (MULTIPLY_OPERANDS.contains(call.function())) {
      List<CelExpr> others =
          call.args().subList(call.target().isPresent() ? 0 : 1, call.args().size());
      long first = call.target().orElseGet(() -> call.args().get(0)).id();
      walked.add(first);
      others.forEach(other -> firstOperands.put(other.id(), first));
      if (call.function().equals("matches")) {
        patterns.add(others.get(0).id());
      }
    }
  }

  private static boolean isAccumulator(CelExpr node) {
    return node.getKind() == Kind.IDENT && node.ident().name().equals("@result");
  }

  /** Whether the cost is at most the size of the expression times that of its input. */
  boolean isLinear() {
    return !hasLoop && firstOperands.isEmpty();
  }

  /** Returns a listener for one evaluation. */
  CelEvaluationListener charge(CostBudget budget) {
    Map<Long, Long> sizes = new HashMap<>();
    Set<Long> precededBySuccess = new HashSet<>();
    return (node, value) -> {
      Long id = node.id();
      long size = 0;
      if (walked.contains(id) || (value instanceof List && searched.contains(id))) {
        size = size(value, budget.remaining() * SIZE_PER_STEP);
        sizes.put(id, size);
      } else if (value instanceof String text) {
        size = text.length();
      }
      long steps =
          afterFallible.contains(id) && !precededBySuccess.remove(id) ? STEPS_PER_FAILURE : 1;
      Long successor = successors.get(id);
      if (successor != null) {
        precededBySuccess.add(successor);
      }
      Long first = firstOperands.get(id);
      if (first != null && value instanceof String text) {
        size *= Math.max(1, sizes.getOrDefault(first, 1L));
        // A pattern is compiled for each call.
        steps += patterns.contains(id) ? text.length() + repetitions(text) : 0;
      }
      budget.spend(steps + size / SIZE_PER_STEP);
    };
  }

  /** An upper bound of how often a regular expression repeats one of its parts. */
  private static long repetitions(String pattern) {
    if (pattern.indexOf('{') < 0) {
      return 0;
    }
    double count =
        REPEAT
            .matcher(pattern)
            .results()
            .mapToInt(m -> Integer.parseInt(m.group(1)))
            .max()
            .orElse(0);
    for (Matcher group = REPEATED_GROUP.matcher(pattern); group.find(); ) {
      count *= Math.max(1, Integer.parseInt(group.group(1)));
    }
    return (long) Math.min(count, Integer.MAX_VALUE);
  }

  /** Stops counting above {@code max}, since a value may hold the same list many times. */
  private static long size(Object value, long max) {
    if (value instanceof String text) {
      return text.length();
    }
    if (value instanceof CelByteString bytes) {
      return bytes.size();
    }
    if (value instanceof Optional<?> optional) {
      return size(optional.orElse(null), max);
    }
    long size = 0;
    if ((value instanceof Map<?, ?> map ? map.values() : value) instanceof Collection<?> items) {
      for (Object item : items) {
        size += ITEM_SIZE + size(item, max - size);
        if (size > max + SIZE_PER_STEP) {
          break;
        }
      }
    }
    return size;
  }
}
