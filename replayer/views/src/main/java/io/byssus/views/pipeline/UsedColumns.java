package io.byssus.views.pipeline;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.byssus.expressions.FieldPaths;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.TableName;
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
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The columns on which a view's documents depend. Key columns may be missing. */
public final class UsedColumns {
  private final Map<ViewTable, ColumnUse> tables = new HashMap<>();

  private final SetMultimap<ViewTable, List<String>> needed = HashMultimap.create();

  private enum Use {
    NEEDED,
    TESTED,
    WHOLE
  }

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

  /** The fields of a table that must not be absent. See {@link FieldPaths#needed}. */
  Set<List<String>> needed(ViewTable table) {
    return needed.get(table);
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
        addPath(path, paths.needed().contains(path) ? Use.NEEDED : Use.TESTED, table, joins);
      }
      paths.whole().forEach(path -> addPath(path, Use.WHOLE, table, joins));
    } else {
      Collection<?> items = part instanceof Map<?, ?> fields ? fields.values() : (List<?>) part;
      items.forEach(item -> addExpressions(item, table, joins));
    }
  }

  /** An index can name a column of a row that the document shows whole. */
  private void addIndexed(Object part, List<String> field, ViewSpec spec) {
    if (part instanceof String text) {
      for (var shown : new FieldPaths(RowExpression.of(text), RowExpression.ROW).whole()) {
        List<String> path = Stream.concat(shown.stream(), field.stream()).toList();
        addPath(path, Use.NEEDED, spec.root(), spec.joins());
      }
    } else if (part instanceof List<?> items) {
      items.forEach(item -> addIndexed(item, field, spec));
    } else if (part instanceof Map<?, ?> fields && !field.isEmpty()) {
      addIndexed(fields.get(field.get(0)), field.subList(1, field.size()), spec);
    }
  }

  private void addPath(List<String> path, Use use, ViewTable table, List<ViewJoin> joins) {
    if (!path.isEmpty()) {
      joins.stream()
          .filter(join -> join.name().equals(path.get(0)))
          .findFirst()
          .ifPresentOrElse(
              join -> addPath(path.subList(1, path.size()), use, join.table(), join.joins()),
              () -> {
                addNamed(table, path.subList(0, 1));
                if (use == Use.NEEDED) {
                  needed.put(table, path);
                }
              });
    } else if (use == Use.WHOLE) {
      tables.merge(table, ColumnUse.WHOLE_ROWS, ColumnUse::and);
      joins.forEach(join -> addPath(path, Use.WHOLE, join.table(), join.joins()));
    }
  }

  /** Adds the columns of a join, which are always needed. */
  private void add(ViewTable table, List<String> columns) {
    addNamed(table, columns);
    columns.forEach(column -> needed.put(table, List.of(column)));
  }

  private void addNamed(ViewTable table, List<String> columns) {
    tables.merge(table, new ColumnUse(Set.copyOf(columns), false), ColumnUse::and);
  }
}
