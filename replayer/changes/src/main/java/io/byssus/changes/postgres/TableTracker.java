package io.byssus.changes.postgres;

import io.byssus.changes.database.TableNotice;
import io.byssus.tables.TableName;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tracks the definitions of the tables at the stream's position.
 *
 * <p>An observation of the catalog takes effect once the stream has passed the moment at which it
 * was made. A table whose version differs is then read again. So no change from before the DDL can
 * follow the start of that snapshot, and every change that was skipped is part of it. The versions
 * are stored beside the stream's offset, which reveals DDL that ran while capture was stopped.
 *
 * <p>New partitions need no snapshot if they were empty at the observation and had no changes
 * before it, because the stream then contains all their rows.
 */
final class TableTracker {
  /** The version of a table whose changes are skipped until the next observation. */
  static final String UNKNOWN = "unknown";

  /** Receives what an observation has revealed. */
  interface Notices {
    void add(TableNotice.Kind kind, TableName table, String reason);
  }

  private record Observation(Map<TableName, TableDefinition> tables, Set<Long> empty, long lsn) {}

  private final Map<TableName, String> versions = new HashMap<>();
  private final Map<TableName, TableDefinition> byName = new HashMap<>();
  private final Map<Long, TableDefinition> byOid = new HashMap<>();
  private final Map<TableName, String> reasons = new HashMap<>();
  private final Map<TableName, String> obstacles;
  private Observation pending;
  private boolean unsaved = true;

  /**
   * Creates a tracker.
   *
   * @param stored the result of {@link #save} at the stream's position
   * @param current the definitions now
   * @param obstacles the tables that the task treats as left out; the tracker updates the map
   */
  TableTracker(
      Map<String, ?> stored,
      Map<TableName, TableDefinition> current,
      Map<TableName, String> obstacles) {
    this.obstacles = obstacles;
    stored.forEach(
        (key, version) -> {
          String[] parts = key.split("\0", -1);
          var name = new TableName(parts[0], parts[1]);
          TableDefinition table = current.get(name);
          boolean same = table != null && table.version().equals(version);
          if (same && table.obstacle() == null && !obstacles.containsKey(name)) {
            put(table);
          } else {
            versions.put(name, UNKNOWN);
          }
        });
    obstacles.forEach((name, obstacle) -> versions.put(name, Catalog.version(obstacle)));
  }

  /** The key of a table in the stored versions. */
  static String key(TableName table) {
    return table.database() + "\0" + table.table();
  }

  private void put(TableDefinition table) {
    versions.put(table.name(), table.version());
    byName.put(table.name(), table);
    byOid.put(table.oid(), table);
  }

  /** Whether the table exists at the stream's position. */
  boolean exists(TableName table) {
    return versions.containsKey(table);
  }

  /** The definition of a table; null if it is unknown. */
  TableDefinition definition(TableName table) {
    return byName.get(table);
  }

  /** The definition of a table whose changes are captured; null for any other. */
  TableDefinition captured(long oid) {
    TableDefinition table = byOid.get(oid);
    return table != null && table.isCaptured() ? table : null;
  }

  /** Skips a table's changes from now on, until a new snapshot can replace them. */
  void invalidate(TableDefinition table, String reason) {
    versions.put(table.name(), UNKNOWN);
    reasons.put(table.name(), reason);
    byName.remove(table.name());
    byOid.remove(table.oid());
    unsaved = true;
  }

  /**
   * Notes that a partition has changes. One that no observation contains might be dropped before
   * the next, and its rows would then never be removed.
   */
  void written(long root, long partition) {
    TableDefinition table = captured(root);
    if (table != null && !table.partitions().containsKey(partition)) {
      invalidate(table, "its partitions have changed");
    }
    if (pending != null
        && pending.tables.values().stream()
            .anyMatch(t -> t.oid() == root && !t.partitions().containsKey(partition))) {
      pending = null;
    }
  }

  /** Whether an observation with these tables is needed, and none is waiting for the stream. */
  boolean needs(Map<TableName, TableDefinition> tables) {
    return pending == null
        && (tables.size() != versions.size()
            || tables.values().stream().anyMatch(t -> !t.version().equals(versions.get(t.name()))));
  }

  /** The new partitions of a captured table; none if anything else has changed. */
  List<Long> addedPartitions(TableDefinition now) {
    TableDefinition known = captured(now.oid());
    return known == null || !known.isContainedIn(now)
        ? List.of()
        : now.partitions().keySet().stream()
            .filter(partition -> !known.partitions().containsKey(partition))
            .toList();
  }

  /**
   * Adds an observation.
   *
   * @param empty the new partitions that were empty after the tables were read
   * @param lsn the end of the WAL after that
   */
  void observe(Map<TableName, TableDefinition> tables, Set<Long> empty, long lsn) {
    pending = new Observation(tables, empty, lsn);
  }

  /** Applies the observation if the stream has returned all transactions before it. */
  void advance(long lsn, Notices notices) {
    if (pending == null || lsn < pending.lsn) {
      return;
    }
    Set<TableName> gone = new HashSet<>(versions.keySet());
    gone.removeAll(pending.tables.keySet());
    gone.forEach(table -> notices.add(TableNotice.Kind.GONE, table, "it was dropped or renamed"));
    for (TableDefinition table : pending.tables.values()) {
      List<Long> added = addedPartitions(table);
      if (!added.isEmpty() && pending.empty.containsAll(added)) {
        put(table);
      }
    }
    Map<TableName, String> earlier = Map.copyOf(versions);
    versions.clear();
    byName.clear();
    byOid.clear();
    obstacles.clear();
    for (TableDefinition table : pending.tables.values()) {
      put(table);
      TableName name = table.name();
      if (table.obstacle() != null) {
        obstacles.put(name, table.obstacle());
      }
      if (!table.version().equals(earlier.get(name))) {
        String reason = earlier.containsKey(name) ? "its definition has changed" : "it is new";
        notices.add(TableNotice.Kind.REDEFINED, name, reasons.getOrDefault(name, reason));
      }
    }
    reasons.clear();
    pending = null;
    unsaved = true;
  }

  /** Returns the versions if they have changed since the last call, and null otherwise. */
  Map<String, String> save() {
    if (!unsaved) {
      return null;
    }
    unsaved = false;
    Map<String, String> stored = new HashMap<>();
    versions.forEach((table, version) -> stored.put(key(table), version));
    return stored;
  }
}
