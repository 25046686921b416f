package io.byssus.signals.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.engine.streams.Keys;
import io.byssus.expressions.CelExpression;
import io.byssus.expressions.CostBudget;
import io.byssus.expressions.JsonValues;
import io.byssus.expressions.LongListExpression;
import io.byssus.expressions.ValueType;
import io.byssus.model.ErrorValue;
import io.byssus.signals.spec.SignalSpec;
import io.byssus.signals.spec.SourceExpression;
import io.byssus.signals.spec.SpecTypes;
import io.byssus.signals.state.Section.Entry;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Computes {@code value} of a join: at once for a short list {@code joined}, and by a {@link Scan}
 * for a long one.
 */
final class JoinedValue {
  private final CelExpression expression;
  private final LongListExpression longList;
  private final boolean exact;
  private final ValueType eventType;
  private final ValueType joinedType;

  JoinedValue(SignalSpec spec) {
    var plain = new CelExpression(spec.value(), List.of(CelExpression.EVENT, SignalSpec.JOINED));
    Map<String, ValueType> types = SpecTypes.joinVariables(spec);
    UnaryOperator<CelExpression> rewrite =
        spec.sources().stream().anyMatch(SourceExpression::hasColumns)
            ? part -> part.overColumnsOfEvents(false, types)
            : UnaryOperator.identity();
    expression = rewrite.apply(plain);
    longList = new LongListExpression(plain, SignalSpec.JOINED, rewrite);
    exact = spec.events().get(0).type().isPresent();
    eventType = types.get(CelExpression.EVENT);
    joinedType = types.get(SignalSpec.JOINED).item();
  }

  /** Reads the user and the fields of one of the signal's own events. */
  Map<String, Object> parse(KeptEvent event) {
    Map<String, Object> parsed = JsonValues.readWrapped(event.value().getBytes(UTF_8), exact);
    eventType.convert(parsed.get(CelExpression.EVENT));
    return parsed;
  }

  /**
   * The value of an event with all its joined entries.
   *
   * @throws IllegalArgumentException if it has none
   */
  Object of(Object event, List<Entry> entries, Step step) {
    List<Object> joined = entries.stream().map(this::decode).toList();
    // Such a row may or may not pass 'where', which even size(joined) depends on.
    Optional<Object> failed =
        Stream.concat(Stream.of(event), joined.stream()).filter(ErrorValue::is).findFirst();
    if (failed.isPresent()) {
      return failed.get();
    }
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

  private Object decode(Entry joined) {
    return joinedType.convert(
        JsonValues.readWrapped(joined.value(), exact).get(CelExpression.EVENT));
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
  final class Scan {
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
