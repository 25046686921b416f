package io.byssus.expressions;

import com.google.protobuf.NullValue;
import io.byssus.model.ErrorValue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/** Nested objects and lists whose leaves are expressions, such as a view's {@code document}. */
public final class ExpressionTree {
  private final Object root;

  /**
   * Compiles the leaves.
   *
   * @param fields strings, lists and maps, nested to any depth
   */
  public ExpressionTree(Map<String, Object> fields, Function<String, CelExpression> compiler) {
    this.root = mapLeaves(fields, text -> compiler.apply((String) text));
  }

  /** How each leaf uses a variable. */
  public List<FieldPaths> uses(String variable) {
    List<FieldPaths> uses = new ArrayList<>();
    mapLeaves(root, leaf -> uses.add(new FieldPaths((CelExpression) leaf, variable)));
    return uses;
  }

  /**
   * Computes the object, for {@link JsonValues#write}. A leaf whose expression fails is an {@link
   * ErrorValue}. As in SQL, it is null if only a null or an absent field caused the failure.
   *
   * @param failed receives the message of each failure, and of each absent field, whose name may be
   *     misspelt
   */
  public Object evaluate(Map<String, Object> variables, Consumer<String> failed) {
    return mapLeaves(root, leaf -> evaluate((CelExpression) leaf, variables, failed));
  }

  private static Object evaluate(
      CelExpression leaf, Map<String, Object> variables, Consumer<String> failed) {
    try {
      Object value = leaf.evaluate(variables);
      // Written here, so that a value that JSON cannot represent fails only its own field.
      return value instanceof String || value instanceof Long
          ? value
          : JsonValues.Written.of(value);
    } catch (IllegalArgumentException e) {
      boolean isNull = leaf.isNull(e, variables);
      if (!isNull || e instanceof MissingFieldException) {
        failed.accept(e.getMessage());
      }
      return isNull ? NullValue.NULL_VALUE : leaf.errorValue(e).toMap();
    }
  }

  private static Object mapLeaves(Object part, Function<Object, Object> mapper) {
    if (part instanceof Map<?, ?> fields) {
      Map<Object, Object> mapped = new LinkedHashMap<>();
      fields.forEach((name, field) -> mapped.put(name, mapLeaves(field, mapper)));
      return mapped;
    }
    return part instanceof List<?> items
        ? items.stream().map(item -> mapLeaves(item, mapper)).toList()
        : mapper.apply(part);
  }
}
