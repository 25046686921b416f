package io.byssus.views.run;

import io.byssus.client.definitions.GenerationDescription;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.expressions.ValueShape;
import io.byssus.runtime.config.Section;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.views.run.TableCatalog.Column;
import io.byssus.views.spec.RowExpression;
import io.byssus.views.spec.TableCheck;
import io.byssus.views.spec.ViewJoin;
import io.byssus.views.spec.ViewSpec;
import io.byssus.views.spec.ViewTable;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks a view against its tables: every column that it names must be captured, and joined columns
 * must hold the primary key of the other table, in the same text.
 */
final class CatalogCheck implements TableCheck {
  /** Their texts in keys are others than in rows. */
  private static final Set<String> UNLIKE_IN_KEYS =
      Set.of(
          "binary",
          "varbinary",
          "blob",
          "tinyblob",
          "mediumblob",
          "longblob",
          "bit",
          "float",
          "double",
          TableCatalog.MASKED);

  private final Map<ViewTable, Map<String, Column>> tables;

  /**
   * @param tables the columns of each by their names; none: it is not there
   */
  CatalogCheck(Map<ViewTable, Map<String, Column>> tables) {
    this.tables = Map.copyOf(tables);
  }

  /**
   * Checks a generation of a view.
   *
   * @throws io.byssus.runtime.config.ConfigException with all that is wrong, each with its line
   * @throws SQLException where a database does not answer
   */
  static void check(RunnableGeneration generation, ReplayerContext context) throws SQLException {
    Map<ViewTable, Map<String, Column>> tables = new HashMap<>();
    Map<String, TableCatalog> catalogs = new HashMap<>();
    try {
      for (ViewTable table : ((ViewSpec) generation.spec()).tables().distinct().toList()) {
        TableCatalog catalog = catalogs.get(table.source());
        if (catalog == null) {
          int source = generation.inputs().get(table.input());
          String yaml = yaml(context, table.input().kind(), table.source(), source);
          var spec = Definitions.readStored(yaml, ChangeSourceSpec.KIND);
          catalog =
              TableCatalog.open(spec, context.secrets().apply(spec.database().passwordFile()));
          catalogs.put(table.source(), catalog);
        }
        tables.put(table, catalog.columns(table.name()));
      }
    } finally {
      for (TableCatalog catalog : catalogs.values()) {
        catalog.close();
      }
    }
    String view = generation.definition().name();
    Definitions.readStored(
        yaml(context, ViewSpec.NAME, view, generation.number()),
        ViewSpec.checked(new CatalogCheck(tables)));
  }

  private static String yaml(ReplayerContext context, String kind, String name, int number) {
    return context.client().definitions().get(kind, name).generations().stream()
        .filter(generation -> generation.number() == number)
        .map(GenerationDescription::yaml)
        .findFirst()
        .orElseThrow(() -> new IllegalStateException(kind + " " + name + " has changed meanwhile"));
  }

  @Override
  public void checkRoot(Section settings, ViewTable root, String where) {
    checkTable(settings, "table", root, where);
  }

  private void checkTable(Section settings, String setting, ViewTable table, String where) {
    if (tables.get(table).isEmpty()) {
      settings.problem(
          setting,
          table.input()
              + " captures no table "
              + table.table()
              + "; check its name, the source's tables, and that its user may read it");
    } else if (!isUsable(table)) {
      settings.problem(setting, table.table() + " has no primary key; give it one");
    }
    problem(where, shape(table, List.of()), true)
        .ifPresent(problem -> settings.problem("where", problem));
  }

  private boolean isUsable(ViewTable table) {
    return !TableCatalog.key(tables.get(table)).isEmpty();
  }

  @Override
  public Optional<String> problem(String expression, ViewTable table, List<ViewJoin> joins) {
    return problem(expression, shape(table, joins), false);
  }

  private static Optional<String> problem(String expression, ValueShape row, boolean condition) {
    List<String> problems =
        RowExpression.of(expression).problems(Map.of(RowExpression.ROW, row), condition);
    return problems.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", problems));
  }

  /** A table that is not there is reported once, and not with each of its columns. */
  private ValueShape shape(ViewTable table, List<ViewJoin> joins) {
    return isUsable(table) ? row(table, joins) : ValueShape.ANY;
  }

  private ValueShape.Row row(ViewTable table, List<ViewJoin> joins) {
    Map<String, ValueShape> fields = new LinkedHashMap<>();
    tables.get(table).forEach((name, column) -> fields.put(name, column.value()));
    for (ViewJoin join : joins) {
      ValueShape joined = shape(join.table(), join.joins());
      fields.put(join.name(), join.many() ? new ValueShape.ListOf(joined) : joined);
    }
    return new ValueShape.Row(table.table(), fields);
  }

  @Override
  public void checkJoin(Section settings, ViewJoin join, ViewTable above) {
    checkTable(settings, join.many() ? "many" : "one", join.table(), join.where());
    if (!isUsable(above) || !isUsable(join.table())) {
      return;
    }
    ViewTable holder = join.many() ? join.table() : above;
    ViewTable target = join.many() ? above : join.table();
    List<Column> key = TableCatalog.key(tables.get(target));
    if (key.size() != join.by().size()) {
      settings.problem(
          "by",
          target.table()
              + " has the primary key "
              + key.stream().map(Column::name).toList()
              + "; name as many columns that hold it");
      return;
    }
    for (int i = 0; i < key.size(); i++) {
      Column column = column(settings, "by", holder, join.by().get(i));
      if (column != null) {
        compare(settings, holder.table() + "." + column.name(), column, target, key.get(i));
      }
    }
    join.orderBy().ifPresent(name -> column(settings, "orderBy", join.table(), name));
  }

  private Column column(Section settings, String setting, ViewTable table, String name) {
    row(table, List.of()).problem(name).ifPresent(problem -> settings.problem(setting, problem));
    return tables.get(table).get(name);
  }

  private static void compare(
      Section settings, String name, Column column, ViewTable target, Column key) {
    String other = target.table() + "." + key.name();
    if (!column.type().equals(key.type())) {
      settings.problem(
          "by", name + " is " + column.type() + ", and " + other + " is " + key.type());
    } else if (UNLIKE_IN_KEYS.contains(key.type())) {
      settings.problem(
          "by", other + " is " + key.type() + ", by which rows cannot be joined; use another key");
    } else if (key.type().equals("text")) {
      Map.of(name, column, other, key).entrySet().stream()
          .filter(text -> !text.getValue().collation().endsWith("_bin"))
          .sorted(Map.Entry.comparingByKey())
          .forEach(text -> refuse(settings, text.getKey(), text.getValue().collation()));
    }
  }

  private static void refuse(Section settings, String name, String collation) {
    settings.problem(
        "by",
        name
            + " has the collation "
            + collation
            + ", by which different texts can be equal; give it one that ends with _bin");
  }
}
