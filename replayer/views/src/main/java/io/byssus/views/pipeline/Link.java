package io.byssus.views.pipeline;

import io.byssus.expressions.QuotedNumber;
import io.byssus.expressions.ValueType;
import io.byssus.keys.RowKey;
import io.byssus.model.ErrorValue;
import io.byssus.model.Limits;
import io.byssus.tables.types.OrderedText;
import io.byssus.tables.types.ReleasedValues;
import io.byssus.tables.types.TableType;
import io.byssus.tables.types.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Columns by which the rows of a table reference rows of another table, or of their own.
 *
 * @param number in the {@link ViewPlan}
 * @param from the table that has the columns
 * @param columns in the order of the referenced key
 * @param comparisons one for each column
 * @param to the table whose primary key they hold, or {@link ViewPlan#VALUES}
 * @param orderBy the column of the referring row by which those that refer to one row are ordered;
 *     empty: their primary key
 * @param type of the table {@code from}; empty in a generation without types
 */
public record Link(
    int number,
    int from,
    List<String> columns,
    List<Comparison> comparisons,
    int to,
    Optional<String> orderBy,
    Optional<TableType> type) {

  /** Every order of a value lies between these. */
  private static final List<String> BOTH_ENDS = List.of("", "~");

  /**
   * What a row refers to by these columns. If its place in the order is unknown, it has a reference
   * at each end of the list, so that a limit cannot hide the row.
   */
  List<Reference> references(Map<String, Object> row) {
    Optional<RowKey> target = target(row);
    if (target.isEmpty()) {
      return List.of();
    }
    if (orderError(row).isPresent()) {
      return BOTH_ENDS.stream().map(end -> new Reference(this, end, target.get())).toList();
    }
    String order = orderBy.map(column -> order(row.get(column), column)).orElse("");
    return List.of(new Reference(this, order, target.get()));
  }

  /** The key that a row refers to; empty if a column is NULL, or has a {@link #keyError}. */
  Optional<RowKey> target(Map<String, Object> row) {
    return anyTarget(row).filter(RowId::fits);
  }

  private Optional<RowKey> anyTarget(Map<String, Object> row) {
    List<String> key = new ArrayList<>(columns.size());
    for (int i = 0; i < columns.size(); i++) {
      Optional<String> value = comparisons.get(i).normalize(row, columns.get(i));
      if (value.isEmpty() || ErrorValue.ofMember(row, columns.get(i)).isPresent()) {
        return Optional.empty();
      }
      key.add(value.get());
    }
    return Optional.of(to == ViewPlan.VALUES ? new RowKey(Digests.of(key), "") : RowKey.of(key));
  }

  /** Whether a row without a {@link #target} may refer to any row. A long key refers to none. */
  boolean mayReferToAny(Map<String, Object> row) {
    return anyTarget(row).isEmpty() && keyError(row).isPresent();
  }

  /** Why it is unknown what a row without a {@link #target} refers to; empty if to nothing. */
  Optional<ErrorValue> keyError(Map<String, Object> row) {
    Optional<ErrorValue> error = Optional.empty();
    for (int i = 0; i < columns.size(); i++) {
      String column = columns.get(i);
      Optional<ErrorValue> unknown = ErrorValue.ofMember(row, column);
      if (unknown.isPresent()) {
        error = unknown;
      } else if (Comparison.isRounded(row.get(column))) {
        error =
            unusable(ErrorValue.EVALUATION_FAILED, "is a floating-point number of 2^53 or more");
      } else if (comparisons.get(i).normalize(row, column).isEmpty()) {
        return Optional.empty();
      }
    }
    return error.or(
        () -> unusable(ErrorValue.TOO_LARGE, "exceeds " + Limits.MAX_VIEW_KEY_BYTES + " bytes"));
  }

  private Optional<ErrorValue> unusable(String code, String why) {
    return Optional.of(new ErrorValue(code, "the join key " + columns + " " + why));
  }

  /** Why a row's place in the order is unknown. */
  Optional<ErrorValue> orderError(Map<String, Object> row) {
    return orderBy.flatMap(column -> ErrorValue.ofMember(row, column));
  }

  private String order(Object value, String column) {
    return type.isPresent()
        ? Values.shortOrder(value, type.get().row().field(column))
        : ReleasedValues.order(QuotedNumber.asStored(value));
  }

  private List<ValueType> keyTypes() {
    return type.map(TableType::key).orElse(List.of());
  }

  Link withNumber(int other) {
    return new Link(other, from, columns, comparisons, to, orderBy, type);
  }

  /** What the sort keys of all references of this link begin with. */
  public String prefix() {
    return number + "/";
  }

  /** The {@link #prefix} of a reference's sort key; empty for that of a row. */
  static String prefixOf(String sortKey) {
    return sortKey.substring(0, sortKey.indexOf('/') + 1);
  }

  /** Greater than the sort keys of all references of this link. */
  public String end() {
    return number + "0";
  }

  /** Finds a row beside another, in the order of this link. */
  public String text(String order, RowKey key) {
    return orderBy.isEmpty()
        ? prefix() + OrderedText.ofKey(key, keyTypes())
        : prefix() + order + OrderedText.END + OrderedText.ofKey(key, keyTypes());
  }

  /** The key that {@link #text} has. */
  public RowKey key(String text) {
    return OrderedText.toKey(text.substring(keyAt(text)), keyTypes());
  }

  /** Reads {@link Reference#text}. */
  public Reference parse(String text) {
    return new Reference(this, order(text), key(text));
  }

  /** The order that {@link #text} has. */
  String order(String text) {
    return orderBy.isEmpty() ? "" : text.substring(prefix().length(), keyAt(text) - 1);
  }

  private int keyAt(String text) {
    return orderBy.isEmpty() ? prefix().length() : text.indexOf(OrderedText.END) + 1;
  }
}
