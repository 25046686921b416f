package io.byssus.changes.postgres;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import io.byssus.changes.database.TableNotice;
import io.byssus.changes.postgres.TableContent.Fingerprint;
import io.byssus.keys.TableName;
import io.byssus.tables.StaleColumns;
import io.byssus.tables.postgres.PostgresType;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;

/**
 * Tracks the definitions of the tables at the stream's position.
 *
 * <p>An observation of the catalog takes effect once the stream has passed the moment at which it
 * was made. A table whose version differs is then read again. So no change from before the DDL can
 * follow the start of that snapshot, and every change that was skipped is part of it. The versions
 * are stored beside the stream's offset, which reveals DDL that ran while capture was stopped.
 *
 * <p>A new version needs no snapshot if {@link TableContent} shows that the values are the same,
 * and if all changes in between fitted the definition. The second condition reveals DDL that was
 * reverted before the observation, such as a column or an enum member that was renamed twice.
 *
 * <p>New partitions need no snapshot if they were empty at the observation and had no changes
 * before it, because the stream then contains all their rows.
 */
final class TableTracker {
  /** The version of a table whose changes are skipped until the next observation. */
  static final String UNKNOWN = "unknown";

  /** Receives what an observation has revealed. */
  interface Notices {
    void add(TableNotice.Kind kind, TableName table, StaleColumns stale, String reason);
  }

  private record Observation(Map<TableName, TableDefinition> tables, Set<Long> empty, long lsn) {}

  /**
   * What is stored beside the stream's offset, by {@link #key}. Earlier releases read only the
   * versions, so a content applies only with the version that it names.
   */
  record Stored(Map<String, ?> versions, Map<String, ?> contents) {}

  private record Label(String column, String text) {}

  /** The enum labels that changes contained, and that the definitions lack. */
  private final SetMultimap<TableName, Label> newLabels = HashMultimap.create();

  /** What the changes since the last observation have made stale. */
  private final Map<TableName, StaleColumns> stale = new HashMap<>();

  private final Map<TableName, SentColumns> sentColumns = new HashMap<>();

  private final Map<TableName, String> versions = new HashMap<>();
  private final Map<TableName, String> origins = new HashMap<>();
  private final Map<TableName, TableDefinition> byName = new HashMap<>();
  private final Map<Long, TableDefinition> byOid = new HashMap<>();
  private final Queue<Skip> skips = new ArrayDeque<>();
  private final Map<TableName, String> reasons = new HashMap<>();
  private final Map<TableName, String> obstacles;

  /** The tables that changed while capture was stopped, until their first skipped change. */
  private final Set<TableName> unreported = new HashSet<>();

  private Observation pending;

  private boolean unsaved = true;

  /**
   * Creates a tracker.
   *
   * @param stored the result of {@link #save} at the stream's position
   * @param current the definitions now
   * @param obstacles the tables that the task treats as left out; the tracker updates the map
   * @param hiding whether the source hides columns, so that one which seems new may be a renamed
   *     hidden one
   */
  TableTracker(
      Stored stored,
      Map<TableName, TableDefinition> current,
      Map<TableName, String> obstacles,
      boolean hiding) {
    this.obstacles = obstacles;
    stored.versions.forEach(
        (key, version) -> {
          String[] parts = key.split("\0", -1);
          var name = new TableName(parts[0], parts[1]);
          TableDefinition table = current.get(name);
          versions.put(name, UNKNOWN);
          var content = new StoredContent(Objects.toString(stored.contents.get(key), ""));
          content.origin().ifPresent(origin -> origins.put(name, origin));
          if (table != null && table.obstacle() == null && !obstacles.containsKey(name)) {
            resume(table, version, content, hiding);
          }
        });
    unreported.addAll(Sets.difference(versions.keySet(), byName.keySet()));
    unreported.removeAll(obstacles.keySet());
    obstacles.forEach((name, obstacle) -> versions.put(name, Catalog.version(obstacle)));
  }

  /** Adopts the current definition, if at most columns were added since the stored version. */
  private void resume(TableDefinition now, Object version, StoredContent content, boolean hiding) {
    Optional<Fingerprint> stored = content.fingerprint(version, now);
    if (now.version().equals(version)
        || stored.filter(old -> old.isKeptBy(now.content())).isPresent()) {
      put(now);
      return;
    }
    stored
        .filter(any -> !hiding)
        .flatMap(old -> old.addedBy(now.content()))
        .ifPresent(
            added -> {
              put(now);
              suspect(now, new StaleColumns(false, added, Set.of()), "its definition has changed");
            });
  }

  /** The key of a table in the stored versions. */
  static String key(TableName table) {
    return table.database() + "\0" + table.table();
  }

  private void put(TableDefinition table) {
    versions.put(table.name(), table.version());
    origins.put(table.name(), table.origin());
    byName.put(table.name(), table);
    byOid.put(table.oid(), table);
  }

  /** Whether the table exists at the stream's position. */
  boolean exists(TableName table) {
    return versions.containsKey(table);
  }

  /** Whether the next observation may request a snapshot of the table, or remove it. */
  boolean isSkipping(TableName table) {
    String version = versions.get(table);
    TableDefinition now = pending == null ? null : pending.tables.get(table);
    boolean changes =
        now == null
            ? pending != null && version != null
            : !now.version().equals(version) && !isKept(now);
    return changes || UNKNOWN.equals(version) || newLabels.containsKey(table);
  }

  /** The definition of a table; null if it is unknown. */
  TableDefinition definition(TableName table) {
    return byName.get(table);
  }

  /** The known definitions. */
  Collection<TableDefinition> definitions() {
    return byName.values();
  }

  /** The definition of a table whose changes are captured; null for any other. */
  TableDefinition captured(long oid) {
    TableDefinition table = byOid.get(oid);
    return table != null && table.isCaptured() ? table : null;
  }

  /** Skips an event, and the table's later ones. */
  void skip(TableDefinition table, Pgoutput.Event event, String reason) {
    invalidate(table, reason);
    skips.add(new Skip(table.name(), event.transaction().millis(), reason));
  }

  /** Notes an event of a table that has no definition. */
  void dropped(Pgoutput.Event event) {
    TableName table = event.relation().name();
    if (unreported.remove(table)) {
      skips.add(
          new Skip(
              table, event.transaction().millis(), "it was altered while capture was stopped"));
    }
  }

  /** The first skipped change of a table. */
  record Skip(TableName table, long millis, String reason) {}

  /** The skips that the caller has not removed yet. */
  Queue<Skip> skips() {
    return skips;
  }

  /** Skips a table's changes from now on, until a new snapshot can replace them. */
  void invalidate(TableDefinition table, String reason) {
    suspect(table, StaleColumns.ALL, reason);
    byName.remove(table.name());
    byOid.remove(table.oid());
  }

  /** Has a table read again after the next observation. Its changes continue. */
  void suspect(TableDefinition table, StaleColumns columns, String reason) {
    stale.merge(table.name(), columns, StaleColumns::and);
    versions.put(table.name(), UNKNOWN);
    reasons.put(table.name(), reason);
    unsaved = true;
  }

  /** Compares the captured columns of a change with those of the table's definition. */
  void compare(
      TableDefinition table,
      long lsn,
      boolean later,
      List<Map.Entry<String, PostgresType>> defined,
      List<Map.Entry<String, PostgresType>> sent) {
    sentColumns
        .computeIfAbsent(table.name(), _ -> new SentColumns())
        .compare(lsn, later, defined, sent)
        .ifPresent(columns -> suspect(table, columns, "its definition has changed"));
  }

  /** Notes an enum label that the table's definition lacks. The next observation must have it. */
  void usedLabel(TableDefinition table, String column, String label) {
    if (newLabels.put(table.name(), new Label(column, label))) {
      pending = null;
      unsaved = true;
    }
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
            || !newLabels.isEmpty()
            || tables.values().stream().anyMatch(this::differs));
  }

  /** A rewrite keeps the version, but must not be attributed to later DDL. */
  private boolean differs(TableDefinition now) {
    TableDefinition known = byName.get(now.name());
    return !now.version().equals(versions.get(now.name()))
        || (known != null && !known.content().fingerprint().equals(now.content().fingerprint()));
  }

  /** Whether the stream has returned all that changed in a table up to the pending observation. */
  private boolean isKept(TableDefinition now) {
    TableDefinition known = captured(now.oid());
    return known != null
        && !UNKNOWN.equals(versions.get(now.name()))
        && known.isContainedIn(now)
        && pending.empty.containsAll(addedPartitions(now));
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
    gone.forEach(
        table ->
            notices.add(
                TableNotice.Kind.GONE, table, StaleColumns.ALL, "it was dropped or renamed"));
    for (TableDefinition table : pending.tables.values()) {
      if (!newLabels.get(table.name()).stream()
          .allMatch(label -> table.content().hasLabel(label.column, label.text))) {
        suspect(table, StaleColumns.ALL, "a member of an enum was renamed");
      } else if (isKept(table)) {
        put(table);
      }
    }
    Map<TableName, String> earlier = Map.copyOf(versions);
    Map<Long, TableDefinition> known = Map.copyOf(byOid);
    pending.tables.values().stream()
        .filter(this::hasUnloggedRows)
        .forEach(
            table -> notices.add(TableNotice.Kind.INTERRUPTED, table.name(), StaleColumns.ALL, ""));
    origins.clear();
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
        notices.add(
            TableNotice.Kind.REDEFINED,
            name,
            stale(known.get(table.oid()), table),
            reasons.getOrDefault(name, reason));
      }
    }
    reasons.clear();
    stale.clear();
    sentColumns.values().removeIf(sent -> sent.observed(pending.lsn));
    unreported.clear();
    newLabels.clear();
    pending = null;
    unsaved = true;
  }

  /** Whether a table can have rows whose changes the stream has not contained. */
  private boolean hasUnloggedRows(TableDefinition now) {
    String origin = origins.get(now.name());
    return origin != null && now.obstacle() == null && !origin.equals(now.origin());
  }

  private StaleColumns stale(TableDefinition known, TableDefinition now) {
    if (known == null || !known.isCaptured()) {
      return StaleColumns.ALL;
    }
    StaleColumns seen = stale.getOrDefault(now.name(), StaleColumns.NONE);
    SentColumns sent = sentColumns.getOrDefault(now.name(), new SentColumns());
    return Collections.disjoint(seen.names(), now.keyNames())
        ? known.staleUnder(now, sent.displaced()).and(seen).then(sent.outdated(now, pending.lsn))
        : StaleColumns.ALL;
  }

  /** Returns the versions if they have changed since the last call, and null otherwise. */
  Stored save() {
    if (!unsaved) {
      return null;
    }
    unsaved = false;
    Map<String, String> stored = new HashMap<>();
    versions.forEach(
        (table, version) ->
            stored.put(key(table), newLabels.containsKey(table) ? UNKNOWN : version));
    Map<String, String> contents = new HashMap<>();
    byName.forEach((name, table) -> contents.put(key(name), StoredContent.of(table).text()));
    return new Stored(stored, contents);
  }
}
