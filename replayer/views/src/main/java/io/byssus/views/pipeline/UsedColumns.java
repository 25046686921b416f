package io.byssus.views.pipeline;

import io.byssus.expressions.FieldPaths;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.TableName;
import io.byssus.views.spec.RowExpression;
import io.byssus.views.spec.ViewJoin;
import io.byssus.views.spec.ViewSource;
import io.byssus.views.spec.ViewSpec;
import io.byssus.views.spec.ViewTable;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The columns on which a view's documents depend. Key columns may be missing. */
public final class UsedColumns {
  private final Map<ViewTable, ColumnUse> tables = new HashMap<>();

  /** Analyses the joins and the expressions of a generation. */
  public UsedColumns(ViewSpec spec, ViewLayout layout) {
    addJoins(spec.root(), spec.joins(), layout.joins().iterator());
    addExpressions(spec.where(), spec.root(), List.of());
    addExpressions(spec.having(), spec.root(), spec.joins());
    addExpressions(
        spec.document().isEmpty() ? RowExpression.ROW : spec.document(), spec.root(), spec.joins());
  }

  /** The use of one of the view's tables. */
  public ColumnUse of(ViewTable table) {
    return tables.get(table);
  }

  /** The use of each table of a source. */
  public Map<TableName, ColumnUse> of(ViewSource source) {
    return tables.keySet().stream()
        .filter(table -> table.input().equals(source.input()))
        .collect(Collectors.toMap(ViewTable::name, tables::get));
  }

  private void addJoins(ViewTable above, List<ViewJoin> joins, Iterator<JoinKey> keys) {
    add(above, List.of());
    for (ViewJoin join : joins) {
      add(join.many() ? join.table() : above, join.by());
      add(join.many() ? above : join.table(), keys.next().references());
      add(join.table(), join.orderBy().stream().toList());
      addExpressions(join.where(), join.table(), List.of());
      addJoins(join.table(), join.joins(), keys);
    }
  }

  private void addExpressions(Object part, ViewTable table, List<ViewJoin> joins) {
    if (part instanceof String text) {
      var paths = new FieldPaths(RowExpression.of(text), RowExpression.ROW);
      paths.named().forEach(path -> addPath(path, false, table, joins));
      paths.whole().forEach(path -> addPath(path, true, table, joins));
    } else {
      Collection<?> items = part instanceof Map<?, ?> fields ? fields.values() : (List<?>) part;
      items.forEach(item -> addExpressions(item, table, joins));
    }
  }

  private void addPath(List<String> path, boolean whole, ViewTable table, List<ViewJoin> joins) {
    if (!path.isEmpty()) {
      joins.stream()
          .filter(join -> join.name().equals(path.get(0)))
          .findFirst()
          .ifPresentOrElse(
              join -> addPath(path.subList(1, path.size()), whole, join.table(), join.joins()),
              () -> add(table, path.subList(0, 1)));
    } else if (whole) {
      tables.merge(table, ColumnUse.WHOLE_ROWS, ColumnUse::and);
      joins.forEach(join -> addPath(path, true, join.table(), join.joins()));
    }
  }

  private void add(ViewTable table, List<String> columns) {
    tables.merge(table, new ColumnUse(Set.copyOf(columns), false), ColumnUse::and);
  }
}
