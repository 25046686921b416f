package io.byssus.views.spec;

import io.byssus.expressions.ValueShape;
import io.byssus.expressions.ValueShape.ListOf;
import io.byssus.expressions.ValueShape.Row;
import io.byssus.expressions.ValueShape.Scalar;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Finds the fields of an index that no document can supply, as far as the documents' shape is
 * known. Such an index would stay empty, because a missing field counts as null.
 */
final class IndexedFields {
  /** For documents that a class builds. */
  static final IndexedFields UNKNOWN = new IndexedFields(ValueShape.ANY, false);

  private static final String DOCUMENT = "the document";
  private static final Pattern IDENTIFIERS = Pattern.compile("[\\w.]+");

  private final ValueShape document;
  private final boolean computed;

  private IndexedFields(ValueShape document, boolean computed) {
    this.document = document;
    this.computed = computed;
  }

  /**
   * @param document as in {@link ViewSpec#document}
   * @param shapes returns the shape of an expression's result
   */
  static IndexedFields of(Map<String, Object> document, Function<String, ValueShape> shapes) {
    return document.isEmpty()
        ? new IndexedFields(shapes.apply(RowExpression.ROW), false)
        : new IndexedFields(shape(document, shapes), true);
  }

  private static ValueShape shape(Object part, Function<String, ValueShape> shapes) {
    if (part instanceof Map<?, ?> template) {
      Map<String, ValueShape> fields = new LinkedHashMap<>();
      template.forEach((name, field) -> fields.put(String.valueOf(name), shape(field, shapes)));
      return new Row(DOCUMENT, fields, false);
    } else if (part instanceof String text && RowExpression.problem(text).isEmpty()) {
      return shapes.apply(text);
    }
    return part instanceof List<?> ? new ListOf(ValueShape.ANY) : ValueShape.ANY;
  }

  /** What is wrong with the list in {@code each}. */
  Optional<String> listProblem(String list) {
    return follow(ViewIndex.path(list), 0, shape -> notAList(list, shape));
  }

  /** What is wrong with a field in {@code by} or {@code orderBy}. */
  Optional<String> problem(ViewIndex index, String field) {
    List<String> path = ViewIndex.path(field);
    if (!index.composite()) {
      // Format 4 accepted these indexes after fewer checks, and they must still be built.
      boolean checked =
          computed
              || (IDENTIFIERS.matcher(field).matches()
                  && RowExpression.problem(RowExpression.ROW + "." + field).isEmpty());
      return checked
          ? follow(computed ? path.subList(0, 1) : path, 0, shape -> Optional.empty())
          : Optional.empty();
    }
    Optional<String> list = index.each().filter(any -> index.isInElement(field));
    return list.flatMap(this::listProblem).isPresent()
        ? Optional.empty()
        : follow(
            path,
            list.map(name -> ViewIndex.path(name).size()).orElse(0),
            shape -> notAValue(field, shape));
  }

  /**
   * Follows a path, and checks the shape at its end.
   *
   * @param listDepth the number of names that lead to the list in {@code each}; 0 if none do
   */
  private Optional<String> follow(
      List<String> path, int listDepth, Function<ValueShape, Optional<String>> check) {
    ValueShape shape = document;
    for (int i = 0; i < path.size(); i++) {
      String name = path.get(i);
      if (shape instanceof ListOf) {
        return notAValue(String.join(".", path.subList(0, i)), shape);
      }
      if (!(shape instanceof Row row)) {
        return Optional.empty();
      }
      if (row.problem(name).isPresent()) {
        return row.table().equals(DOCUMENT)
            ? Optional.of(
                "the document has no field %s; %s has %s"
                    .formatted(
                        String.join(".", path.subList(0, i + 1)),
                        i == 0 ? "it" : path.get(i - 1),
                        row.fields().keySet()))
            : row.problem(name);
      }
      shape = row.fields().getOrDefault(name, ValueShape.ANY);
      if (i + 1 == listDepth && shape instanceof ListOf list) {
        shape = list.item();
      }
    }
    return check.apply(shape);
  }

  private static Optional<String> notAList(String field, ValueShape shape) {
    if (shape == Scalar.STRING) {
      return Optional.of(
          field
              + " is text, not a list. Array, SET and JSON columns are captured as text; build a"
              + " list in 'document', as 'Index rules' in the manual shows");
    }
    return shape instanceof Scalar || shape instanceof Row
        ? Optional.of(field + " is not a list; remove 'each', or name a 'many' join")
        : Optional.empty();
  }

  private static Optional<String> notAValue(String field, ValueShape shape) {
    if (shape instanceof ListOf) {
      return Optional.of(
          "%1$s is a list; to index its elements, set 'each: %1$s'".formatted(field));
    }
    return shape instanceof Row row
        ? Optional.of(field + " is an object; name one of its fields " + row.fields().keySet())
        : Optional.empty();
  }
}
