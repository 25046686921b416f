package io.byssus.views.plan;

import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.tables.TableKind.Trait;
import io.byssus.tables.flow.FlowContext;
import io.byssus.tables.origin.Table;
import io.byssus.tables.plan.GenerationPlan;
import io.byssus.tables.plan.InputTypes;
import io.byssus.tables.types.StoredTypes;
import io.byssus.tables.types.TableType;
import io.byssus.views.pipeline.DocumentType;
import io.byssus.views.pipeline.UsedColumns;
import io.byssus.views.pipeline.ViewLayout;
import io.byssus.views.plan.DefaultAtomicity.Served;
import io.byssus.views.spec.ViewSpec;
import io.byssus.views.spec.ViewTable;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/** Makes the plan of a new generation from its tables' definitions, and checks it against them. */
public record ViewPlanner(
    RunnableGeneration generation, InputTypes types, ViewProblems problems, FlowContext context) {
  public GenerationPlan plan() {
    var spec = (ViewSpec) generation.spec();
    String yaml = context.generation(generation.definition(), generation.number()).yaml();
    ViewLayout layout;
    Map<ViewTable, Table> tables = Map.of();
    try {
      ViewCatalog catalog = ViewCatalog.read(spec, types.databases());
      tables = catalog.tables();
      layout = catalog.layout(yaml, generation.typed() ? catalog.types(types::results) : Map.of());
    } catch (IOException e) {
      boolean calculates =
          !spec.where().equals("true")
              || !spec.having().equals("true")
              || !spec.document().isEmpty();
      if (calculates && spec.joins().isEmpty()) {
        throw new IllegalStateException(
            "waiting for the database, because the view's expressions depend on its column types: "
                + e.getMessage(),
            e);
      }
      if (!spec.joins().isEmpty()) {
        throw new IllegalStateException(
            "waiting for the database, because the view must read the tables' keys and collations"
                + " before it can join them: "
                + e.getMessage(),
            e);
      }
      layout = ViewCatalog.uncheckedLayout(spec);
      layout =
          generation.typed()
              ? layout.with(Map.of(spec.root(), TableType.of(Table.ABSENT)))
              : layout;
      problems.warn(
          "the view's columns and keys were not checked because the database did not respond: "
              + e.getMessage());
    }
    Optional<Served> served = served();
    requireFormerColumns(spec, layout, served.map(old -> old.layout().types()).orElse(Map.of()));
    layout = new DefaultAtomicity(generation, context).choose(layout, tables, served);
    return layout.toPlan(
        generation.typed()
            ? Optional.of(new StoredTypes(DocumentType.of(spec, layout.types()), Map.of()))
            : Optional.empty());
  }

  private Optional<Served> served() {
    return context
        .predecessor(generation.definition(), generation.number())
        .map(
            old -> {
              var spec = (ViewSpec) old.spec();
              return new Served(spec, ViewLayout.of(context.plan(old), spec));
            });
  }

  /** The checks of expressions accept a column that is only tested, as with {@code has()}. */
  private static void requireFormerColumns(
      ViewSpec spec, ViewLayout layout, Map<ViewTable, TableType> served) {
    var used = new UsedColumns(spec, layout);
    layout
        .types()
        .forEach(
            (table, current) -> {
              if (served.containsKey(table)
                  && (!table.isDerived() || Trait.DOCUMENTS.holdsFor(table.input()))) {
                used.fields(table).requireFormer(table.table(), served.get(table), current);
              }
            });
  }
}
