package io.byssus.sinks;

import io.byssus.definitions.DefinitionName;
import io.byssus.keys.TableName;
import io.byssus.tables.DerivedTable;
import io.byssus.tables.TableInput;
import io.byssus.tables.TableKind.Trait;
import io.byssus.tables.TablePatterns;
import java.util.List;
import java.util.Optional;

/**
 * Where captured changes, or the results of a definition, are written.
 *
 * @param from the change source, or the definition whose results are written
 * @param tables which of the source's tables: {@code DATABASE.TABLE}, in which * stands for any
 *     characters; empty: all
 * @param target where to
 */
public record SinkSpec(DefinitionName from, List<String> tables, TargetSpec target)
    implements DerivedTable {

  public SinkSpec {
    tables = List.copyOf(tables);
  }

  /** Whether a table of the change source is carried. */
  public boolean carries(TableName table) {
    return new TablePatterns(tables).match(table);
  }

  /** The results that it carries; empty if it carries captured tables. */
  public Optional<TableInput> derived() {
    return Optional.of(from).filter(TableInput::isDerived).map(TableInput::derived);
  }

  /** Why the sink cannot be verified; empty if it can. */
  public Optional<String> whyUnverifiable() {
    if (derived().isPresent() && !Trait.DOCUMENTS.holdsFor(from)) {
      return Optional.of("it copies the results of a definition, not captured tables or a view");
    }
    return target.copies().isPresent()
        ? Optional.empty()
        : Optional.of("it keeps no copy of the rows");
  }

  /** Only for a webhook, which names exactly one table. */
  @Override
  public List<TableInput> inputTables() {
    return List.of(
        derived()
            .orElseGet(() -> TableInput.captured(from.name(), TableName.parse(tables.get(0)))));
  }

  @Override
  public Optional<String> whyNoTable() {
    return target.hasTable()
        ? Optional.empty()
        : Optional.of("a sink has a table only if it is a webhook with 'store: true'");
  }
}
