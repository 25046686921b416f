package io.byssus.views.pipeline;

import com.google.common.collect.ForwardingMap;
import com.google.protobuf.NullValue;
import io.byssus.client.views.DocumentFunction;
import io.byssus.definitions.family.Plugins;
import io.byssus.expressions.ExpressionTree;
import io.byssus.expressions.JsonNumbers;
import io.byssus.expressions.JsonValues;
import io.byssus.expressions.MissingRow;
import io.byssus.expressions.QuotedNumber;
import io.byssus.model.ErrorValue;
import io.byssus.model.Limits;
import io.byssus.tables.LargeValues;
import io.byssus.views.spec.RowExpression;
import io.byssus.views.spec.ViewSpec;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/**
 * Makes a document of a root row and what is joined to it. A field whose expression fails is an
 * {@link ErrorValue}, and so are the largest fields of an oversized document. A plug-in class that
 * throws makes a marker. For one thread at a time, as such a class is.
 */
public final class DocumentTemplate {
  private final Optional<ExpressionTree> compiled;
  private final Optional<DocumentFunction> function;
  private final LongAdder failures = new LongAdder();
  private volatile String problem = "";
  private Consumer<String> listener = why -> {};

  /**
   * The template of a generation.
   *
   * @param function makes documents in place of the definition's {@code document}
   */
  public DocumentTemplate(ViewSpec spec, Optional<DocumentFunction> function, ViewLayout layout) {
    this.function = function;
    var compiler = DocumentType.compiler(spec.root(), spec.joins(), layout, false);
    this.compiled =
        spec.document().isEmpty()
            ? Optional.empty()
            : Optional.of(new ExpressionTree(spec.document(), compiler));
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
    listener.accept(why);
  }

  /** Also passes every later failure to a listener. */
  public void reportTo(Consumer<String> failed) {
    listener = failed;
  }

  byte[] write(Map<String, Object> row) {
    if (function.isPresent()) {
      return apply(function.get(), row);
    }
    try {
      return json(
          compiled
              .map(tree -> tree.evaluate(RowExpression.variables(row), this::failed))
              .orElse(row));
    } catch (IllegalArgumentException e) {
      // A row can hold a number such as 1e999, which is read as an infinity.
      return marker(e.getMessage() + "; correct the row, or select its other fields in 'document'");
    }
  }

  private byte[] json(Object document) {
    byte[] whole = JsonValues.write(document);
    byte[] json = LargeValues.fit(whole, Limits.MAX_VALUE_BYTES, List.of());
    if (json.length < whole.length) {
      failed(
          ("a document has %d bytes and the limit is %d, so its largest fields are errors; select"
                  + " fewer columns in 'document', or set a limit on the view's 'many' joins")
              .formatted(whole.length, Limits.MAX_VALUE_BYTES));
    }
    return json;
  }

  private byte[] apply(DocumentFunction made, Map<String, Object> row) {
    try {
      return json(Objects.requireNonNull(made.apply(plain(row)), "it returned null"));
    } catch (Plugins.Suspended e) {
      throw e;
    } catch (Exception | Error e) {
      // Whatever others' code does, it must not stop the documents behind this one.
      return marker(Plugins.className(made) + ": " + e);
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
    return ErrorValue.is(copy) || copy.values().stream().anyMatch(ErrorValue::is)
        ? new PartialRow(copy)
        : copy;
  }

  /** Fails a class that reads an unknown column, which it could otherwise mistake for data. */
  private static final class PartialRow extends ForwardingMap<String, Object> {
    private final Map<String, Object> columns;

    PartialRow(Map<String, Object> columns) {
      this.columns = columns;
    }

    @Override
    protected Map<String, Object> delegate() {
      return columns;
    }

    @Override
    public Object get(Object column) {
      Optional<ErrorValue> error = ErrorValue.ofMember(columns, String.valueOf(column));
      if (error.isPresent() && !ErrorValue.FIELD.equals(column)) {
        throw new IllegalStateException(column + " is an error value: " + error.get().message());
      }
      return columns.get(column);
    }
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
    if (value instanceof BigDecimal number) {
      return number.scale() == 0 ? JsonNumbers.canonical(number) : (Object) number.doubleValue();
    }
    return QuotedNumber.asStored(value);
  }
}
