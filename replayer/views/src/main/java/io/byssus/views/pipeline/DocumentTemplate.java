package io.byssus.views.pipeline;

import com.google.protobuf.NullValue;
import io.byssus.client.views.DocumentFunction;
import io.byssus.expressions.CelExpression;
import io.byssus.expressions.JsonValues;
import io.byssus.expressions.MissingRow;
import io.byssus.expressions.QuotedNumber;
import io.byssus.views.spec.RowExpression;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * Makes a document of a root row and what is joined to it. An expression that comes to nothing,
 * such as one that adds to a column that is NULL, makes a null; a class of others that throws makes
 * a marker. For one thread at a time, as such a class is.
 */
public final class DocumentTemplate {
  private final Object compiled;
  private final Optional<DocumentFunction> function;
  private final LongAdder failures = new LongAdder();
  private volatile String problem = "";

  /**
   * A template.
   *
   * @param document as the definition has it; empty: the row with all that is joined
   * @param function makes documents in place of it
   * @param numbers see {@link ViewLayout#hasNumbers}
   */
  public DocumentTemplate(
      Map<String, Object> document, Optional<DocumentFunction> function, boolean numbers) {
    this.function = function;
    this.compiled = document.isEmpty() ? Map.of() : compile(document, numbers);
  }

  private static Object compile(Object part, boolean numbers) {
    if (part instanceof Map<?, ?> fields) {
      Map<Object, Object> compiled = new LinkedHashMap<>();
      fields.forEach((name, field) -> compiled.put(name, compile(field, numbers)));
      return compiled;
    }
    return part instanceof List<?> items
        ? items.stream().map(item -> compile(item, numbers)).toList()
        : RowExpression.of((String) part, numbers, false);
  }

  /** Why an expression or a document came to nothing lately; empty: none did. */
  public String problem() {
    return problem;
  }

  /** How many fields and documents came to nothing. */
  public long failures() {
    return failures.sum();
  }

  private void failed(String why) {
    failures.increment();
    problem = why;
  }

  byte[] write(Map<String, Object> row) {
    if (function.isPresent()) {
      return apply(function.get(), row);
    }
    boolean whole = compiled instanceof Map<?, ?> fields && fields.isEmpty();
    return JsonValues.write(whole ? row : evaluate(compiled, RowExpression.variables(row)));
  }

  private byte[] apply(DocumentFunction made, Map<String, Object> row) {
    try {
      return JsonValues.write(Objects.requireNonNull(made.apply(plain(row)), "it returned null"));
    } catch (Exception | Error e) {
      // Whatever others' code does, it must not stop the documents behind this one.
      return marker(made.getClass().getName() + ": " + e);
    }
  }

  /** What is served in place of a document that cannot be made; the same bytes in every process. */
  byte[] marker(String why) {
    failed(why);
    return JsonValues.write(
        new TreeMap<>(Map.of("byssus_error", "DOCUMENT_FAILED", "reason", why)));
  }

  /** A copy without classes of ours: rows are shared by documents, and others may change theirs. */
  private static Map<String, Object> plain(Map<?, ?> row) {
    Map<String, Object> copy = new LinkedHashMap<>();
    row.forEach((name, value) -> copy.put((String) name, plainValue(value)));
    return copy;
  }

  private static Object plainValue(Object value) {
    if (value instanceof MissingRow || value instanceof NullValue) {
      return null;
    }
    if (value instanceof Map<?, ?> row) {
      return plain(row);
    }
    if (value instanceof List<?> items) {
      List<Object> copy = new ArrayList<>();
      items.forEach(item -> copy.add(plainValue(item)));
      return copy;
    }
    return QuotedNumber.asStored(value);
  }

  private Object evaluate(Object part, Map<String, Object> variables) {
    if (part instanceof Map<?, ?> fields) {
      Map<Object, Object> values = new LinkedHashMap<>();
      fields.forEach((name, field) -> values.put(name, evaluate(field, variables)));
      return values;
    }
    if (part instanceof List<?> items) {
      return items.stream().map(item -> evaluate(item, variables)).toList();
    }
    try {
      Object value = ((CelExpression) part).evaluate(variables);
      // Else what JSON has nothing for, such as 1.0 / 0.0, would end all documents with this one.
      return value instanceof String || value instanceof Long
          ? value
          : JsonValues.Written.of(value);
    } catch (IllegalArgumentException e) {
      failed(e.getMessage());
      return NullValue.NULL_VALUE;
    }
  }
}
