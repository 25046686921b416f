package io.byssus.expressions;

import com.google.common.base.Suppliers;
import com.google.common.base.Throwables;
import com.google.common.collect.Maps;
import io.byssus.expressions.ListOperands.Operand;
import io.byssus.expressions.ListOperands.Use;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Evaluates an expression over a list that is too long for memory or for one call. The caller
 * supplies the items one at a time and can pause between them.
 *
 * <p>Each of the {@link ListOperands} is condensed into a {@link StandIn}, over which CEL evaluates
 * the rest. One pass over the list serves all operands, except that one which depends on another,
 * as in {@code joined[size(joined) - 1]}, needs a later pass. Thread-safe.
 */
public final class LongListExpression {
  /** The limit of an operand that is needed as a whole. It takes up to ten times that in memory. */
  private static final int MAX_WHOLE_BYTES = 8 << 20;

  /** Each item adds this to the cost limit of an operand, and a step for each of its bytes. */
  private static final int STEPS_PER_ITEM = 1_000;

  private final String list;
  private final CelExpression rest;
  private final List<Operand> operands;

  /**
   * Prepares an expression whose variable {@code list} is the long list. {@code rewrite} is applied
   * to each part, because it would hide the list's uses.
   */
  public LongListExpression(
      CelExpression expression, String list, UnaryOperator<CelExpression> rewrite) {
    ListOperands split = new ListOperands(expression, list, rewrite);
    this.list = list;
    this.rest = split.rest();
    this.operands = split.operands();
  }

  /** Starts an evaluation with the other variables. */
  public Evaluation start(Map<String, ?> variables) {
    return new Evaluation(variables);
  }

  /**
   * Until it {@link #isDone}, {@link #add} all items in their order and call {@link #endPass}. For
   * one thread.
   */
  public final class Evaluation {
    private final Map<String, Supplier<?>> values = new HashMap<>();
    private final Map<String, Object> variables = Maps.transformValues(values, Supplier::get);
    private final List<Operand> waiting = new ArrayList<>(operands);
    private final List<Reader> readers = new ArrayList<>();
    private final List<IllegalArgumentException> failures = new ArrayList<>();

    private Evaluation(Map<String, ?> given) {
      given.forEach((name, value) -> values.put(name, () -> value));
      endPass();
    }

    /** Whether no further pass is needed. */
    public boolean isDone() {
      return readers.isEmpty();
    }

    /**
     * Adds the next item.
     *
     * @param item decodes it; called only if it is needed
     * @param bytes its size as JSON
     * @return the steps that this took
     */
    public long add(Supplier<Object> item, int bytes) {
      long steps = 0;
      for (Reader reader : readers) {
        steps += reader.add(Suppliers.memoize(item::get), bytes);
      }
      return steps;
    }

    /** Ends a pass after the last item. */
    public void endPass() {
      readers.forEach(reader -> values.put(reader.operand.name(), reader::result));
      readers.clear();
      List<Operand> ready =
          waiting.stream().filter(one -> values.keySet().containsAll(one.needs())).toList();
      waiting.removeAll(ready);
      ready.forEach(operand -> readers.add(new Reader(operand)));
    }

    /** As {@link CelExpression#evaluate(Map, CostBudget)}, once it {@link #isDone}. */
    public Object result(CostBudget budget) {
      try {
        return rest.evaluate(variables, budget);
      } catch (IllegalArgumentException e) {
        List<Throwable> causes = Throwables.getCausalChain(e);
        throw failures.stream().filter(causes::contains).findFirst().orElse(e);
      }
    }

    /** Computes one operand. Its failure counts only if the expression reads it. */
    private final class Reader {
      private final Operand operand;
      private final CostBudget budget = CelExpression.newBudget();
      private StandIn standIn;
      private IllegalArgumentException failure;
      private long readBytes;
      private long keptBytes;

      Reader(Operand operand) {
        this.operand = operand;
        this.standIn =
            switch (operand.use()) {
              case INDEX -> new StandIn.OneItem(index());
              case FIRST -> new StandIn.OneItem(0);
              case LAST -> new StandIn.OneItem(Long.MAX_VALUE);
              case SUM -> new StandIn.SameSum();
              case TEST -> new StandIn.Witnesses(this::test);
              case WHOLE -> new StandIn.Whole();
            };
      }

      private long index() {
        try {
          Object index = operand.argument().orElseThrow().evaluate(variables);
          return index instanceof Number number ? number.longValue() : 0;
        } catch (IllegalArgumentException e) {
          // The rest of the expression computes the index again, and reports this.
          return 0;
        }
      }

      private boolean test(Object item) {
        values.put(operand.name(), () -> List.of(item));
        return operand.argument().orElseThrow().holds(variables, budget);
      }

      long add(Supplier<Object> item, int bytes) {
        if (failure != null) {
          return 0;
        }
        budget.refill(STEPS_PER_ITEM + bytes);
        long before = budget.spent();
        readBytes += bytes;
        try {
          if (operand.items().isEmpty()) {
            keep(item, bytes);
          } else {
            values.put(list, () -> List.of(item.get()));
            for (Object derived : (List<?>) operand.items().get().evaluate(variables, budget)) {
              keep(() -> derived, CostModel.itemSize(derived, MAX_WHOLE_BYTES));
            }
          }
        } catch (IllegalArgumentException e) {
          failure = e;
          failures.add(e);
          standIn = null;
        }
        return budget.spent() - before;
      }

      private void keep(Supplier<Object> item, long bytes) {
        keptBytes += bytes;
        if (operand.use() == Use.WHOLE && Math.min(readBytes, keptBytes) > MAX_WHOLE_BYTES) {
          throw new IllegalArgumentException(
              ("the expression would load more than %d bytes of the list %s into memory; instead of"
                      + " using the whole list, apply filter, size, sum, exists, all or the 'in'"
                      + " operator to it, or select one element by index")
                  .formatted(MAX_WHOLE_BYTES, list));
        }
        standIn.add(item);
      }

      List<?> result() {
        if (failure != null) {
          throw failure;
        }
        return standIn.list();
      }
    }
  }
}
