package io.byssus.views.pipeline;

import io.byssus.expressions.FloatOperand;
import io.byssus.expressions.QuotedNumber;
import io.byssus.expressions.ValueType;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The numeric columns of a table when a generation of format 4 began. A captured row does not show
 * whether a string is a number. Columns that are JSON numbers are included, so that their values
 * remain numbers if the column is widened.
 */
public record NumberColumns(Set<String> integers, Set<String> decimals, Set<String> floats) {
  /** A table without known numeric columns. */
  public static final NumberColumns NONE = new NumberColumns(Set.of(), Set.of(), Set.of());

  public NumberColumns {
    integers = Set.copyOf(integers);
    decimals = Set.copyOf(decimals);
    floats = Set.copyOf(floats);
  }

  /** Gives the values of a row's numeric columns the types that their JSON does not show. */
  void parse(Map<String, Object> row) {
    integers.forEach(column -> parse(row, column, true));
    decimals.forEach(column -> parse(row, column, false));
    for (String column : floats) {
      if (row.get(column) instanceof Number number) {
        row.put(column, FloatOperand.ofColumn(number));
      } else {
        parse(row, column, false);
      }
    }
  }

  /** Turns the strings that have no type into numbers by their form, at any depth. */
  @SuppressWarnings("unchecked") // The types that JsonValues reads.
  static Object infer(Object value, ValueType type) {
    if (value instanceof Map<?, ?> fields) {
      ((Map<String, Object>) fields).replaceAll((name, field) -> infer(field, type.field(name)));
    } else if (value instanceof List<?> items) {
      ((List<Object>) items).replaceAll(item -> infer(item, type.item()));
    }
    return value instanceof String text && type.equals(ValueType.UNKNOWN)
        ? QuotedNumber.infer(text)
        : value;
  }

  private static void parse(Map<String, Object> row, String column, boolean integer) {
    if (row.get(column) instanceof String text) {
      row.put(column, QuotedNumber.parse(text, integer));
    }
  }
}
