package io.byssus.changes.binlog;

import com.github.shyiko.mysql.binlog.event.DeleteRowsEventData;
import com.github.shyiko.mysql.binlog.event.EventType;
import com.github.shyiko.mysql.binlog.event.UpdateRowsEventData;
import com.github.shyiko.mysql.binlog.event.WriteRowsEventData;
import com.github.shyiko.mysql.binlog.event.deserialization.EventDeserializer;
import com.github.shyiko.mysql.binlog.io.ByteArrayInputStream;
import com.google.common.base.Throwables;
import io.byssus.changes.binlog.CascadedRows.Parents;
import io.byssus.changes.binlog.TableDefinition.Action;
import io.byssus.changes.binlog.TableDefinition.ForeignKey;
import io.byssus.changes.columns.BinlogRows;
import io.debezium.relational.Column;
import io.debezium.relational.Table;
import io.debezium.relational.TableId;
import java.io.IOException;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.zip.DataFormatException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decodes committed row events and emits their rows. An event that cannot be decoded makes its
 * table suspect, and so does a foreign key's action for the rows that it may change.
 */
final class RowEvents {
  /** A value of {@code skipRows}: the rows are emitted with an offset that does not count them. */
  static final int UNCOUNTED = -1;

  private static final Logger log = LoggerFactory.getLogger(RowEvents.class);
  private static final int MAX_CACHED_MAPS = 10_000;

  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Change(Serializable[] before, Serializable[] after) {}

  /** A table map and what follows from it under one version of the definitions. */
  private final class Mapped {
    final TableMap map;
    final int version = tracker.version();
    final boolean captured;
    final List<ForeignKey> children;

    /** Null if no definition fits. */
    final Table table;

    final int[] key;
    final int rowEnd;
    boolean registered;

    Mapped(TableMap map) {
      this.map = map;
      TableId id = map.id();
      captured = tracker.isCaptured(id);
      children = List.copyOf(tracker.cascades().referringTo(id));
      Optional<TableDefinition> newest = tracker.newest(id);
      Optional<Table> fitting =
          (captured ? tracker.known(id) : newest.map(TableDefinition::table)).filter(map::fits);
      table = fitting.orElse(null);
      key =
          fitting.stream()
              .flatMap(t -> t.primaryKeyColumns().stream())
              .mapToInt(column -> column.position() - 1)
              .toArray();
      rowEnd = fitting.map(t -> map.rowEnd(t, newest.flatMap(TableDefinition::rowEnd))).orElse(-1);
    }
  }

  private final TableTracker tracker;
  private final ChangeOutput out;
  private final CascadedRows cascaded;
  private final Map<Long, Mapped> maps = new HashMap<>();
  private EventDeserializer decoders = BinlogRows.readBy(new EventDeserializer());

  RowEvents(TableTracker tracker, ChangeOutput out) {
    this.tracker = tracker;
    this.out = out;
    cascaded = new CascadedRows(tracker, out);
  }

  /** Bounds the cache of table maps; called between transactions. */
  void trim() {
    if (maps.size() > MAX_CACHED_MAPS) {
      maps.clear();
      decoders = BinlogRows.readBy(new EventDeserializer());
    }
  }

  /** Takes a table map, and returns its table if it is captured or cascades to one that is. */
  Optional<TableId> map(RawEvent event) {
    Mapped mapped = maps.get(event.tableNumber());
    if (mapped == null || !mapped.map.hasBody(event.body())) {
      mapped = bind(event.tableNumber(), new TableMap(event.body()));
    }
    mapped = current(event.tableNumber(), mapped);
    return mapped.captured || !mapped.children.isEmpty()
        ? Optional.of(mapped.map.id())
        : Optional.empty();
  }

  private Mapped current(long number, Mapped mapped) {
    return mapped.version == tracker.version() ? mapped : bind(number, mapped.map);
  }

  private Mapped bind(long number, TableMap map) {
    var mapped = new Mapped(map);
    maps.put(number, mapped);
    if (mapped.captured && mapped.table != null && map.columns() > mapped.table.columns().size()) {
      // They may be hidden columns, or added by a statement that was not logged.
      tracker.recheck(map.id());
    }
    return mapped;
  }

  /**
   * Emits the rows of an event whose table map was taken.
   *
   * @param skipRows how many of them an earlier task has emitted, or {@link #UNCOUNTED}
   */
  void rows(RawEvent event, int skipRows) throws InterruptedException {
    Mapped mapped = current(event.tableNumber(), maps.get(event.tableNumber()));
    TableId id = mapped.map.id();
    boolean cascades =
        !mapped.children.isEmpty() && !EventType.isWrite(event.type()) && event.checksForeignKeys();
    boolean deletes = EventType.isDelete(event.type());
    boolean emits = mapped.captured && mapped.key.length > 0;
    boolean versioned = mapped.rowEnd >= 0;
    boolean needsValues =
        cascades
            && (deletes
                || versioned
                || mapped.children.stream().anyMatch(k -> k.onUpdate() != Action.NONE));
    if (mapped.captured && mapped.table == null) {
      tracker.skip(id);
    }
    Optional<List<Change>> changes =
        mapped.table != null && (emits || needsValues) ? decode(event, mapped) : Optional.empty();
    // A task that has emitted rows of the event has also emitted these notices.
    if (cascades && skipRows <= 0) {
      Predicate<String> updated =
          column -> !deletes && changes.map(all -> differs(mapped, column, all)).orElse(true);
      // A versioned table logs a delete as an update that ends the row's period.
      boolean ends =
          versioned
              && changes
                  .map(all -> all.stream().anyMatch(c -> visible(mapped, c.after) == null))
                  .orElse(true);
      Optional<Parents> parents = changes.map(all -> parents(mapped, all));
      for (Cascades.Path path : tracker.cascades().reached(id, deletes || ends, updated)) {
        cascaded.report(path, parents, (deletes || ends ? "a DELETE of " : "an UPDATE of ") + id);
      }
    }
    if (emits && changes.isPresent()) {
      try {
        emit(mapped, changes.get(), skipRows);
      } catch (RuntimeException e) {
        undecodable(mapped, e);
      }
    }
  }

  /** The old and new states of the rows whose change may cascade. */
  private static Parents parents(Mapped mapped, List<Change> changes) {
    List<Serializable[]> rows = new ArrayList<>();
    for (Change change : changes) {
      if (visible(mapped, change.after) == null) {
        rows.add(change.before);
      } else if (mapped.children.stream()
          .flatMap(key -> key.parentColumns().stream())
          .anyMatch(column -> differs(mapped, column, List.of(change)))) {
        rows.add(change.before);
        rows.add(change.after);
      }
    }
    return new Parents(mapped.table, rows);
  }

  private static boolean differs(Mapped mapped, String name, List<Change> changes) {
    Column column = mapped.table.columnWithName(name);
    if (column == null) {
      return true;
    }
    int i = column.position() - 1;
    return changes.stream().anyMatch(c -> !Objects.deepEquals(c.before[i], c.after[i]));
  }

  private Optional<List<Change>> decode(RawEvent event, Mapped mapped) throws InterruptedException {
    try {
      if (!mapped.registered) {
        mapped.map.checkTimeFormats(mapped.table);
        read(EventType.TABLE_MAP, mapped.map.plainBody());
        mapped.registered = true;
      }
      int needed = Math.max(mapped.table.columns().size(), mapped.rowEnd + 1);
      List<Change> changes = changes(read(event.type(), event.body()), needed);
      for (Change change : changes) {
        if (change.before != null) {
          mapped.map.inflate(change.before);
        }
        if (change.after != null) {
          mapped.map.inflate(change.after);
        }
      }
      return Optional.of(changes);
    } catch (IOException | DataFormatException | RuntimeException e) {
      undecodable(mapped, e);
      return Optional.empty();
    }
  }

  private Object read(EventType type, byte[] body) throws IOException {
    var in = new ByteArrayInputStream(body);
    in.enterBlock(body.length);
    return decoders.getEventDataDeserializer(type).deserialize(in);
  }

  private static List<Change> changes(Object data, int columns) throws DataFormatException {
    List<Change> changes = new ArrayList<>();
    switch (data) {
      case WriteRowsEventData writes -> {
        requireAll(writes.getIncludedColumns(), columns);
        writes.getRows().forEach(row -> changes.add(new Change(null, row)));
      }
      case DeleteRowsEventData deletes -> {
        requireAll(deletes.getIncludedColumns(), columns);
        deletes.getRows().forEach(row -> changes.add(new Change(row, null)));
      }
      case UpdateRowsEventData updates -> {
        requireAll(updates.getIncludedColumnsBeforeUpdate(), columns);
        requireAll(updates.getIncludedColumns(), columns);
        updates.getRows().forEach(row -> changes.add(new Change(row.getKey(), row.getValue())));
      }
      case null, default ->
          throw new DataFormatException("the type of the binlog event is not supported");
    }
    return changes;
  }

  private static void requireAll(BitSet included, int columns) throws DataFormatException {
    if (included.nextClearBit(0) < columns) {
      throw new DataFormatException(
          "columns are missing from the binlog event; set binlog_row_image = FULL in all sessions");
    }
  }

  private void undecodable(Mapped mapped, Exception e) throws InterruptedException {
    if (mapped.captured) {
      log.debug("Failed to decode rows of {} at {}", mapped.map.id(), out.where(), e);
      Throwable cause = Throwables.getRootCause(e);
      out.suspect(
          mapped.map.id(),
          "its rows at %s cannot be decoded: %s"
              .formatted(out.where(), Objects.toString(cause.getMessage(), cause.toString())));
      tracker.recheck(mapped.map.id());
    }
  }

  private void emit(Mapped mapped, List<Change> changes, int skipRows) throws InterruptedException {
    TableId id = mapped.map.id();
    int counts = skipRows == UNCOUNTED ? 0 : 1;
    int row = 0;
    for (Change change : changes) {
      Serializable[] before = visible(mapped, change.before);
      Serializable[] after = visible(mapped, change.after);
      if (before == null && after == null) {
        continue;
      }
      if (row >= skipRows) {
        if (before != null && after != null && movesKey(mapped, before, after)) {
          // A task that resumes between the two repeats the delete, and does not lose the insert.
          out.row(id, before, null, row, counts * row);
          before = null;
        }
        out.row(id, before, after, row, counts * (row + 1));
      }
      row++;
    }
  }

  /** Returns a row as queries see it; null for a historical row of a versioned table. */
  private static Serializable[] visible(Mapped mapped, Serializable[] row) {
    if (row == null || (mapped.rowEnd >= 0 && !TableMap.isCurrent(row[mapped.rowEnd]))) {
      return null;
    }
    int declared = mapped.table.columns().size();
    return row.length == declared ? row : Arrays.copyOf(row, declared);
  }

  private static boolean movesKey(Mapped mapped, Serializable[] before, Serializable[] after) {
    for (int column : mapped.key) {
      if (!Objects.deepEquals(before[column], after[column])) {
        return true;
      }
    }
    return false;
  }
}
