package io.byssus.views.pipeline;

import io.byssus.expressions.FieldPaths;
import io.byssus.keys.TableName;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.types.FieldUses;
import io.byssus.tables.types.FieldUses.Use;
import io.byssus.views.spec.RowExpression;
import io.byssus.views.spec.ViewIndex;
import io.byssus.views.spec.ViewJoin;
import io.byssus.views.spec.ViewSource;
import io.byssus.views.spec.ViewSpec;
import io.byssus.views.spec.ViewTable;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The columns on which a view's documents depend. Key columns may be missing. */
public final class UsedColumns {
  private final Map<ViewTable, ColumnUse> tables = new HashMap<>();

  private final Map<ViewTable, FieldUses> fields = new HashMap<>();

  /** Analyses the joins and the expressions of a generation. */
  public UsedColumns(ViewSpec spec, ViewLayout layout) {
    addJoins(spec.root(), spec.joins(), layout.joins().iterator());
    addExpressions(spec.where(), spec.root(), List.of());
    addExpressions(spec.having(), spec.root(), spec.joins());
    Object document = spec.document().isEmpty() ? RowExpression.ROW : spec.document();
    addExpressions(document, spec.root(), spec.joins());
    if (spec.function().isEmpty()) {
      for (ViewIndex index : spec.indexes()) {
        index.fields().forEach(field -> addIndexed(document, ViewIndex.path(field), spec));
      }
    }
  }

  /** The fields of a table that the view names, at any depth. */
  public FieldUses fields(ViewTable table) {
    return fields.computeIfAbsent(table, _ -> new FieldUses());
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
      for (List<String> path : paths.named()) {
        addPath(path, Optional.of(FieldUses.use(paths, path)), table, joins);
      }
      paths.whole().forEach(path -> addPath(path, Optional.empty(), table, joins));
    } else {
      Collection<?> items = part instanceof Map<?, ?> members ? members.values() : (List<?>) part;
      items.forEach(item -> addExpressions(item, table, joins));
    }
  }

  /** An index can name a column of a row that the document shows whole. */
  private void addIndexed(Object part, List<String> field, ViewSpec spec) {
    if (part instanceof String text) {
      for (var shown : new FieldPaths(RowExpression.of(text), RowExpression.ROW).whole()) {
        List<String> path = Stream.concat(shown.stream(), field.stream()).toList();
        addPath(path, Optional.of(Use.INDEXED), spec.root(), spec.joins());
      }
    } else if (part instanceof List<?> items) {
      items.forEach(item -> addIndexed(item, field, spec));
    } else if (part instanceof Map<?, ?> members && !field.isEmpty()) {
      addIndexed(members.get(field.get(0)), field.subList(1, field.size()), spec);
    }
  }

  /** {@code use} is empty if the value is shown whole. */
  private void addPath(
      List<String> path, Optional<Use> use, ViewTable table, List<ViewJoin> joins) {
    if (!path.isEmpty()) {
      joins.stream()
          .filter(join -> join.name().equals(path.get(0)))
          .findFirst()
          .ifPresentOrElse(
              join -> addPath(path.subList(1, path.size()), use, join.table(), join.joins()),
              () -> {
                addNamed(table, path.subList(0, 1));
                use.ifPresent(named -> fields(table).add(path, named));
              });
    } else if (use.isEmpty()) {
      tables.merge(table, ColumnUse.WHOLE_ROWS, ColumnUse::and);
      joins.forEach(join -> addPath(path, use, join.table(), join.joins()));
    }
  }

  /** Adds the columns of a join, which it always reads. */
  private void add(ViewTable table, List<String> columns) {
    addNamed(table, columns);
    columns.forEach(column -> fields(table).add(List.of(column), Use.READ));
  }

  private void addNamed(ViewTable table, List<String> columns) {
    tables.merge(table, new ColumnUse(Set.copyOf(columns), false), ColumnUse::and);
  }
}
