package io.byssus.signals.state;

import io.byssus.expressions.CelExpression;
import io.byssus.expressions.CostBudget;
import io.byssus.expressions.JsonValues;
import io.byssus.expressions.LongListExpression;
import io.byssus.replayer.streams.Keys;
import io.byssus.signals.spec.SignalSpec;
import io.byssus.signals.state.Section.Entry;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Computes {@code value} of a join: at once for a short list {@code joined}, and by a {@link Scan}
 * for a long one.
 */
final class JoinedValue {
  private final CelExpression expression;
  private final LongListExpression longList;

  JoinedValue(SignalSpec spec) {
    expression = new CelExpression(spec.value(), List.of(CelExpression.EVENT, SignalSpec.JOINED));
    longList = new LongListExpression(expression, SignalSpec.JOINED);
  }

  /**
   * The value of an event with all its joined entries.
   *
   * @throws IllegalArgumentException if it has none
   */
  Object of(Object event, List<Entry> entries, Step step) {
    List<Object> joined = entries.stream().map(JoinedValue::decode).toList();
    Map<String, Object> variables = Map.of(CelExpression.EVENT, event, SignalSpec.JOINED, joined);
    return charged(budget -> expression.evaluate(variables, budget), step);
  }

  /**
   * Starts to compute the value of an event with the entries from {@code from} up to, but not
   * including, {@code to}.
   *
   * @param identity changes if the event does
   */
  Scan scan(byte[] identity, Object event, byte[] from, byte[] to) {
    return new Scan(identity, longList.start(Map.of(CelExpression.EVENT, event)), from, to);
  }

  private static Object decode(Entry joined) {
    return JsonValues.readWrapped(joined.value()).get(CelExpression.EVENT);
  }

  private static Object charged(Function<CostBudget, Object> evaluation, Step step) {
    CostBudget budget = CelExpression.newBudget();
    try {
      return evaluation.apply(budget);
    } finally {
      step.spendOnExpression(budget.spent());
    }
  }

  /**
   * An evaluation that takes several steps. It is held only in memory, and starts again if the task
   * moves. If the entries change meanwhile, the join's backlog has the event computed again.
   */
  static final class Scan {
    private final byte[] identity;
    private final LongListExpression.Evaluation evaluation;
    private final byte[] from;
    private byte[] to;
    private byte[] next;

    private Scan(
        byte[] identity, LongListExpression.Evaluation evaluation, byte[] from, byte[] to) {
      this.identity = identity;
      this.evaluation = evaluation;
      this.from = from;
      this.to = to;
      this.next = from;
    }

    boolean isOf(byte[] otherIdentity) {
      return Arrays.equals(identity, otherIdentity);
    }

    /** Reads entries as far as the budget allows; returns whether the value is ready. */
    boolean advance(Section joined, Step step) {
      while (!evaluation.isDone()) {
        for (Entry entry : joined.range(next, to)) {
          if (step.mustYield()) {
            return false;
          }
          step.spendOnExpression(evaluation.add(() -> decode(entry), entry.value().length));
          step.spend(entry.value().length);
          next = Keys.after(entry.key());
        }
        evaluation.endPass();
        // Later passes leave out the entries that are appended meanwhile.
        to = next;
        next = from;
      }
      return true;
    }

    /** As {@link JoinedValue#of}. */
    Object value(Step step) {
      return charged(evaluation::result, step);
    }
  }
}
