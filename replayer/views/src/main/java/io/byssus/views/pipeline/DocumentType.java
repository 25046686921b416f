package io.byssus.views.pipeline;

import io.byssus.expressions.CelExpression;
import io.byssus.expressions.TypeInference;
import io.byssus.expressions.ValueType;
import io.byssus.expressions.ValueType.ListOf;
import io.byssus.expressions.ValueType.Row;
import io.byssus.tables.types.TableType;
import io.byssus.views.spec.RowExpression;
import io.byssus.views.spec.ViewJoin;
import io.byssus.views.spec.ViewSpec;
import io.byssus.views.spec.ViewTable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Derives the type of a view's documents from its definition and the types of its tables. */
public final class DocumentType {
  private DocumentType() {}

  /** The type of the view's table. */
  public static TableType of(ViewSpec spec, Map<ViewTable, TableType> tables) {
    Row row = joined(spec.root(), spec.joins(), tables);
    if (spec.function().isPresent()) {
      row = Row.UNTYPED;
    } else if (!spec.document().isEmpty()) {
      row = (Row) part(spec.document(), row);
    }
    boolean mutable = tables.values().stream().anyMatch(TableType::mutable);
    return new TableType(row, tables.get(spec.root()).key(), mutable);
  }

  /** The type of a table's rows, with the rows that are joined to them. */
  public static Row joined(
      ViewTable table, List<ViewJoin> joins, Map<ViewTable, TableType> tables) {
    Row row = tables.get(table).row();
    for (ViewJoin join : joins) {
      Row joined = joined(join.table(), join.joins(), tables);
      row = row.with(join.name(), join.many() ? new ListOf(joined) : joined);
    }
    return row;
  }

  /** Compiles expressions over the rows of a table and its joins, by a generation's rules. */
  static Function<String, CelExpression> compiler(
      ViewTable table, List<ViewJoin> joins, ViewLayout layout, boolean condition) {
    if (layout.types().isEmpty()) {
      return text -> RowExpression.of(text, layout.hasNumbers(), condition);
    }
    Row row = joined(table, joins, layout.types());
    return text -> RowExpression.of(text, row, condition);
  }

  private static ValueType part(Object part, Row row) {
    if (part instanceof Map<?, ?> template) {
      Map<String, ValueType> fields = new LinkedHashMap<>();
      template.forEach((name, field) -> fields.put(String.valueOf(name), part(field, row)));
      return new Row(fields);
    } else if (part instanceof List<?> items) {
      return new ListOf(
          items.stream()
              .map(item -> part(item, row))
              .reduce(ValueType::common)
              .orElse(ValueType.UNKNOWN));
    }
    return TypeInference.of(RowExpression.of((String) part), Map.of(RowExpression.ROW, row), true);
  }
}
