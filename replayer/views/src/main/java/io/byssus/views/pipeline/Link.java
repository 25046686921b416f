package io.byssus.views.pipeline;

import io.byssus.tables.RowKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Columns of a table that hold the primary key of another table's rows, or of its own.
 *
 * @param number in the {@link ViewPlan}
 * @param from the table that has the columns
 * @param columns in the order of the primary key
 * @param to the table whose primary key they hold
 * @param orderBy the column of the referring row by which those that refer to one row are ordered;
 *     empty: their primary key
 */
record Link(int number, int from, List<String> columns, int to, Optional<String> orderBy) {
  /** What a row refers to by these columns; empty where one is NULL, or no row has such a key. */
  Optional<Reference> reference(Map<String, Object> row) {
    List<String> key = new ArrayList<>(columns.size());
    for (String column : columns) {
      Object value = row.get(column);
      if (!(value instanceof String) && !(value instanceof Long)) {
        return Optional.empty();
      }
      key.add(value.toString());
    }
    RowKey target = RowKey.of(key);
    if (!RowId.fits(target)) {
      return Optional.empty();
    }
    String order = orderBy.map(column -> OrderedText.ofValue(row.get(column))).orElse("");
    return Optional.of(new Reference(this, order, target));
  }

  /** What the sort keys of all references of this link begin with. */
  String prefix() {
    return number + "/";
  }

  /** Greater than the sort keys of all references of this link. */
  String end() {
    return number + "0";
  }

  /** Finds a row beside another, in the order of this link. */
  String text(String order, RowKey key) {
    return orderBy.isEmpty()
        ? prefix() + OrderedText.ofKey(key)
        : prefix() + order + OrderedText.END + OrderedText.ofKey(key);
  }

  /** The key that {@link #text} has. */
  RowKey key(String text) {
    return OrderedText.toKey(text.substring(keyAt(text)));
  }

  /** The order that {@link #text} has. */
  String order(String text) {
    return orderBy.isEmpty() ? "" : text.substring(prefix().length(), keyAt(text) - 1);
  }

  private int keyAt(String text) {
    return orderBy.isEmpty() ? prefix().length() : text.indexOf(OrderedText.END) + 1;
  }
}
