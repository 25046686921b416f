package io.byssus.changes.postgres;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.byssus.changes.database.Row;
import io.byssus.changes.database.RowChange.Op;
import io.byssus.changes.postgres.Changes.Change;
import io.byssus.model.Limits;
import io.byssus.tables.LoggedRow;
import io.byssus.tables.StaleColumns;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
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
 *
 * <p>Readers of cuts need the state at the stream's position instead, so a replaced change also
 * carries its {@link LoggedRow}. See decision 0080.
 */
final class RereadRows {
  private static final int MAX_KEYS_PER_READ = 256;
  private static final int BYTES_PER_READ = 4 << 20;

  /** Above this number, all keys of the affected tables count as ahead. */
  private static final int MAX_KEYS_AHEAD = 100_000;

  private static final int MAX_NAMED = 5;

  private record Key(long table, List<String> texts) {}

  /** A row as it is now, and the transaction that wrote it; 0 if the row does not exist. */
  private record Current(Row row, int xid) {
    boolean isWrittenBy(Change change) {
      return xid == change.event().transaction().xid();
    }
  }

  /**
   * The changes of a key that one record replaces. No cut lies between them.
   *
   * @param open whether they belong to a transaction that may continue in the next poll
   */
  private record Run(Key key, boolean open) {}

  /**
   * A change that has its row.
   *
   * @param later whether the row may be that of a later transaction than the event's
   * @param logged null if readers of cuts use the row as it is
   */
  record Completed(Change change, boolean later, LoggedRow logged) {
    static Completed unchanged(Change change) {
      return new Completed(change, false, null);
    }
  }

  private final Catalog catalog;
  private final TableTracker tracker;
  private final ColumnsAhead columns = new ColumnsAhead();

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
    someKeys.forEach(columns::addAll);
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
    columns.advance(lsn);
    allKeys.values().removeIf(until -> until <= lsn);
    keys.values().removeIf(until -> until <= lsn);
    if (someKeys.values().removeIf(until -> until <= lsn)) {
      updateState();
    }
  }

  /** Whether rows of the change's table may have been published in a later state. */
  boolean isAnyAhead(Change change) {
    return change.lsn() < someKeys.getOrDefault(change.table().oid(), 0L);
  }

  /** See {@link ColumnsAhead#at}. */
  StaleColumns ahead(TableDefinition table, long lsn) {
    return columns.at(table.oid(), lsn);
  }

  /** Whether a published row may already reflect an event that has not been processed. */
  boolean mayBeAhead(Pgoutput.Event event, TableDefinition table) {
    if (event.relation().oid() != table.oid()) {
      return false;
    }
    List<TableDefinition.Column> sent = event.relation().columns();
    if (event.kind() == Pgoutput.Kind.TRUNCATE
        || !sent.stream()
            .map(TableDefinition.Column::name)
            .toList()
            .containsAll(table.keyNames())) {
      return true;
    }
    var layout = new RowLayout(table, sent, catalog.selection());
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
   *
   * @param received the transactions before this LSN have no changes beyond the queue
   */
  List<Completed> complete(Session session, Deque<Change> queue, long received)
      throws SQLException {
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
      return taken.stream().map(Completed::unchanged).toList();
    }
    Map<Key, Current> current = read(session, last);
    // If the poll ends here, its cut can lie before the last transaction.
    long open = queue.isEmpty() ? received : taken.get(taken.size() - 1).lsn();
    List<Change> kept = new ArrayList<>();
    Map<Run, Integer> places = new HashMap<>();
    Map<Integer, Change> runEnds = new HashMap<>();
    Set<Key> replaced = new HashSet<>();
    for (Change change : taken) {
      Key key = key(change);
      if (!needsRead(change) && !replaced.contains(key)) {
        kept.add(change);
        continue;
      }
      if (!replaced.add(key)) {
        merged.add(change.table().name().toString());
      }
      if (current.containsKey(key)) {
        var run = new Run(key, change.lsn() >= open);
        if (places.putIfAbsent(run, kept.size()) == null) {
          kept.add(change);
        }
        runEnds.put(places.get(run), change);
      }
    }
    noteAhead(session, last, current);
    List<Completed> completed = new ArrayList<>(Lists.transform(kept, Completed::unchanged));
    runEnds.forEach(
        (place, end) -> completed.set(place, replace(kept.get(place), end, current.get(key(end)))));
    return Collections.unmodifiableList(completed);
  }

  /** Replaces the changes of a {@link Run}, at the position of its first one. */
  private Completed replace(Change first, Change end, Current current) {
    long table = first.table().oid();
    LoggedRow logged = null;
    if (!current.isWrittenBy(end)) {
      logged = logged(end, current.row.columns());
    }
    if (first.lsn() != end.lsn()) {
      // The commits within the run have no record.
      columns.addAll(table, end.lsn() + 1);
    }
    Op written = first.op() == Op.CREATE ? Op.CREATE : Op.UPDATE;
    Op op = current.row.columns() == null ? Op.DELETE : written;
    return new Completed(
        new Change(
            first.event(), first.table(), first.layout(), op, first.key(), current.row, null),
        !current.isWrittenBy(first),
        logged);
  }

  /** Returns the row after a change, or null if it adds nothing or is too large for a record. */
  private LoggedRow logged(Change change, byte[] current) {
    if (change.op() == Op.DELETE) {
      return current == null ? null : new LoggedRow(Optional.empty(), Set.of());
    }
    long table = change.table().oid();
    byte[] row = change.layout().columns(change.event().values());
    if (row.length > Limits.MAX_VALUE_BYTES) {
      columns.addAll(table, someKeys.get(table));
      return null;
    }
    Set<String> omitted = change.layout().omitted(change.event().values());
    columns.add(table, omitted, someKeys.get(table));
    return new LoggedRow(Optional.of(new String(row, StandardCharsets.UTF_8)), omitted);
  }

  private void noteAhead(Session session, Map<Key, Change> last, Map<Key, Current> current)
      throws SQLException {
    long now = 0;
    for (Map.Entry<Key, Current> read : current.entrySet()) {
      Change change = last.get(read.getKey());
      // Usually the change's own transaction wrote the row, and only its changes remain.
      boolean own = read.getValue().isWrittenBy(change);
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
