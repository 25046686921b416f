package io.byssus.tables.types;

import io.byssus.definitions.DefinitionName;
import io.byssus.expressions.ValueType;
import io.byssus.expressions.ValueType.Row;
import io.byssus.model.ErrorValue;
import io.byssus.tables.TableKind.Trait;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Puts error values in place of the columns that a view's documents have lost. A view that shows
 * whole rows continues after a column is dropped or renamed, and its readers must not take that
 * column for null. See decision 0120. Immutable.
 */
public final class AbsentColumns {
  private final Row type;
  private final List<List<String>> paths;

  /**
   * For one reader of a table. Does nothing unless that is a view with types.
   *
   * @param paths the fields that the reader needs
   */
  public AbsentColumns(DefinitionName input, Optional<TableType> type, Set<List<String>> paths) {
    this.type = type.map(TableType::row).orElse(Row.UNTYPED);
    this.paths = Trait.DOCUMENTS.holdsFor(input) ? List.copyOf(paths) : List.of();
  }

  /** Changes a parsed row in place. */
  public void mark(Map<String, Object> row) {
    for (List<String> path : paths) {
      mark(row, type, path);
    }
  }

  @SuppressWarnings("unchecked") // The types that JsonValues reads.
  private static void mark(Object value, ValueType type, List<String> path) {
    if (path.isEmpty() || ErrorValue.is(value)) {
      return;
    }
    String name = path.get(0);
    if (value instanceof List<?> items) {
      items.forEach(item -> mark(item, type.item(), path));
    } else if (value instanceof Map<?, ?> row
        && type instanceof Row declared
        && declared.fields().containsKey(name)) {
      if (row.containsKey(name)) {
        mark(row.get(name), declared.field(name), path.subList(1, path.size()));
      } else if (!isUnmatchedJoin(row)) {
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
        "the view's documents no longer have the column %s; restore it, or edit the definitions that use it"
            .formatted(column));
  }
}
