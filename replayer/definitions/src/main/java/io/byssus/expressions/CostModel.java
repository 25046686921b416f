package io.byssus.expressions;

import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.ast.CelExpr.CelCall;
import dev.cel.common.ast.CelExpr.ExprKind.Kind;
import dev.cel.common.navigation.CelNavigableAst;
import dev.cel.common.navigation.CelNavigableExpr;
import dev.cel.common.values.CelByteString;
import dev.cel.runtime.CelEvaluationListener;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Counts the steps of an evaluation. Every operation is one step. One that walks or copies a value
 * also pays for the value's size, before it runs, so that neither loops nor values that double with
 * each operation escape the limit.
 */
final class CostModel {
  /** Sizes are in characters; an item of a list or map counts as {@link #ITEM_SIZE} of them. */
  private static final int SIZE_PER_STEP = 64;

  private static final int ITEM_SIZE = 32;

  /** An operation that fails builds an exception, and is not reported to the listener. */
  private static final int STEPS_PER_FAILURE = 100;

  private static final Set<String> WALK_OPERANDS = Set.of("_==_", "_!=_", "_+_", "sum");

  /** The work, or the result, grows with the product of the operands' sizes. */
  private static final Set<String> MULTIPLY_OPERANDS =
      Set.of("replace", "join", "split", "matches", "indexOf", "lastIndexOf");

  /** A repeated group of a regular expression; nested ones multiply. */
  private static final Pattern REPEATED_GROUP = Pattern.compile("\\)\\{(?:\\d*,)?(\\d{1,4}),?}");

  private static final Pattern REPEAT = Pattern.compile("\\{(?:\\d*,)?(\\d{1,4}),?}");

  /** By the ids of the expression's operations. */
  private final Rule[] rules;

  private boolean linear = true;

  /** What an operation pays for beyond its one step. */
  private static final class Rule {
    boolean walked;
    boolean searched;
    boolean pattern;

    /** It runs after an operation whose failure CEL may discard. */
    boolean afterFallible;

    /** For such a fallible operation, the id of the one after it; else 0. */
    int successor;

    /** For an operand of a multiplying call, the id of the call's first operand; else 0. */
    int firstOperand;
  }

  CostModel(CelAbstractSyntaxTree syntax) {
    List<CelExpr> nodes =
        CelNavigableAst.fromAst(syntax).getRoot().allNodes().map(CelNavigableExpr::expr).toList();
    rules = new Rule[(int) nodes.stream().mapToLong(CelExpr::id).max().orElseThrow() + 1];
    Arrays.setAll(rules, id -> new Rule());
    nodes.forEach(this::add);
  }

  private Rule rule(CelExpr node) {
    return rules[(int) node.id()];
  }

  private void add(CelExpr node) {
    switch (node.getKind()) {
      case COMPREHENSION -> {
        linear = false;
        addFallible(node.comprehension().accuInit(), node.comprehension().loopCondition());
        addFallible(node.comprehension().loopStep(), node.comprehension().loopCondition());
      }
      case LIST, MAP -> rule(node).walked = true;
      case CALL -> addCall(node, node.call());
      default -> {}
    }
  }

  private void addFallible(CelExpr fallible, CelExpr successor) {
    rule(fallible).successor = (int) successor.id();
    rule(successor).afterFallible = true;
  }

  private void addCall(CelExpr node, CelCall call) {
    List<CelExpr> operands = Stream.concat(call.target().stream(), call.args().stream()).toList();
    if (call.function().equals("_||_") || call.function().equals("_&&_")) {
      addFallible(operands.get(0), node);
    } else if (call.function().equals("@in")) {
      rule(operands.get(1)).searched = true;
    } else if (WALK_OPERANDS.contains(call.function())) {
      // Appending to the accumulator of map() or filter() does not copy it.
      operands.forEach(operand -> rule(operand).walked = !isAccumulator(operand));
    } else if (MULTIPLY_OPERANDS.contains(call.function())) {
      linear = false;
      rule(operands.get(0)).walked = true;
      for (CelExpr other : operands.subList(1, operands.size())) {
        rule(other).firstOperand = (int) operands.get(0).id();
        rule(other).pattern = call.function().equals("matches");
      }
    }
  }

  static boolean isAccumulator(CelExpr node) {
    return node.getKind() == Kind.IDENT && node.ident().name().equals("@result");
  }

  /** Whether the cost is at most the size of the expression times that of its input. */
  boolean isLinear() {
    return linear;
  }

  /** Returns a listener for one evaluation. */
  CelEvaluationListener charge(CostBudget budget) {
    long[] sizes = new long[rules.length];
    boolean[] afterSuccess = new boolean[rules.length];
    return (node, value) -> {
      int id = (int) node.id();
      Rule rule = rules[id];
      long steps = (rule.afterFallible && !afterSuccess[id]) ? STEPS_PER_FAILURE : 1;
      afterSuccess[id] = false;
      afterSuccess[rule.successor] = true;
      boolean sized =
          rule.walked || value instanceof String || (rule.searched && value instanceof List);
      long size = sized ? size(value, budget.remaining() * SIZE_PER_STEP) : 0;
      sizes[id] = size;
      if (rule.firstOperand != 0 && value instanceof String text) {
        size *= Math.max(1, sizes[rule.firstOperand]);
        // A pattern is compiled for each call.
        steps += rule.pattern ? text.length() + repetitions(text) : 0;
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

  /** The size of a value as an item of a list; may stop counting above {@code max}. */
  static long itemSize(Object value, long max) {
    return ITEM_SIZE + size(value, max);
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
