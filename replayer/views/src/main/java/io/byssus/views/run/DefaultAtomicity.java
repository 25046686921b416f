package io.byssus.views.run;

import io.byssus.client.NamespaceNotFoundException;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.model.Formats;
import io.byssus.tables.SourceDatabases;
import io.byssus.tables.ViewNames;
import io.byssus.tables.cuts.Atomicity;
import io.byssus.tables.origin.Table;
import io.byssus.views.pipeline.UsedColumns;
import io.byssus.views.pipeline.ViewLayout;
import io.byssus.views.spec.ViewSpec;
import io.byssus.views.spec.ViewTable;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Chooses the atomicity of a generation whose definition sets none. */
record DefaultAtomicity(ViewSpec spec, SourceDatabases databases) {
  /** The layout of the served generation, if a rebuild must keep its atomicity. */
  static Optional<ViewLayout> predecessor(ViewNames names, ReplayerContext context) {
    return context
        .client()
        .definitions()
        .get(ViewSpec.NAME, names.view())
        .serving()
        .flatMap(
            served -> {
              ViewSpec old = Definitions.readStored(served.yaml(), ViewSpec.KIND);
              var layouts =
                  new LayoutStore(
                      context, new ViewNames(names.cluster(), names.view(), served.number()));
              try {
                return old.atomicity().isPresent()
                    ? Optional.empty()
                    : Optional.of(layouts.read().orElse(ViewLayout.plain(old)));
              } catch (NamespaceNotFoundException deleted) {
                return Optional.of(ViewLayout.plain(old));
              }
            });
  }

  /** Adds the choice to a layout. {@code tables} lacks those of a database that did not respond. */
  ViewLayout choose(
      ViewLayout layout,
      Map<ViewTable, Table> tables,
      Optional<ViewLayout> predecessor,
      int format) {
    List<ViewTable> captured =
        spec.tables()
            .filter(table -> !table.isDerived() && databases.hasCommits(table.source()))
            .toList();
    if (spec.atomicity().isPresent() || captured.isEmpty()) {
      return layout;
    }
    if (predecessor.isPresent()) {
      return layout.with(predecessor.get().atomicity(), predecessor.get().rowReason());
    }
    var used = new UsedColumns(spec, layout);
    return captured.stream()
        .flatMap(
            table ->
                (tables.containsKey(table)
                        ? tables
                            .get(table)
                            .rereadCause(
                                column ->
                                    format < Formats.LOGGED_ROWS || used.of(table).includes(column))
                        : Optional.of("could not be checked"))
                    .map(cause -> table.table() + " " + cause).stream())
        .findFirst()
        .map(reason -> layout.with(Atomicity.ROW, reason))
        .orElse(layout.with(Atomicity.TRANSACTION, ""));
  }
}
