package io.byssus.signals.topology;

import io.byssus.signals.spec.EventSource;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.spec.SpecColumns;
import io.byssus.tables.types.AbsentColumns;
import io.byssus.tables.types.FieldUses;
import io.byssus.tables.types.TableType;
import java.util.Map;
import java.util.Optional;

/** Turns the values of a source's parsed events into the operands of expressions. */
final class RowConverter {
  private final Optional<TableType> type;
  private final Optional<AbsentColumns> absent;

  RowConverter(EventSpec spec, EventSource source) {
    type = source.type();
    absent =
        source
            .input()
            .map(
                input ->
                    new AbsentColumns(
                        input.from(), type, FieldUses.of(SpecColumns.uses(spec, source))));
  }

  /** Changes the event in place. */
  void convert(Map<String, Object> event) {
    type.ifPresent(known -> known.row().convert(event));
    absent.ifPresent(columns -> columns.mark(event));
  }
}
