package io.byssus.changes.binlog;

import com.google.common.collect.Sets;
import io.byssus.changes.binlog.ColumnChange.Effect;
import io.byssus.changes.binlog.Redefinition.Ahead;
import io.byssus.changes.binlog.TableDefinition.ForeignKey;
import io.byssus.changes.database.TableNotice.Kind;
import io.byssus.clustermap.Backoff;
import io.byssus.tables.StaleColumns;
import io.debezium.relational.Table;
import io.debezium.relational.TableId;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the definition of each captured table correct for the reader's position, or else unknown.
 *
 * <p>Definitions come from the catalog, which may be newer than that position. The server logs DDL
 * before it unlocks the table, so a definition that was read while the binlog ended at E holds from
 * the table's last DDL before E. After a statement, {@link LookAhead} lists the DDL up to E. If
 * there is none for the table, or it can be undone ({@link Redefinition}), the definition applies
 * at once. Otherwise it applies when the reader reaches E, and the table's rows are skipped until
 * then. A notice then has the table read again, unless the statement kept all captured values.
 *
 * <p>Used by the thread that reads the binlog.
 */
final class TableTracker {
  private static final Logger log = LoggerFactory.getLogger(TableTracker.class);
  private static final Duration MIN_RETRY = Duration.ofMillis(500);
  private static final Duration MAX_RETRY = Duration.ofSeconds(30);

  /** The result of reading the catalog, which holds at a position if no DDL comes before it. */
  private record Reading(Optional<TableDefinition> definition, BinlogPosition at) {}

  private final ExactSchema schema;
  private final Supplier<ExactConnection> connections;
  private final TableNames names;
  private final LookAhead lookAhead;
  private final ChangeOutput out;
  private final Set<TableId> rechecks;
  private final Set<TableId> unknownCascades;
  private final Backoff retry = Backoff.withoutJitter(MIN_RETRY, MAX_RETRY);
  private final Cascades cascades = new Cascades();
  private final Map<TableId, TableDefinition> newest = new HashMap<>();
  private final Map<TableId, Reading> pending = new LinkedHashMap<>();
  private final Set<TableId> unreadable = new HashSet<>();
  private final Set<TableId> skipping = new HashSet<>();
  private BinlogFilter filter;
  private BinlogPosition lastReading;

  private long retryAt;
  private int version;

  /**
   * Creates a tracker.
   *
   * @param rechecks tables whose definition seems to differ from the catalog; other threads add
   * @param unknownCascades receives the unreadable tables, and those that their changes reach;
   *     other threads read it
   */
  TableTracker(
      ExactSchema schema,
      Supplier<ExactConnection> connections,
      LookAhead lookAhead,
      ChangeOutput out,
      Set<TableId> rechecks,
      Set<TableId> unknownCascades) {
    this.schema = schema;
    this.connections = connections;
    this.names = new TableNames(schema, connections);
    this.lookAhead = lookAhead;
    this.out = out;
    this.rechecks = rechecks;
    this.unknownCascades = unknownCascades;
  }

  /** Reads all captured tables, to check the recovered definitions and to find foreign keys. */
  void start() throws SQLException, InterruptedException {
    try (ExactConnection connection = connections.get()) {
      filter = connection.state().binlogFilter();
    }
    Set<TableId> all = new LinkedHashSet<>(schema.tableIds());
    names.list().stream().filter(schema::isSelected).forEach(all::add);
    for (TableId id : all) {
      if (!filter.logs(id.catalog())) {
        // Also if it is unknown: the history may define it just after this offset.
        schema.define(id, Optional.empty(), out.partition(), out.offset());
      } else if (schema.isSelected(id) && known(id).isPresent()) {
        out.columns(schema.tableFor(id));
      }
    }
    read(all);
  }

  /** Changes whenever a result of the methods that describe tables may change. */
  int version() {
    return version;
  }

  Cascades cascades() {
    return cascades;
  }

  boolean isCaptured(TableId id) {
    return schema.isSelected(id) && newest(id).filter(TableDefinition::isSequence).isEmpty();
  }

  /** The definition of a captured table at the reader's position, if it is known. */
  Optional<Table> known(TableId id) {
    return Optional.ofNullable(schema.tableFor(id));
  }

  /** The definition that the catalog had last, of a captured table or of a parent of one. */
  Optional<TableDefinition> newest(TableId id) {
    return Optional.ofNullable(newest.get(id));
  }

  /** Schedules a comparison of a table with the catalog. Its rows are decoded meanwhile. */
  void recheck(TableId id) {
    rechecks.add(id);
  }

  /** Applies a committed statement that ends at a position. */
  void apply(LoggedStatement statement, BinlogPosition end) throws InterruptedException {
    switch (statement.kind()) {
      case TRUNCATE -> {
        for (TableId id : names.captured(statement)) {
          out.truncated(id, statement.excerpt());
        }
      }
      case DEFINE, DROP -> define(statement, end);
      case WRITE ->
          suspect(
              id -> statement.affects(id, schema.ignoresCase()),
              ("%s at %s was logged as a statement, without its rows; set binlog_format = ROW in"
                      + " all sessions")
                  .formatted(statement.excerpt(), out.where()));
      default -> {}
    }
  }

  /** Reports some tables as suspect, and those that their changes reach through foreign keys. */
  void suspect(Predicate<TableId> tables, String reason) throws InterruptedException {
    Set<TableId> all = new LinkedHashSet<>(schema.tableIds());
    all.removeIf(tables.negate());
    all.addAll(cascades.descendants(cascades.parents().stream().filter(tables).toList()));
    for (TableId id : all) {
      if (isCaptured(id)) {
        out.suspect(id, reason);
      }
    }
  }

  /** Takes note that rows of a captured table are skipped, because no definition fits them. */
  void skip(TableId id) throws InterruptedException {
    if (!pending.containsKey(id) && !unreadable.contains(id)) {
      read(Set.of(id));
    }
    if (isCaptured(id) && skipping.add(id)) {
      set(id, Optional.empty());
      out.notice(
          Kind.REDEFINED, id, "its rows at " + out.where() + " do not match its known columns");
    }
    if (isCaptured(id)) {
      out.skipped(id, "capture could not determine the columns that it had during a migration");
    }
  }

  /** Whether {@link #reach} has anything to do. */
  boolean isWaiting() {
    return !pending.isEmpty() || !rechecks.isEmpty() || !unknownCascades.isEmpty();
  }

  /** Applies what the catalog showed for a position between transactions, or before it. */
  void reach(BinlogPosition position) throws InterruptedException {
    readAgain();
    // Positions ascend in the order of insertion.
    for (var readings = pending.entrySet().iterator(); readings.hasNext(); ) {
      Map.Entry<TableId, Reading> next = readings.next();
      if (next.getValue().at.compareTo(position) > 0) {
        return;
      }
      readings.remove();
      settle(next.getKey(), next.getValue().definition.map(TableDefinition::table));
    }
  }

  private void settle(TableId id, Optional<Table> table) throws InterruptedException {
    Optional<Table> before = known(id);
    boolean skipped = skipping.remove(id);
    if (table.isEmpty() && (before.isPresent() || skipped)) {
      set(id, table);
      out.notice(Kind.GONE, id, "the table no longer exists in the database");
    } else if (table.isPresent() && !TableDefinition.same(table.get(), before.orElse(null))) {
      set(id, table);
      out.notice(Kind.REDEFINED, id, "its definition has changed in the database");
    } else if (before.filter(TableDefinition::hasOutdatedKeys).isPresent()) {
      set(id, table);
      out.notice(
          Kind.REDEFINED, id, "an earlier release may have written its keys with more digits");
    } else if (schema.failure(id).isPresent()) {
      out.notice(Kind.SUSPECT, id, "capture cannot convert its column types");
    }
  }

  private void readAgain() throws InterruptedException {
    if (!rechecks.isEmpty()) {
      Set<TableId> asked = new HashSet<>(rechecks);
      rechecks.removeAll(asked);
      asked.removeIf(id -> pending.containsKey(id) || unreadable.contains(id));
      read(asked);
    }
    if (!unreadable.isEmpty() && System.nanoTime() - retryAt > 0) {
      Set<TableId> failed = Set.copyOf(unreadable);
      read(failed);
      for (TableId id : failed) {
        if (!unreadable.contains(id)
            && newest(id).filter(d -> !d.foreignKeys().isEmpty()).isPresent()) {
          suspect(id::equals, "the foreign keys of " + id + " were temporarily unreadable");
        }
      }
    }
    unknownCascades.retainAll(reachedFromUnreadable());
  }

  private Set<TableId> reachedFromUnreadable() {
    return Sets.union(unreadable, cascades.descendants(unreadable));
  }

  private void define(LoggedStatement statement, BinlogPosition end) throws InterruptedException {
    if (statement.onlyCreates() && known(statement.tables().get(0)).isPresent()) {
      return;
    }
    Set<TableId> tables = names.captured(statement);
    List<TableId> parents =
        cascades.parents().stream()
            .filter(p -> statement.affects(p, schema.ignoresCase()))
            .toList();
    // Earlier rows were matched against foreign keys that already reflected this statement.
    boolean early = lastReading != null && lastReading.compareTo(end) >= 0;
    boolean hidesCascades =
        early && statement.columns().filter(c -> !c.has(Effect.DROPS_FOREIGN_KEY)).isEmpty();
    Map<TableId, Set<TableId>> doubtful = new LinkedHashMap<>();
    if (hidesCascades || (early && statement.columns().orElseThrow().affectsColumns())) {
      parents.forEach(parent -> doubtful.put(parent, cascades.descendants(List.of(parent))));
    }
    Map<TableId, TableDefinition> previous = new HashMap<>();
    tables.forEach(id -> newest(id).ifPresent(definition -> previous.put(id, definition)));
    String reason = "changed at " + out.where() + " by " + statement.excerpt();
    Set<TableId> outdated = new LinkedHashSet<>(tables);
    for (TableId parent : parents) {
      outdated.add(parent);
      cascades.referringTo(parent).forEach(key -> outdated.add(key.child()));
    }
    tables.forEach(pending::remove);
    read(outdated);
    boolean dropped = statement.kind() == LoggedStatement.Kind.DROP;
    Optional<List<LoggedStatement>> ahead =
        dropped || tables.stream().noneMatch(pending::containsKey)
            ? Optional.empty()
            : lookAhead.between(end, lastReading);
    for (TableId id : tables) {
      Reading reading = pending.get(id);
      Optional<List<LoggedStatement>> later =
          ahead
              .filter(all -> reading != null)
              .map(all -> all.stream().filter(s -> s.affects(id, schema.ignoresCase())).toList());
      if (dropped || (later.filter(List::isEmpty).isPresent() && reading.definition.isEmpty())) {
        skipping.remove(id);
        set(id, Optional.empty());
        out.notice(Kind.GONE, id, statement.excerpt());
      } else if (isCaptured(id)) {
        var change =
            new Redefinition(
                statement,
                known(id),
                later.flatMap(all -> reading.definition.map(now -> new Ahead(now, all))));
        // A new task does not know that its predecessor has emptied the topic.
        boolean keepsRows =
            !hidesCascades
                && !schema.hasUnusableColumn(id)
                && known(id).filter(TableDefinition::hasOutdatedKeys).isEmpty()
                && previous.containsKey(id)
                && ColumnChange.ENGINES.contains(previous.get(id).engine());
        if (keepsRows && change.keepsValues(schema.columnFilter(id))) {
          alter(id, change.after().orElseThrow(), reason);
          doubtful.remove(id);
        } else {
          set(id, change.after());
          if (known(id).isEmpty()) {
            skipping.add(id);
          }
          StaleColumns stale = keepsRows ? change.stale(schema.columnFilter(id)) : StaleColumns.ALL;
          boolean cascaded = doubtful.getOrDefault(id, Set.of()).contains(id);
          out.redefined(id, cascaded ? StaleColumns.ALL : stale, reason);
        }
      }
    }
    for (TableId id : doubtful.values().stream().flatMap(Set::stream).distinct().toList()) {
      if (isCaptured(id) && !tables.contains(id)) {
        out.suspect(id, "a table that it references was changed by " + statement.excerpt());
      }
    }
  }

  /** Applies a definition under which all captured values are the same. */
  private void alter(TableId id, Table table, String reason) throws InterruptedException {
    if (!TableDefinition.same(table, known(id).orElseThrow())) {
      version++;
      out.columns(table);
      schema.alter(table, out.partition(), out.nextOffset());
    }
    out.notice(Kind.ALTERED, id, reason);
  }

  /** Returns a name in the letter case in which the server stores it. */
  TableId spelled(TableId id) {
    return names.spelled(id);
  }

  private void set(TableId id, Optional<Table> definition) throws InterruptedException {
    // A table that is not logged stays unknown, so that it is read again once it is logged.
    Optional<Table> table = definition.filter(t -> filter.logs(id.catalog()));
    if (table.isPresent()) {
      skipping.remove(id);
      out.columns(table.get());
    }
    if (table.isPresent() || known(id).isPresent()) {
      version++;
      schema.define(id, table, out.partition(), out.nextOffset());
    }
  }

  /** Reads tables from the catalog, and the tables that their foreign keys lead to. */
  private void read(Set<TableId> tables) {
    if (tables.isEmpty()) {
      return;
    }
    unreadable.addAll(tables);
    try (ExactConnection connection = connections.get();
        Statement session = connection.connection().createStatement()) {
      Catalog.prepare(session);
      Map<TableId, Optional<TableDefinition>> found =
          Catalog.readWithParents(session, tables, newest::containsKey, unreadable);
      lastReading = connection.state().binlogEnd();
      found.forEach(this::note);
    } catch (SQLException e) {
      log.warn("Failed to read the definitions of {}: {}", tables, e.getMessage());
    }
    unknownCascades.addAll(reachedFromUnreadable());
    if (unreadable.isEmpty()) {
      retry.reset();
    } else {
      retryAt = System.nanoTime() + retry.nextNanos();
    }
  }

  private void note(TableId id, Optional<TableDefinition> definition) {
    unreadable.remove(id);
    TableDefinition before =
        definition.isPresent() ? newest.put(id, definition.get()) : newest.remove(id);
    List<ForeignKey> keys = definition.map(TableDefinition::foreignKeys).orElse(List.of());
    if (!keys.equals(before == null ? List.of() : before.foreignKeys())) {
      cascades.set(id, keys);
      version++;
    }
    if (before == null
        || definition.filter(d -> TableDefinition.same(d.table(), before.table())).isEmpty()) {
      version++;
    }
    if (schema.isSelected(id)) {
      pending.putIfAbsent(id, new Reading(definition.filter(d -> !d.isSequence()), lastReading));
    }
  }
}
