package io.byssus.signals.topology;

import io.byssus.expressions.CelExpression;
import io.byssus.expressions.CostLimitException;
import io.byssus.expressions.ValueType;
import io.byssus.model.ErrorValue;
import io.byssus.model.Limits;
import io.byssus.signals.spec.AggregateSpec;
import io.byssus.signals.spec.EventSource;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.spec.IdOrder;
import io.byssus.signals.spec.SessionSpec;
import io.byssus.signals.spec.SessionValue;
import io.byssus.signals.spec.SessionValue.Aggregate;
import io.byssus.signals.spec.SourceExpression;
import io.byssus.signals.spec.TableSource;
import io.byssus.signals.values.SessionInputs;
import io.byssus.tables.types.ReleasedValues;
import io.byssus.tables.types.Values;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Evaluates what an event contributes to the values of its session or Aggregate. An input that is
 * missing or null is left out of that value alone. An unusable one is a failure, as is a column
 * that a SQL table lacks; see {@link FailurePolicy}.
 */
final class SessionValues {
  private static final int MAX_INPUT_BYTES = 16 << 10;

  /** Covers the field names and the count of an entry of a list. */
  private static final int ENTRY_BYTES = 64;

  private final List<SessionValue> values;
  private final List<CelExpression> expressions;

  /** With inputs of this size in all lists, a session still fits into one record. */
  private final int maxListedBytes;

  /** Whether the events are rows, whose BIGINT and DECIMAL columns are strings. */
  private final boolean overTable;

  private final boolean ofSession;
  private final FailurePolicy failures;
  private final BooleanSupplier marksFailures;

  /** For each value, the columns that a row must have; none unless the source is a SQL table. */
  private final List<List<String>> columns;

  SessionValues(EventSpec spec, EventSource source, BooleanSupplier marksFailures) {
    this.overTable = source.table().isPresent();
    this.ofSession = spec instanceof SessionSpec;
    this.failures = new FailurePolicy(spec, source);
    this.marksFailures = marksFailures;
    this.values = spec.values();
    this.expressions =
        values.stream()
            .map(value -> SourceExpression.input(value.of(), source, spec).compiled())
            .toList();
    boolean fixed = source.table().filter(TableSource::hasFixedColumns).isPresent();
    this.columns =
        values.stream().map(value -> fixed ? columns(value) : List.<String>of()).toList();
    int windows = spec instanceof AggregateSpec aggregate ? aggregate.windows().size() : 1;
    int listed = values.stream().filter(SessionValues::isList).mapToInt(SessionValue::most).sum();
    long extremes = values.stream().filter(SessionValues::isExtreme).count();
    // The state of a minimum or maximum holds its input twice.
    this.maxListedBytes =
        Limits.MAX_VALUE_BYTES / (windows * (listed + 2 * (int) extremes) + 1) - ENTRY_BYTES;
  }

  /**
   * The value of the event's {@code KeptEvent}, which has this id.
   *
   * @throws BadEventException if an input is unusable, and the event must count in no value
   */
  String of(ReadEvent event, String id) throws BadEventException {
    List<String> lines =
        event.failure().isPresent()
            ? new ArrayList<>(SessionInputs.failedRow(values.size()))
            : lines(event, id);
    if (overTable && ofSession) {
      lines.add(SessionInputs.WHOLE);
    }
    return new SessionInputs(lines).text();
  }

  private List<String> lines(ReadEvent event, String id) throws BadEventException {
    List<String> lines = new ArrayList<>();
    for (int i = 0; i < values.size(); i++) {
      SessionValue value = values.get(i);
      try {
        Optional<Object> result = input(expressions.get(i), event);
        if (result.isEmpty()) {
          requireColumns(columns.get(i), event);
        }
        lines.add(
            result
                .map(input -> checked(value, line(value, input), id))
                .orElse(SessionInputs.ABSENT));
      } catch (IllegalArgumentException e) {
        String why = value.name() + ": " + BadEventException.why(e);
        if (!failures.marks(e)) {
          throw new BadEventException(why);
        }
        lines.add(
            marksFailures.getAsBoolean() ? SessionInputs.failure(why) : SessionInputs.leftOut(why));
      }
    }
    return lines;
  }

  private static List<String> columns(SessionValue value) {
    var expression = new CelExpression(value.of(), TableSource.ROW_VARIABLES);
    return Stream.of(TableSource.ROW, CelExpression.EVENT)
        .flatMap(variable -> expression.requiredFields(variable).stream())
        .sorted()
        .toList();
  }

  private static void requireColumns(List<String> columns, ReadEvent event) {
    for (String column : columns) {
      if (event.variables().get(CelExpression.EVENT) instanceof Map<?, ?> row
          && !row.containsKey(column)) {
        throw new IllegalArgumentException(
            "the row has no column '%s'; correct 'of', or test the column with has()"
                .formatted(column));
      }
    }
  }

  /** As in SQL, an expression that fails on NULL has no value. */
  private Optional<Object> input(CelExpression expression, ReadEvent event) {
    try {
      return expression.evaluateIfPresent(event.variables());
    } catch (CostLimitException e) {
      throw e;
    } catch (IllegalArgumentException e) {
      if (expression.failsOnlyOnNull(event.variables())) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private String line(SessionValue value, Object result) {
    if (value.function() != Aggregate.LAST && ErrorValue.find(result).isPresent()) {
      throw new IllegalArgumentException("it contains an error value");
    }
    boolean adds = value.function() == Aggregate.SUM || value.function() == Aggregate.AVG;
    Object input =
        value.input().isPresent()
            ? typed(value, result)
            : ReleasedValues.input(
                result,
                (adds || isExtreme(value))
                    && (overTable || !ofSession || value.function() != Aggregate.SUM));
    String line = SessionInputs.line(input);
    boolean isNumber = input instanceof Number || line.equals(SessionInputs.ABSENT);
    boolean isOrdered =
        isNumber
            || line.startsWith("\"")
            || (input instanceof Boolean && value.input().isPresent());
    if ((adds && !isNumber) || (isExtreme(value) && !isOrdered)) {
      throw new IllegalArgumentException(
          "%s needs a number%s, got %s"
              .formatted(
                  value.function().name().toLowerCase(Locale.ROOT),
                  adds ? "" : " or a string",
                  line));
    }
    return line;
  }

  /** Returns an input whose JSON is the same for equal values. */
  private static Object typed(SessionValue value, Object result) {
    ValueType type = value.input().orElseThrow();
    return switch (value.function()) {
      case SUM, AVG -> Values.asNumber(result, ValueType.UNKNOWN);
      case MIN, MAX -> Values.asNumber(result, type);
      case DISTINCT ->
          Values.canonical(type.kind().isNumber() ? Values.asNumber(result, type) : result, type);
      case TOP -> Values.canonical(result, type);
      case LAST, COUNT -> result;
    };
  }

  private String checked(SessionValue value, String line, String id) {
    int bytes = line.getBytes(StandardCharsets.UTF_8).length;
    // The state of last holds each input with the sort key of its event's id.
    int idBytes = value.function() == Aggregate.LAST ? IdOrder.key(id).length : 0;
    int limit =
        isList(value) || isExtreme(value)
            ? Math.min(MAX_INPUT_BYTES, maxListedBytes - idBytes)
            : MAX_INPUT_BYTES;
    if (bytes > limit) {
      throw new IllegalArgumentException(
          "it has %d bytes as JSON; the limit is %d: make 'of' return a shorter value, or lower 'most'"
              .formatted(bytes, limit));
    }
    return line;
  }

  private static boolean isExtreme(SessionValue value) {
    return value.function() == Aggregate.MIN || value.function() == Aggregate.MAX;
  }

  private static boolean isList(SessionValue value) {
    return value.function() == Aggregate.TOP || value.function() == Aggregate.LAST;
  }
}
