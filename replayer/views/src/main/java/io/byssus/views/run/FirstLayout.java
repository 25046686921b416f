package io.byssus.views.run;

import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.runtime.kafka.Topics;
import io.byssus.sinks.NamespaceTarget;
import io.byssus.tables.SourceDatabases;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.TableKind.Trait;
import io.byssus.tables.ViewNames;
import io.byssus.tables.origin.Table;
import io.byssus.tables.types.TableType;
import io.byssus.tables.types.TypeAgreement;
import io.byssus.views.pipeline.UsedColumns;
import io.byssus.views.pipeline.ViewLayout;
import io.byssus.views.spec.ViewSpec;
import io.byssus.views.spec.ViewTable;
import java.io.IOException;
import java.util.Map;

/** Chooses the layout of a new generation from its tables' definitions. */
final class FirstLayout {
  private final RunnableGeneration generation;
  private final ReplayerContext context;
  private final TypeAgreement types;
  private final ViewProblems problems;
  private final ViewSpec spec;
  private final ViewNames names;
  private final SourceDatabases databases;

  FirstLayout(
      RunnableGeneration generation,
      ReplayerContext context,
      TypeAgreement types,
      ViewProblems problems) {
    this.generation = generation;
    this.context = context;
    this.types = types;
    this.problems = problems;
    this.spec = (ViewSpec) generation.spec();
    this.names = ViewInputs.names(generation, context);
    this.databases = types.databases();
  }

  /**
   * Checks a new generation and stores its layout. The layout is stored before the topics are
   * created, so a generation with topics and no layout was begun by a release of format 2.
   */
  void storeLayout(Topics topics, boolean served) {
    boolean begun = !topics.partitions(names.notifications()).isEmpty();
    NamespaceTarget.create(context.client(), names.rowNamespace());
    var layouts = new LayoutStore(context, names);
    if (begun || served || layouts.read().isPresent()) {
      return;
    }
    String yaml =
        TableGeneration.fetch(
                context.client().definitions(), generation.definition(), generation.number())
            .yaml();
    ViewLayout layout;
    Map<ViewTable, Table> tables = Map.of();
    try {
      ViewCatalog catalog = ViewCatalog.read(spec, databases);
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
    requireFormerColumns(layout);
    layouts.propose(new DefaultAtomicity(generation, topics, context).choose(layout, tables));
  }

  /** The checks of expressions accept a column that is only tested, as with {@code has()}. */
  private void requireFormerColumns(ViewLayout layout) {
    Map<ViewTable, TableType> served =
        types
            .serving()
            .map(old -> new ViewNames(context.clusterName(), names.view(), old.number()))
            .flatMap(old -> new LayoutStore(context, old).read())
            .map(ViewLayout::types)
            .orElse(Map.of());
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
