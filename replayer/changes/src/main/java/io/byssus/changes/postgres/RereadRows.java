package io.byssus.changes.postgres;

import com.google.common.collect.Iterables;
import io.byssus.changes.database.Row;
import io.byssus.changes.database.RowChange.Op;
import io.byssus.changes.postgres.Changes.Change;
import io.byssus.tables.StaleColumns;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Completes the changes that lack an unchanged TOASTed value or a generated column.
 *
 * <p>Such a change is replaced by the row's current state. Merging single values into the change
 * could produce a row that never existed. The current state may be newer than the stream, and the
 * key is then <em>ahead</em>: until the stream has passed the moment of the read, each change of
 * the key is replaced as well, so that the row never goes back to an older state.
 */
final class RereadRows {
  private static final int MAX_KEYS_PER_READ = 256;
  private static final int BYTES_PER_READ = 4 << 20;

  /** Above this number, all keys of the affected tables count as ahead. */
  private static final int MAX_KEYS_AHEAD = 100_000;

  private static final int MAX_NAMED = 5;

  private record Key(long table, List<String> texts) {}

  /** A row as it is now, and the transaction that wrote it; 0 if the row does not exist. */
  private record Current(Row row, int xid) {}

  private final Catalog catalog;
  private final TableTracker tracker;

  // Each of these maps to the LSN up to which changes are replaced.
  private final Map<Key, Long> keys = new HashMap<>();
  private final Map<Long, Long> someKeys = new HashMap<>();
  private final Map<Long, Long> allKeys = new HashMap<>();

  private final Set<String> merged = new TreeSet<>();
  private String state;
  private int keysPerRead = 16;

  /** Continues from a result of {@link #state}. */
  RereadRows(Catalog catalog, TableTracker tracker, String state) {
    this.catalog = catalog;
    this.tracker = tracker;
    this.state = state;
    someKeys.putAll(parse(state));
    allKeys.putAll(someKeys);
  }

  /** Returns the LSNs in a result of {@link #state}, by the OIDs of their tables. */
  static Map<Long, Long> parse(String state) {
    Map<Long, Long> tables = new HashMap<>();
    for (String table : state.isEmpty() ? new String[0] : state.split(",", -1)) {
      String[] parts = table.split(":", -1);
      tables.put(Long.valueOf(parts[0]), Long.valueOf(parts[1]));
    }
    return tables;
  }

  /** The tables that have keys ahead, and up to which LSN. A new task treats all their keys so. */
  String state() {
    return state;
  }

  /** Names the tables of which consumers have missed states since this reader started. */
  List<String> warnings() {
    return merged.isEmpty()
        ? List.of()
        : List.of(
            ("webhooks and subscribers have missed intermediate states of rows in %d of the tables"
                 + " (%s), because the WAL omits unchanged large values and generated columns. To"
                 + " capture every change, run ALTER TABLE ... REPLICA IDENTITY FULL, and list"
                 + " generated columns in 'leaveOutColumns'")
                .formatted(merged.size(), String.join(", ", Iterables.limit(merged, MAX_NAMED))));
  }

  /** Forgets the reads that the stream has passed. */
  void advance(long lsn) {
    allKeys.values().removeIf(until -> until <= lsn);
    keys.values().removeIf(until -> until <= lsn);
    if (someKeys.values().removeIf(until -> until <= lsn)) {
      updateState();
    }
  }

  /** Whether rows of the change's table may have been published in a later state. */
  boolean isAnyAhead(Change change) {
    return isAnyAhead(change.table(), change.lsn());
  }

  /** Whether published rows may reflect a transaction that committed at or after an LSN. */
  boolean isAnyAhead(TableDefinition table, long lsn) {
    return lsn < someKeys.getOrDefault(table.oid(), 0L);
  }

  /** Whether a published row may already reflect an event that has not been processed. */
  boolean mayBeAhead(Pgoutput.Event event, TableDefinition table) {
    List<TableDefinition.Column> columns = event.relation().columns();
    if (event.kind() == Pgoutput.Kind.TRUNCATE
        || !columns.stream()
            .map(TableDefinition.Column::name)
            .toList()
            .containsAll(table.keyNames())) {
      return true;
    }
    var layout = new RowLayout(table, columns, catalog.selection());
    return Stream.of(event.old(), event.values())
        .filter(Objects::nonNull)
        .map(layout::key)
        .anyMatch(
            key -> key == null || isAhead(new Key(table.oid(), key), event.transaction().lsn()));
  }

  private boolean isAhead(Key key, long lsn) {
    return lsn < allKeys.getOrDefault(key.table, 0L) || lsn < keys.getOrDefault(key, 0L);
  }

  private boolean needsRead(Change change) {
    return change.op() != null
        && (change.row() == null || (isAnyAhead(change) && isAhead(key(change), change.lsn())));
  }

  private static Key key(Change change) {
    return new Key(change.table().oid(), change.key());
  }

  /**
   * Removes some changes from the head of a queue, and returns them completed. The transactions of
   * all changes in the queue must be visible to the session.
   */
  List<Change> complete(Session session, Deque<Change> queue) throws SQLException {
    List<Change> taken = new ArrayList<>();
    Map<Key, Change> last = new LinkedHashMap<>();
    while (!queue.isEmpty() && last.size() < keysPerRead) {
      Change change = queue.remove();
      taken.add(change);
      if (needsRead(change) || (!last.isEmpty() && last.containsKey(key(change)))) {
        last.put(key(change), change);
      }
    }
    if (last.isEmpty()) {
      return taken;
    }
    Map<Key, Current> current = read(session, last);
    List<Change> completed = new ArrayList<>();
    Set<Key> replaced = new HashSet<>();
    for (Change change : taken) {
      Key key = key(change);
      if (!needsRead(change) && !replaced.contains(key)) {
        completed.add(change);
      } else if (!replaced.add(key)) {
        merged.add(change.table().name().toString());
      } else if (current.containsKey(key)) {
        completed.add(replace(change, current.get(key)));
      }
    }
    noteAhead(session, last, current);
    return completed;
  }

  private static Change replace(Change change, Current current) {
    Row row = current.row;
    Op written = change.op() == Op.CREATE ? Op.CREATE : Op.UPDATE;
    Op op = row.columns() == null ? Op.DELETE : written;
    return new Change(
        change.event(),
        change.table(),
        op,
        change.key(),
        row,
        null,
        current.xid != change.event().transaction().xid());
  }

  private void noteAhead(Session session, Map<Key, Change> last, Map<Key, Current> current)
      throws SQLException {
    long now = 0;
    for (Map.Entry<Key, Current> read : current.entrySet()) {
      Change change = last.get(read.getKey());
      // Usually the change's own transaction wrote the row, and only its changes remain.
      boolean own = read.getValue().xid == change.event().transaction().xid();
      if (!own) {
        merged.add(change.table().name().toString());
      }
      if (!own && now == 0) {
        now = ReplicationSlot.mark(session);
      }
      long until = own ? change.lsn() + 1 : now;
      keys.merge(read.getKey(), until, Math::max);
      someKeys.merge(read.getKey().table, until, Math::max);
    }
    if (keys.size() > MAX_KEYS_AHEAD) {
      keys.clear();
      allKeys.putAll(someKeys);
    }
    updateState();
  }

  private void updateState() {
    state =
        someKeys.entrySet().stream()
            .map(table -> table.getKey() + ":" + table.getValue())
            .collect(Collectors.joining(","));
  }

  /** The result lacks the keys of a table that cannot be read; that table gets a new snapshot. */
  private Map<Key, Current> read(Session session, Map<Key, Change> changes) throws SQLException {
    Map<Long, List<Change>> tables =
        changes.values().stream().collect(Collectors.groupingBy(change -> change.table().oid()));
    Map<Key, Current> current = new HashMap<>();
    for (List<Change> ofTable : tables.values()) {
      TableDefinition table = ofTable.get(0).table();
      try {
        if (tracker.captured(table.oid()) == null) {
          continue;
        }
        PostgresCopy.begin(session, table);
        Optional<TableDefinition> readable =
            catalog.table(session, table.oid()).flatMap(now -> readable(table, now));
        if (readable.isPresent()) {
          current.putAll(read(session, readable.get(), ofTable.stream().map(Change::key).toList()));
        } else {
          tracker.skip(table, ofTable.get(0).event(), "its definition has changed");
        }
      } catch (SQLException e) {
        if (Session.isDisconnect(e)) {
          throw e;
        }
        tracker.skip(
            table, ofTable.get(0).event(), "a changed row could not be read: " + e.getMessage());
      }
      session.execute("ROLLBACK");
    }
    int widest = 1;
    for (Current one : current.values()) {
      widest = Math.max(widest, one.row.columns() == null ? 0 : one.row.columns().length);
    }
    int limit = Math.min(MAX_KEYS_PER_READ, 2 * keysPerRead);
    keysPerRead = Math.max(1, Math.min(BYTES_PER_READ / widest, limit));
    return current;
  }

  private Map<Key, Current> read(Session session, TableDefinition table, List<List<String>> wanted)
      throws SQLException {
    var query = new TableQuery(table, catalog.selection());
    RowLayout layout = query.layout();
    Map<Key, Current> current = new HashMap<>();
    wanted.forEach(k -> current.put(new Key(table.oid(), k), new Current(layout.row(k, null), 0)));
    RowCursor rows =
        session.cursor(query.rows(query.hasKey(wanted) + " AND " + query.isInKnownPartition()));
    for (String[] values = rows.next(); values != null; values = rows.next()) {
      // A key with another text is another key, even if its type treats the two as equal.
      current.replace(
          new Key(table.oid(), layout.key(values)),
          new Current(layout.row(values), Integer.parseUnsignedInt(values[values.length - 1])));
    }
    return current;
  }

  /**
   * The definition with which rows are read. As in {@link Changes}, DDL on columns skips no change.
   */
  private Optional<TableDefinition> readable(TableDefinition known, TableDefinition now) {
    if (known.isContainedIn(now)) {
      return Optional.of(known);
    }
    StaleColumns stale = known.staleUnder(now, Set.of());
    List<String> names = now.columns().stream().map(TableDefinition.Column::name).toList();
    if (stale.all() || catalog.selection().mayExposeLater(known, names)) {
      return Optional.empty();
    }
    tracker.suspect(known, stale, "its definition has changed");
    return Optional.of(now);
  }
}
