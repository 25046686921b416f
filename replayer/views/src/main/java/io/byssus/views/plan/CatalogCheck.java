package io.byssus.views.plan;

import io.byssus.expressions.ValueShape;
import io.byssus.runtime.config.Section;
import io.byssus.tables.origin.ColumnType;
import io.byssus.tables.origin.Table;
import io.byssus.tables.types.TableType;
import io.byssus.views.spec.RowExpression;
import io.byssus.views.spec.TableCheck;
import io.byssus.views.spec.ViewJoin;
import io.byssus.views.spec.ViewTable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Checks a view against its tables: every column that it names must be captured, and every join
 * must resolve.
 */
public final class CatalogCheck implements TableCheck {
  private final Map<ViewTable, Table> tables;
  private final Map<ViewTable, TableType> types;
  private final boolean numbers;

  /** If {@code numbers} is false, expressions see {@code BIGINT} and {@code DECIMAL} as strings. */
  public CatalogCheck(Map<ViewTable, Table> tables, boolean numbers) {
    this(tables, Map.of(), numbers);
  }

  /** A check for a generation that joins by these types. */
  public CatalogCheck(
      Map<ViewTable, Table> tables, Map<ViewTable, TableType> types, boolean numbers) {
    this.types = types;
    this.numbers = numbers;
    this.tables = Map.copyOf(tables);
  }

  @Override
  public void checkRoot(Section settings, ViewTable root, String where, List<ViewJoin> joins) {
    checkTable(settings, "table", root, where, joins);
  }

  private void checkTable(
      Section settings, String setting, ViewTable table, String where, List<ViewJoin> joins) {
    if (tables.get(table).columns().isEmpty()) {
      settings.problem(
          setting,
          table.input()
              + " does not capture table "
              + table.table()
              + "; check the table's name, the source's tables setting, and that the database"
              + " user may read it");
    } else if (!isUsable(table)) {
      settings.problem(
          setting, table.table() + " has no primary key; give it one so that it can be captured");
    }
    problem(where, shape(table, List.of()), true)
        .map(
            problem ->
                problem(where, table, joins, true).isPresent()
                    ? problem
                    : "cannot use joined rows; move that condition to the view's 'having'")
        .ifPresent(problem -> settings.problem("where", problem));
  }

  private boolean isUsable(ViewTable table) {
    return !tables.get(table).primaryKey().isEmpty();
  }

  @Override
  public Optional<String> problem(
      String expression, ViewTable table, List<ViewJoin> joins, boolean condition) {
    return problem(expression, shape(table, joins), condition);
  }

  private Optional<String> problem(String expression, ValueShape row, boolean condition) {
    List<String> problems =
        RowExpression.of(expression).check(Map.of(RowExpression.ROW, row), condition).problems();
    return problems.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", problems));
  }

  @Override
  public ValueShape shape(String expression, ViewTable table, List<ViewJoin> joins) {
    return RowExpression.of(expression)
        .check(Map.of(RowExpression.ROW, shape(table, joins, CatalogCheck::captured)), false)
        .shape();
  }

  /** Declared types that expressions do not check, such as arrays, are strings. */
  private static ValueShape captured(ColumnType type) {
    boolean declared = type.kind() != ColumnType.Kind.JSON;
    return declared && type.operand().equals(ValueShape.ANY)
        ? ValueShape.Scalar.STRING
        : type.operand();
  }

  /** A table that is not there is reported once, and not with each of its columns. */
  ValueShape shape(ViewTable table, List<ViewJoin> joins) {
    return shape(table, joins, numbers ? ColumnType::operand : ColumnType::shape);
  }

  private ValueShape shape(
      ViewTable table, List<ViewJoin> joins, Function<ColumnType, ValueShape> columns) {
    return isUsable(table) ? row(table, joins, columns) : ValueShape.ANY;
  }

  private ValueShape.Row row(
      ViewTable table, List<ViewJoin> joins, Function<ColumnType, ValueShape> columns) {
    Map<String, ValueShape> fields =
        new LinkedHashMap<>(tables.get(table).row(table.table(), columns).fields());
    for (ViewJoin join : joins) {
      ValueShape joined = shape(join.table(), join.joins(), columns);
      fields.put(join.name(), join.many() ? new ValueShape.ListOf(joined) : joined);
    }
    return new ValueShape.Row(table.table(), fields, tables.get(table).isSchemaless());
  }

  @Override
  public void checkJoin(Section settings, ViewJoin join, ViewTable above) {
    checkTable(settings, join.many() ? "many" : "one", join.table(), join.where(), join.joins());
    if (!isUsable(above) || !isUsable(join.table())) {
      return;
    }
    new JoinResolver(tables, types, join, above, settings::problem).resolve();
    join.orderBy()
        .flatMap(row(join.table(), List.of(), ColumnType::shape)::problem)
        .ifPresent(problem -> settings.problem("orderBy", problem));
  }
}
