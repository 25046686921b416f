package io.byssus.signals.topology;

import io.byssus.expressions.CelExpression;
import io.byssus.expressions.JsonValues;
import io.byssus.model.Limits;
import io.byssus.signals.spec.IdOrder;
import io.byssus.signals.spec.SessionValue;
import io.byssus.signals.spec.SessionValue.Aggregate;
import io.byssus.signals.state.SessionInputs;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Evaluates what an event contributes to the values of its session. An input that is missing, null
 * or unusable is left out of that value alone; the event still counts.
 */
final class SessionValues {
  private static final int MAX_INPUT_BYTES = 16 << 10;

  private static final Pattern DECIMAL = Pattern.compile("-?(0|[1-9]\\d*)([.]\\d+)?");

  /** Covers the field names and the count of an entry of a list. */
  private static final int ENTRY_BYTES = 64;

  private final List<SessionValue> values;
  private final List<CelExpression> expressions;

  /** With inputs of this size in all lists, a session still fits into one record. */
  private final int maxListedBytes;

  /** Whether the events are rows, whose BIGINT and DECIMAL columns are strings. */
  private final boolean overTable;

  SessionValues(List<SessionValue> values, boolean overTable) {
    this.overTable = overTable;
    this.values = List.copyOf(values);
    this.expressions = values.stream().map(value -> new CelExpression(value.of())).toList();
    int listed = values.stream().filter(SessionValues::isList).mapToInt(SessionValue::most).sum();
    this.maxListedBytes = Limits.MAX_VALUE_BYTES / (listed + 1) - ENTRY_BYTES;
  }

  /** The value of the event's {@code KeptEvent}. */
  String of(ReadEvent event) {
    List<String> lines = new ArrayList<>();
    for (int i = 0; i < values.size(); i++) {
      SessionValue value = values.get(i);
      try {
        lines.add(
            expressions
                .get(i)
                .evaluateIfPresent(event.variables())
                .map(input -> line(value, summand(value, input), event))
                .orElse(SessionInputs.ABSENT));
      } catch (IllegalArgumentException e) {
        lines.add(SessionInputs.problem(value.name() + ": " + BadEventException.why(e)));
      }
    }
    if (overTable) {
      lines.add(SessionInputs.WHOLE);
    }
    return new SessionInputs(lines).text();
  }

  private Object summand(SessionValue value, Object input) {
    return overTable
            && value.function() == Aggregate.SUM
            && input instanceof String text
            && DECIMAL.matcher(text).matches()
        ? JsonValues.read(text.getBytes(StandardCharsets.UTF_8))
        : input;
  }

  private String line(SessionValue value, Object input, ReadEvent event) {
    String line = SessionInputs.line(input);
    if (value.function() == Aggregate.SUM
        && !(input instanceof Number)
        && !line.equals(SessionInputs.ABSENT)) {
      throw new IllegalArgumentException("sum needs a number, got " + line);
    }
    int bytes = line.getBytes(StandardCharsets.UTF_8).length;
    // The state of last holds each input with the sort key of its event's id.
    int idBytes = value.function() == Aggregate.LAST ? IdOrder.key(event.id()).length : 0;
    int limit =
        isList(value) ? Math.min(MAX_INPUT_BYTES, maxListedBytes - idBytes) : MAX_INPUT_BYTES;
    if (bytes > limit) {
      throw new IllegalArgumentException(
          "it has %d bytes as JSON; the limit is %d: make 'of' return a shorter value, or lower 'most'"
              .formatted(bytes, limit));
    }
    return line;
  }

  private static boolean isList(SessionValue value) {
    return value.function() == Aggregate.TOP || value.function() == Aggregate.LAST;
  }
}
