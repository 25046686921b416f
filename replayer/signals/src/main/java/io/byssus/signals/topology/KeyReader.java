package io.byssus.signals.topology;

import com.google.protobuf.NullValue;
import io.byssus.expressions.CelExpression;
import io.byssus.expressions.JsonValues;
import io.byssus.expressions.ValueType;
import io.byssus.signals.spec.EventSource;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.spec.SignalJoin;
import io.byssus.signals.spec.SignalSpec;
import io.byssus.signals.spec.SourceExpression;
import io.byssus.signals.spec.SpecTypes;
import io.byssus.tables.types.ReleasedValues;
import io.byssus.tables.types.Values;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Evaluates a user, an id or a key as text; 7 and 7.0 are both "7". */
final class KeyReader {
  private final String what;
  private final SourceExpression expression;
  private final EventSource source;

  /** The type whose text a number gets. */
  private final ValueType numbers;

  /**
   * Compiles an expression.
   *
   * @param what names it in errors
   * @param shared the type of the keys of all sources, which must agree on the text of a number
   */
  KeyReader(String what, String text, EventSource source, Optional<ValueType> shared) {
    this.what = what;
    this.source = source;
    this.expression = SourceExpression.key(text, source);
    this.numbers = shared.filter(type -> type.kind().isNumber()).orElse(expression.type());
  }

  /**
   * The type of a join's keys. If they are the users, they have the users' texts. Otherwise they
   * are decimals if either side's are.
   */
  static ValueType joinKeyType(EventSpec spec) {
    if (spec.isKeyedByUser()) {
      return SpecTypes.user(spec);
    }
    SignalJoin join = ((SignalSpec) spec).join().orElseThrow();
    boolean decimals =
        Stream.concat(
                spec.events().stream().map(source -> SourceExpression.key(join.to(), source)),
                Stream.of(SourceExpression.key(join.source().user(), join.source())))
            .anyMatch(key -> key.type().kind() == ValueType.Kind.DECIMAL);
    return decimals ? ValueType.DECIMAL : ValueType.UNKNOWN;
  }

  String what() {
    return what;
  }

  /** Evaluates a part of a key. Over a table, an operation on NULL returns NULL. */
  static Object evaluate(EventSource source, CelExpression part, Map<String, Object> variables) {
    try {
      return part.evaluate(variables);
    } catch (IllegalArgumentException e) {
      if (FailurePolicy.isNull(source, part, e, variables)) {
        return NullValue.NULL_VALUE;
      }
      throw e;
    }
  }

  /** The text; empty if it is NULL in a table's row. */
  Optional<String> read(Map<String, Object> variables) throws BadEventException {
    Object value = evaluate(source, expression.compiled(), variables);
    if (value instanceof String text) {
      // In UTF-8, different keys with unpaired surrogates would become equal.
      if (!JsonValues.isUnicode(text)) {
        throw new BadEventException("its " + what + " contains half of a UTF-16 surrogate pair");
      }
      boolean isDecimal = numbers.kind() == ValueType.Kind.DECIMAL && Values.isDecimal(text);
      return Optional.of(isDecimal ? Values.key(text, numbers) : text);
    }
    if (source.table().isPresent() && value instanceof NullValue) {
      return Optional.empty();
    }
    Optional<String> text =
        source.type().isPresent() ? Values.key(value, numbers) : ReleasedValues.key(value);
    if (text.isEmpty()) {
      throw new BadEventException("its " + what + " must be a string or an integer, got " + value);
    }
    return text;
  }
}
