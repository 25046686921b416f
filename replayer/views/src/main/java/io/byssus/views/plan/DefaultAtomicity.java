package io.byssus.views.plan;

import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.keys.TableName;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.TableInput;
import io.byssus.tables.cuts.CutInput;
import io.byssus.tables.cuts.CutInputs;
import io.byssus.tables.flow.FlowContext;
import io.byssus.tables.origin.Table;
import io.byssus.tables.plan.Atomicity;
import io.byssus.tables.plan.Weakness;
import io.byssus.views.pipeline.UsedColumns;
import io.byssus.views.pipeline.ViewLayout;
import io.byssus.views.spec.ViewSpec;
import io.byssus.views.spec.ViewTable;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Chooses a new generation's atomicity if its definition sets none, and whether it has marks. */
record DefaultAtomicity(RunnableGeneration generation, FlowContext context) {
  /** The generation that a rebuild replaces. */
  record Served(ViewSpec spec, ViewLayout layout) {
    /** Whether it applies transactions, but reads results as they arrive, as format 4 did. */
    boolean ignoresMarks() {
      return spec.withDefault(layout.atomicity()).isTransactional()
          && spec.tables().anyMatch(ViewTable::isDerived)
          && !layout.marks();
    }
  }

  /** Adds the choice to a layout. {@code tables} lacks those of a database that did not respond. */
  ViewLayout choose(ViewLayout layout, Map<ViewTable, Table> tables, Optional<Served> replaced) {
    Optional<Served> served =
        replaced.filter(old -> old.spec.atomicity().equals(spec().atomicity()));
    boolean marks = generation.typed() && served.filter(Served::ignoresMarks).isEmpty();
    ViewLayout chosen = layout;
    if (spec().atomicity().isEmpty()) {
      chosen =
          served
              .map(old -> layout.with(old.layout.atomicity(), old.layout.rowReason()))
              .orElseGet(() -> byInputs(layout, tables));
    }
    return marks && spec().withDefault(chosen.atomicity()).isTransactional()
        ? chosen.withMarks()
        : chosen;
  }

  private ViewSpec spec() {
    return (ViewSpec) generation.spec();
  }

  /** One input with commits suffices for {@code transaction}, unless one can hold the view. */
  private ViewLayout byInputs(ViewLayout layout, Map<ViewTable, Table> tables) {
    var used = new UsedColumns(spec(), layout);
    ViewLayout chosen = layout;
    for (DefinitionName from : spec().tables().map(ViewTable::input).distinct().toList()) {
      if (TableInput.isDerived(from) && !generation.typed()) {
        continue;
      }
      Map<TableName, ColumnUse> uses = new HashMap<>();
      Map<TableName, Table> definitions = new HashMap<>();
      for (ViewTable table : spec().tables().filter(one -> one.input().equals(from)).toList()) {
        uses.put(table.name(), used.of(table));
        Optional.ofNullable(tables.get(table)).ifPresent(one -> definitions.put(table.name(), one));
      }
      CutInput input = new CutInputs(context).resolve(from, generation.inputs().get(from), uses);
      if (!input.sources().isEmpty()) {
        Optional<Weakness> objection = input.objection(definitions);
        if (objection.isPresent()) {
          return layout.with(Atomicity.ROW, objection.get().toString());
        }
        chosen = layout.with(Atomicity.TRANSACTION, "");
      }
    }
    return chosen;
  }
}
