package io.byssus.changes.binlog;

import com.github.shyiko.mysql.binlog.event.DeleteRowsEventData;
import com.github.shyiko.mysql.binlog.event.Event;
import com.github.shyiko.mysql.binlog.event.EventData;
import com.github.shyiko.mysql.binlog.event.EventHeaderV4;
import com.github.shyiko.mysql.binlog.event.EventType;
import com.github.shyiko.mysql.binlog.event.RotateEventData;
import com.github.shyiko.mysql.binlog.event.TableMapEventData;
import com.github.shyiko.mysql.binlog.event.UpdateRowsEventData;
import com.github.shyiko.mysql.binlog.event.WriteRowsEventData;
import com.github.shyiko.mysql.binlog.event.deserialization.ColumnType;
import io.debezium.DebeziumException;
import io.debezium.relational.Table;
import io.debezium.relational.TableId;
import java.io.Serializable;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Rows as queries see them. To some tables MariaDB adds columns that only the binlog shows: a hash
 * for each long text that is to be unique, and with system versioning the times from and to which a
 * row was the current one. There a row that is deleted or changed stays, with an end. For one
 * thread.
 */
final class CurrentRows {
  /** The end of a current row, in seconds since 1970: the last that a TIMESTAMP has, by version. */
  private static final List<Long> NO_END = List.of((1L << 31) - 1, (1L << 32) - 1);

  private final Function<TableId, Table> tables;
  private final Map<Long, TableMapEventData> maps = new HashMap<>();

  /**
   * @param tables the tables as statements have declared them; null: unknown
   */
  CurrentRows(Function<TableId, Table> tables) {
    this.tables = tables;
  }

  /**
   * What is added to a table.
   *
   * @param declared how many columns come before
   * @param end which column contains the end of the time in which a row was current; -1: none
   */
  private record Added(int declared, int end) {
    boolean isCurrent(Serializable[] row) {
      return end < 0
          || !(row[end] instanceof TemporalAccessor time)
          || NO_END.contains(time.getLong(ChronoField.INSTANT_SECONDS));
    }

    Serializable[] without(Serializable[] row) {
      return Arrays.copyOf(row, declared);
    }

    List<Serializable[]> current(List<Serializable[]> rows) {
      return rows.stream().filter(this::isCurrent).map(this::without).toList();
    }
  }

  /** The event with the declared columns of current rows alone. */
  Event of(Event event) {
    EventData data = event.getData();
    if (data instanceof RotateEventData) {
      maps.clear();
    } else if (data instanceof TableMapEventData map) {
      maps.put(map.getTableId(), map);
    } else if (data instanceof WriteRowsEventData writes) {
      added(writes.getTableId()).ifPresent(a -> writes.setRows(a.current(writes.getRows())));
    } else if (data instanceof DeleteRowsEventData deletes) {
      added(deletes.getTableId()).ifPresent(a -> deletes.setRows(a.current(deletes.getRows())));
    } else if (data instanceof UpdateRowsEventData updates) {
      return added(updates.getTableId()).map(a -> updated(event, updates, a)).orElse(event);
    }
    return event;
  }

  /** Empty too where columns are missing for another reason, which Debezium reports. */
  private Optional<Added> added(long tableId) {
    TableMapEventData map = maps.get(tableId);
    Table table =
        map == null ? null : tables.apply(new TableId(map.getDatabase(), null, map.getTable()));
    if (table == null) {
      return Optional.empty();
    }
    byte[] types = map.getColumnTypes();
    int declared = table.columns().size();
    int next = declared;
    boolean versioned =
        types.length >= declared + 2
            && is(ColumnType.TIMESTAMP_V2, types[declared])
            && is(ColumnType.TIMESTAMP_V2, types[declared + 1]);
    if (versioned) {
      next += 2;
    }
    while (next < types.length && is(ColumnType.LONGLONG, types[next])) {
      next++;
    }
    return next > declared && next == types.length
        ? Optional.of(new Added(declared, versioned ? declared + 1 : -1))
        : Optional.empty();
  }

  private static boolean is(ColumnType type, byte code) {
    return type.getCode() == (code & 0xFF);
  }

  private static Event updated(Event event, UpdateRowsEventData updates, Added added) {
    List<Map.Entry<Serializable[], Serializable[]>> changed = new ArrayList<>();
    List<Serializable[]> ended = new ArrayList<>();
    for (Map.Entry<Serializable[], Serializable[]> row : updates.getRows()) {
      if (added.isCurrent(row.getKey()) && added.isCurrent(row.getValue())) {
        changed.add(Map.entry(added.without(row.getKey()), added.without(row.getValue())));
      } else if (added.isCurrent(row.getKey())) {
        ended.add(added.without(row.getKey()));
      }
    }
    if (ended.isEmpty()) {
      updates.setRows(changed);
      return event;
    }
    if (!changed.isEmpty()) {
      throw new DebeziumException("an event of the binlog both changes and deletes rows");
    }
    var deletes = new DeleteRowsEventData();
    deletes.setTableId(updates.getTableId());
    deletes.setIncludedColumns(updates.getIncludedColumnsBeforeUpdate());
    deletes.setRows(ended);
    EventHeaderV4 header = event.getHeader();
    header.setEventType(EventType.DELETE_ROWS);
    return new Event(header, deletes);
  }
}
