package io.byssus.views.index;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.protobuf.NullValue;
import io.byssus.expressions.CelExpression;
import io.byssus.expressions.CostBudget;
import io.byssus.expressions.CostLimitException;
import io.byssus.expressions.ErrorValueException;
import io.byssus.expressions.JsonValues;
import io.byssus.expressions.MissingFieldException;
import io.byssus.expressions.TimeOrder;
import io.byssus.expressions.ValueType;
import io.byssus.keys.RowKey;
import io.byssus.model.ByssusException;
import io.byssus.tables.types.TableType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The filter of one page of a query. Its parameters are values of a variable, and never become part
 * of the expression. For one thread at a time.
 */
final class DocumentFilter {
  private static final String DOC = "doc";
  private static final String PARAMS = "params";

  /** The steps after which a page ends early; also the limit for a single document. */
  private static final long MAX_STEPS = 2_000_000;

  private static final int MAX_REASON = 500;
  private static final int MAX_CACHED_CHARACTERS = 50_000;

  /** Applications repeat a few filters with other parameters. */
  private static final Cache<Source, Compiled> COMPILED =
      CacheBuilder.newBuilder()
          .maximumWeight(MAX_CACHED_CHARACTERS)
          .weigher((Source source, Compiled compiled) -> source.text.length())
          .build();

  private record Source(String text, ValueType documents, ValueType params) {}

  private record Compiled(CelExpression condition, Set<String> parameters) {}

  private final TableType documents;
  private final Map<String, Object> parameters;
  private final CelExpression condition;
  private long steps;
  private boolean undecided;

  /** Throws INVALID_REQUEST if the filter or its parameters are invalid. */
  DocumentFilter(String text, String params, TableType documents) {
    this.documents = documents;
    try {
      parameters = params.isEmpty() ? Map.of() : JsonValues.readExact(params.getBytes(UTF_8));
    } catch (IllegalArgumentException e) {
      throw ByssusException.invalid(PARAMS, "must be a JSON object, but " + e.getMessage());
    }
    ValueType times = timesIn(List.of(parameters), text).orElse(ValueType.Row.UNTYPED);
    Compiled compiled =
        COMPILED
            .asMap()
            .computeIfAbsent(new Source(text, documents.row(), times), DocumentFilter::compile);
    for (String name : compiled.parameters) {
      if (!parameters.containsKey(name)) {
        throw ByssusException.invalid(
            PARAMS, "has no value for " + name + ", which the filter uses");
      }
    }
    condition = compiled.condition;
  }

  /**
   * The common type of these values' times, which compare as literals do; empty if they have none.
   * A null fits every type. Fields that the filter does not name are omitted, which bounds the size
   * of a cached type.
   */
  private static Optional<ValueType> timesIn(List<?> values, String filter) {
    List<?> present = values.stream().filter(value -> !(value instanceof NullValue)).toList();
    if (present.isEmpty()) {
      return Optional.empty();
    }
    if (present.stream().allMatch(Map.class::isInstance)) {
      Map<String, List<Object>> columns = new TreeMap<>();
      for (Object object : present) {
        ((Map<?, ?>) object)
            .forEach(
                (name, field) ->
                    columns.computeIfAbsent(name.toString(), any -> new ArrayList<>()).add(field));
      }
      Map<String, ValueType> fields = new TreeMap<>();
      columns.forEach(
          (name, column) -> {
            if (filter.contains(name)) {
              timesIn(column, filter).ifPresent(type -> fields.put(name, type));
            }
          });
      return fields.isEmpty() ? Optional.empty() : Optional.of(new ValueType.Row(fields));
    }
    if (present.stream().allMatch(List.class::isInstance)) {
      List<?> items = present.stream().flatMap(list -> ((List<?>) list).stream()).toList();
      return timesIn(items, filter).map(ValueType.ListOf::new);
    }
    return present.stream().allMatch(DocumentFilter::isTime)
        ? Optional.of(ValueType.TIMESTAMP)
        : Optional.empty();
  }

  private static boolean isTime(Object value) {
    return value instanceof String text
        && !text.chars().allMatch(Character::isDigit)
        && TimeOrder.of(text).isPresent();
  }

  private static Compiled compile(Source source) {
    try {
      var plain = new CelExpression(source.text, List.of(DOC, PARAMS));
      return new Compiled(
          plain.overTypedColumns(true, Map.of(DOC, source.documents, PARAMS, source.params)),
          plain.requiredFields(PARAMS));
    } catch (IllegalArgumentException e) {
      throw ByssusException.invalid(
          "filter", "is not a condition over the variables doc and params: " + e.getMessage());
    }
  }

  /**
   * Whether a document passes. As in SQL, it does not if an operand is null. Neither does it if the
   * filter needs an error value: one such document must not make the following pages unreachable.
   *
   * @throws ByssusException INVALID_REQUEST if the filter fails for another reason
   */
  boolean holds(RowKey key, byte[] document) {
    Map<String, Object> variables;
    try {
      variables = Map.of(DOC, documents.read(document), PARAMS, parameters);
    } catch (IllegalArgumentException e) {
      throw failure(key, e, "");
    }
    var budget = new CostBudget(MAX_STEPS);
    try {
      return condition.holds(variables, budget);
    } catch (CostLimitException e) {
      throw failure(key, e, "");
    } catch (ErrorValueException e) {
      undecided = true;
      return false;
    } catch (IllegalArgumentException e) {
      if (condition.failsOnlyOnNull(variables)) {
        return false;
      }
      throw failure(
          key,
          e,
          e instanceof MissingFieldException ? "; correct the name, or test it with has()" : "");
    } finally {
      steps += budget.spent();
    }
  }

  /** Whether a document was omitted because of an error value. */
  boolean hasUndecided() {
    return undecided;
  }

  private static ByssusException failure(RowKey key, IllegalArgumentException cause, String hint) {
    // The reason can quote a value of any size.
    String reason = cause.getMessage();
    return ByssusException.invalid(
        "filter",
        "fails on the document %s: %s%s"
            .formatted(
                IndexPlan.show(key),
                reason.length() > MAX_REASON
                    ? "…" + reason.substring(reason.length() - MAX_REASON)
                    : reason,
                hint));
  }

  boolean isOverBudget() {
    return steps >= MAX_STEPS;
  }
}
