package io.byssus.changes.binlog;

import io.byssus.changes.binlog.TableDefinition.Action;
import io.byssus.changes.binlog.TableDefinition.ForeignKey;
import io.debezium.relational.TableId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Determines which tables a change reaches through the actions of foreign keys. InnoDB executes
 * these actions itself, so the binlog has no events for the rows that they change.
 */
final class Cascades {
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
   * Returns the tables that a change may reach, each with the foreign key that changes it.
   *
   * @param deleted whether rows of the table were deleted
   * @param updated accepts the columns whose values changed
   */
  Map<TableId, ForeignKey> reached(TableId table, boolean deleted, Predicate<String> updated) {
    Map<TableId, ForeignKey> reached = new LinkedHashMap<>();
    follow(table, deleted, updated, reached, new HashSet<>());
    return reached;
  }

  /** The tables that any change of these tables may reach. */
  Set<TableId> descendants(Collection<TableId> parents) {
    Set<TableId> all = new LinkedHashSet<>();
    parents.forEach(parent -> all.addAll(reached(parent, true, column -> true).keySet()));
    return all;
  }

  private record Step(ForeignKey key, boolean deletes) {}

  private void follow(
      TableId table,
      boolean deleted,
      Predicate<String> updated,
      Map<TableId, ForeignKey> reached,
      Set<Step> taken) {
    for (ForeignKey key : referringTo(table)) {
      if (deleted && key.onDelete() == Action.CASCADE && taken.add(new Step(key, true))) {
        reached.putIfAbsent(key.child(), key);
        follow(key.child(), true, column -> false, reached, taken);
      }
      boolean updates =
          (deleted && key.onDelete() == Action.SET_NULL)
              || (key.onUpdate() != Action.NONE && key.parentColumns().stream().anyMatch(updated));
      if (updates && taken.add(new Step(key, false))) {
        reached.putIfAbsent(key.child(), key);
        Predicate<String> own = column -> key.columns().stream().anyMatch(column::equalsIgnoreCase);
        follow(key.child(), false, own, reached, taken);
      }
    }
  }
}
