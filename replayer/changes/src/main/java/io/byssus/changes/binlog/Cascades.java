package io.byssus.changes.binlog;

import io.byssus.changes.binlog.TableDefinition.Action;
import io.byssus.changes.binlog.TableDefinition.ForeignKey;
import io.debezium.relational.TableId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Determines which tables a change reaches through the actions of foreign keys. InnoDB executes
 * these actions itself, so the binlog has no events for the rows that they change.
 */
final class Cascades {
  /**
   * A chain of foreign keys from a changed table.
   *
   * @param key the last foreign key
   * @param deletes whether that key deletes rows, rather than updating them
   * @param origins see {@link #origin}; the keys are in lower case
   */
  record Path(ForeignKey key, boolean deletes, Map<String, String> origins) {
    /** The column of the changed table whose value a column of the affected rows has. */
    Optional<String> origin(String column) {
      return Optional.ofNullable(origins.get(column.toLowerCase(Locale.ROOT)));
    }
  }

  private final Map<TableId, List<ForeignKey>> byParent = new HashMap<>();

  /** Replaces the foreign keys of a child table. */
  void set(TableId child, List<ForeignKey> keys) {
    byParent.values().forEach(all -> all.removeIf(key -> key.child().equals(child)));
    byParent.values().removeIf(List::isEmpty);
    keys.forEach(key -> byParent.computeIfAbsent(key.parent(), p -> new ArrayList<>()).add(key));
  }

  /** The tables whose changes cascade. */
  Set<TableId> parents() {
    return byParent.keySet();
  }

  /** The foreign keys that refer to a table. */
  List<ForeignKey> referringTo(TableId parent) {
    return byParent.getOrDefault(parent, List.of());
  }

  /**
   * Returns the paths along which a change may cascade.
   *
   * @param deleted whether rows of the table were deleted
   * @param updated accepts the columns whose values changed
   */
  Set<Path> reached(TableId table, boolean deleted, Predicate<String> updated) {
    Set<Path> reached = new LinkedHashSet<>();
    follow(table, deleted, updated, Optional::of, reached);
    return reached;
  }

  /** The tables that any change of these tables may reach. */
  Set<TableId> descendants(Collection<TableId> parents) {
    Set<TableId> all = new LinkedHashSet<>();
    for (TableId parent : parents) {
      reached(parent, true, column -> true).forEach(path -> all.add(path.key.child()));
    }
    return all;
  }

  private void follow(
      TableId table,
      boolean deleted,
      Predicate<String> updated,
      Function<String, Optional<String>> origin,
      Set<Path> reached) {
    for (ForeignKey key : referringTo(table)) {
      Map<String, String> origins = new HashMap<>();
      for (int i = 0; i < key.columns().size(); i++) {
        String column = key.columns().get(i).toLowerCase(Locale.ROOT);
        origin.apply(key.parentColumns().get(i)).ifPresent(first -> origins.put(column, first));
      }
      var delete = new Path(key, true, origins);
      if (deleted && key.onDelete() == Action.CASCADE && reached.add(delete)) {
        follow(key.child(), true, column -> false, delete::origin, reached);
      }
      var update = new Path(key, false, origins);
      boolean updates =
          (deleted && key.onDelete() == Action.SET_NULL)
              || (key.onUpdate() != Action.NONE && key.parentColumns().stream().anyMatch(updated));
      if (updates && reached.add(update)) {
        Predicate<String> own = column -> key.columns().stream().anyMatch(column::equalsIgnoreCase);
        follow(key.child(), false, own, update::origin, reached);
      }
    }
  }
}
