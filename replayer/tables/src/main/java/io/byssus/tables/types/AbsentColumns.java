package io.byssus.tables.types;

import io.byssus.definitions.DefinitionName;
import io.byssus.expressions.ValueType;
import io.byssus.expressions.ValueType.Row;
import io.byssus.model.ErrorValue;
import io.byssus.tables.TableKind.Trait;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Puts error values in place of the columns that a view's documents have lost. A view that shows
 * whole rows continues after a column is dropped or renamed, and its readers must not take that
 * column for null. See decision 0120. Immutable.
 */
public final class AbsentColumns {
  private final Row type;
  private final FieldUses uses;

  /** For one reader of a table. Does nothing unless that is a view with types. */
  public AbsentColumns(DefinitionName input, Optional<TableType> type, FieldUses uses) {
    this.type = type.map(TableType::row).orElse(Row.UNTYPED);
    this.uses = Trait.DOCUMENTS.holdsFor(input) ? uses : new FieldUses();
  }

  /** Changes a parsed row in place. */
  public void mark(Map<String, Object> row) {
    for (List<String> path : uses.named()) {
      mark(row, type, path, 0);
    }
  }

  @SuppressWarnings("unchecked") // The types that JsonValues reads.
  private void mark(Object value, ValueType type, List<String> path, int depth) {
    if (depth == path.size() || ErrorValue.is(value)) {
      return;
    }
    String name = path.get(depth);
    if (value instanceof List<?> items) {
      items.forEach(item -> mark(item, type.item(), path, depth));
    } else if (value instanceof Map<?, ?> row && type instanceof Row declared) {
      if (row.containsKey(name)) {
        mark(row.get(name), declared.field(name), path, depth + 1);
      } else if (uses.requires(declared, path.subList(0, depth + 1)) && !isUnmatchedJoin(row)) {
        ((Map<String, Object>) row).put(name, error(name).toMap());
      }
    }
  }

  /** A join that has found no row contains at most the joins that are nested in it. */
  private static boolean isUnmatchedJoin(Map<?, ?> row) {
    return row.values().stream().allMatch(value -> value instanceof List || value instanceof Map);
  }

  private static ErrorValue error(String column) {
    return new ErrorValue(
        ErrorValue.EVALUATION_FAILED,
        "the view's documents lack the column %s; restore it, or edit the definitions that use it"
            .formatted(column));
  }
}
