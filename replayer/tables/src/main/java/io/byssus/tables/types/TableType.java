package io.byssus.tables.types;

import static io.byssus.keys.KeyExpression.PARTITION_KEY;
import static io.byssus.keys.KeyExpression.SORT_KEY;

import com.google.common.collect.Maps;
import io.byssus.expressions.JsonValues;
import io.byssus.expressions.ValueType;
import io.byssus.expressions.ValueType.ListOf;
import io.byssus.expressions.ValueType.Row;
import io.byssus.tables.origin.Table;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The type of a captured table, or of a definition's results.
 *
 * @param key the types of the key's columns; empty if they are unknown
 * @param mutable whether the rows derive from captured rows, which a later commit can change
 */
public record TableType(Row row, List<ValueType> key, boolean mutable) {
  /** The type of events in a topic, and of the results of a generation without types. */
  public static final TableType UNKNOWN = new TableType(Row.UNTYPED, List.of(), false);

  public TableType {
    key = List.copyOf(key);
  }

  /** The type of a captured table. */
  public static TableType of(Table table) {
    Map<String, ValueType> fields = new LinkedHashMap<>();
    table.columns().forEach((name, column) -> fields.put(name, column.valueType()));
    var row = new Row(fields, !fields.isEmpty() && !table.isSchemaless());
    // Capture writes binary keys in hexadecimal, which is ordered as text.
    List<ValueType> key =
        table.primaryKey().stream()
            .map(row::field)
            .map(type -> type.kind() == ValueType.Kind.BINARY ? ValueType.TEXT : type)
            .toList();
    return new TableType(row, key, true);
  }

  /** The type of the key's first column. */
  public ValueType firstKey() {
    return key.isEmpty() ? ValueType.UNKNOWN : key.get(0);
  }

  /** The type of results as other definitions read them, with the two fields of their key. */
  public TableType withKeyFields() {
    ValueType sortKey = key.size() == 2 ? key.get(1) : ValueType.UNKNOWN;
    return new TableType(
        row.with(PARTITION_KEY, inKey(firstKey())).with(SORT_KEY, inKey(sortKey)), key, mutable);
  }

  /** A key is a string, also if its column is a boolean or an integer. */
  private static ValueType inKey(ValueType column) {
    return switch (column.kind()) {
      case BOOLEAN -> ValueType.TEXT;
      case INTEGER -> ValueType.decimal(0);
      default -> column;
    };
  }

  /** Reads a row without rounding, and converts its values to operands of their types. */
  public Map<String, Object> read(byte[] json) {
    Map<String, Object> fields = JsonValues.readExact(json);
    row.convert(fields);
    return fields;
  }

  /** The stored form. */
  public Map<String, Object> toJson() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("columns", row.toJson());
    json.put("key", key.stream().map(ValueType::toJson).toList());
    json.put("mutable", mutable);
    tableRows(row).ifPresent(rows -> json.put("tableRows", rows));
    return json;
  }

  /** Reads {@link #toJson}. */
  public static TableType fromJson(Object json) {
    Map<?, ?> fields = (Map<?, ?>) json;
    return new TableType(
        (Row) withTableRows(ValueType.fromJson(fields.get("columns")), fields.get("tableRows")),
        ((List<?>) fields.get("key")).stream().map(ValueType::fromJson).toList(),
        (Boolean) fields.get("mutable"));
  }

  /** The tree of fields that lead to a {@link Row#ofTable}, which has the member {@code ""}. */
  private static Optional<Map<String, Object>> tableRows(ValueType type) {
    if (type instanceof ListOf list) {
      return tableRows(list.item());
    }
    Map<String, Object> tree = new LinkedHashMap<>();
    if (type instanceof Row row) {
      row.fields()
          .forEach((name, field) -> tableRows(field).ifPresent(rows -> tree.put(name, rows)));
      if (row.ofTable()) {
        tree.put("", true);
      }
    }
    return tree.isEmpty() ? Optional.empty() : Optional.of(tree);
  }

  private static ValueType withTableRows(ValueType type, Object stored) {
    if (!(stored instanceof Map<?, ?> tree)) {
      return type;
    } else if (type instanceof ListOf list) {
      return new ListOf(withTableRows(list.item(), tree));
    }
    return new Row(
        Maps.transformEntries(
            ((Row) type).fields(), (name, field) -> withTableRows(field, tree.get(name))),
        Boolean.TRUE.equals(tree.get("")));
  }
}
