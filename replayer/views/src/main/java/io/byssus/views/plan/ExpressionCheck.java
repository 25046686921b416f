package io.byssus.views.plan;

import io.byssus.expressions.CelExpression;
import io.byssus.expressions.FieldCheck;
import io.byssus.expressions.ValueShape;
import io.byssus.expressions.ValueShape.Scalar;
import io.byssus.expressions.ValueType;
import io.byssus.tables.origin.Column;
import io.byssus.tables.origin.Table;
import io.byssus.tables.types.ReleasedValues;
import io.byssus.tables.types.TableType;
import io.byssus.tables.types.Values;
import io.byssus.views.pipeline.NumberColumns;
import io.byssus.views.pipeline.ViewLayout;
import io.byssus.views.spec.RowExpression;
import io.byssus.views.spec.ViewJoin;
import io.byssus.views.spec.ViewSpec;
import io.byssus.views.spec.ViewTable;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Checks the expressions of a running generation against the current table definitions. */
public final class ExpressionCheck {
  private static final String REBUILD =
      "To rebuild the view, change its definition, for example by putting an expression in"
          + " parentheses, and apply it";

  private final Map<ViewTable, Table> tables;
  private final ViewLayout layout;
  private final Set<String> errors = new LinkedHashSet<>();
  private final Set<String> warnings = new LinkedHashSet<>();

  public ExpressionCheck(ViewCatalog catalog, ViewLayout layout) {
    this.tables = catalog.tables();
    this.layout = layout;
    ViewSpec spec = catalog.spec();
    check(spec.where(), spec.root(), List.of(), true);
    spec.allJoins().forEach(join -> check(join.where(), join.table(), List.of(), true));
    check(spec.having(), spec.root(), spec.joins(), true);
    checkDocument(spec.document(), spec);
    if (layout.types().isEmpty()) {
      checkReleasedRules(spec);
    } else if (!spec.root().isDerived() && layout.types().get(spec.root()).key().isEmpty()) {
      warnings.add(
          "the documents have no column types, because the database did not respond when the view"
              + " was built, so a rebuild is recommended. "
              + REBUILD);
    }
  }

  /** The expressions that fail on the current columns. */
  List<String> errors() {
    return List.copyOf(errors);
  }

  /** The reasons why a new generation would compute other results. */
  public List<String> warnings() {
    return List.copyOf(warnings);
  }

  /** Returns the numeric columns that a table has now. */
  static NumberColumns numbers(Table table) {
    Set<String> integers = new HashSet<>();
    Set<String> decimals = new HashSet<>();
    Set<String> floats = new HashSet<>();
    for (Column column : table.columns().values()) {
      if (column.type().operand() instanceof Scalar type && type.isNumber()) {
        switch (type) {
          case FLOAT -> floats.add(column.name());
          case DECIMAL, DOUBLE -> decimals.add(column.name());
          default -> integers.add(column.name());
        }
      }
    }
    return new NumberColumns(integers, decimals, floats);
  }

  private void checkDocument(Object part, ViewSpec spec) {
    if (part instanceof String expression) {
      check(expression, spec.root(), spec.joins(), false);
    } else {
      Collection<?> items = part instanceof Map<?, ?> fields ? fields.values() : (List<?>) part;
      items.forEach(item -> checkDocument(item, spec));
    }
  }

  private void check(String text, ViewTable table, List<ViewJoin> joins, boolean condition) {
    CelExpression expression = RowExpression.of(text);
    FieldCheck.Result typed = check(expression, shape(true, table, joins), condition);
    List<String> problems = typed.problems();
    if (layout.hasNumbers()) {
      tables.keySet().forEach(each -> checkTypes(each, typed.columns()));
    } else {
      problems = check(expression, shape(false, table, joins), condition).problems();
      if (typed.computesWithQuotedNumbers()) {
        warnings.add(
            "%s: this generation treats BIGINT and DECIMAL values as strings, and may treat whole floating-point values as integers. A rebuild is recommended, and uses the columns' types. %s"
                .formatted(text, REBUILD));
      }
    }
    problems.forEach(problem -> errors.add(text + ": " + problem));
  }

  private static FieldCheck.Result check(
      CelExpression expression, ValueShape row, boolean condition) {
    return expression.check(Map.of(RowExpression.ROW, row), condition);
  }

  private ValueShape shape(boolean numbers, ViewTable table, List<ViewJoin> joins) {
    return new CatalogCheck(tables, numbers).shape(table, joins);
  }

  /** Warns of the parts whose results can differ in a generation with types. */
  private void checkReleasedRules(ViewSpec spec) {
    for (ViewJoin join : spec.allJoins().filter(ViewJoin::many).toList()) {
      TableType type = TableType.of(tables.get(join.table()));
      Stream<ValueType> ordered =
          join.orderBy()
              .map(column -> Stream.of(type.row().field(column)))
              .orElse(type.key().stream());
      if (!join.table().isDerived() && ordered.anyMatch(ReleasedValues::mayMisorder)) {
        warnings.add(ReleasedValues.warning("the order of join " + join.name()) + REBUILD);
      }
    }
    spec.tables()
        .filter(table -> ReleasedValues.hasTotals(table.input()))
        .forEach(
            table ->
                warnings.add(ReleasedValues.warning("the totals of " + table.table()) + REBUILD));
  }

  /** Warns of the columns in use whose values the generation reads as another type. */
  private void checkTypes(ViewTable table, Set<String> used) {
    NumberColumns built = layout.numbers(table);
    NumberColumns current = numbers(tables.get(table));
    for (Column column : tables.get(table).columns().values()) {
      String name = column.name();
      String qualified = table.table() + "." + name;
      boolean stringsDiffer =
          column.type().shape().equals(Scalar.STRING)
              && (built.integers().contains(name) != current.integers().contains(name)
                  || built.decimals().contains(name) != current.decimals().contains(name));
      boolean floatsDiffer = built.floats().contains(name) != current.floats().contains(name);
      boolean differs =
          layout
              .type(table)
              .map(
                  type ->
                      !table.isDerived()
                          && !Values.readAlike(type.row().field(name), column.valueType()))
              .orElse(stringsDiffer || floatsDiffer);
      if (used.contains(qualified) && differs) {
        warnings.add(
            "%s is now %s, which it was not known to be when the view was built, so a rebuild is recommended. %s"
                .formatted(qualified, column.type(), REBUILD));
      }
    }
  }
}
