package io.byssus.changes.columns;

import com.github.shyiko.mysql.binlog.event.EventType;
import com.github.shyiko.mysql.binlog.event.TableMapEventData;
import com.github.shyiko.mysql.binlog.event.deserialization.ColumnType;
import com.github.shyiko.mysql.binlog.event.deserialization.EventDeserializer;
import com.github.shyiko.mysql.binlog.event.deserialization.TableMapEventDataDeserializer;
import com.github.shyiko.mysql.binlog.io.ByteArrayInputStream;
import io.debezium.config.CommonConnectorConfig.EventProcessingFailureHandlingMode;
import io.debezium.connector.binlog.event.RowDeserializers;
import java.io.IOException;
import java.io.Serializable;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/** Reads rows from the binlog as Debezium does, except for dates and times; see {@link Times}. */
public final class BinlogRows {
  private static final EventProcessingFailureHandlingMode FAIL =
      EventProcessingFailureHandlingMode.FAIL;

  private BinlogRows() {}

  /** Lets a reader of events read rows so. */
  public static EventDeserializer readBy(EventDeserializer events) {
    Map<Long, TableMapEventData> tables = new HashMap<>();
    events.setEventDataDeserializer(
        EventType.TABLE_MAP,
        new TableMapEventDataDeserializer() {
          @Override
          public TableMapEventData deserialize(ByteArrayInputStream in) throws IOException {
            TableMapEventData table = super.deserialize(in);
            tables.put(table.getTableId(), table);
            return table;
          }
        });
    events.setEventDataDeserializer(EventType.WRITE_ROWS, new Writes(tables));
    events.setEventDataDeserializer(EventType.UPDATE_ROWS, new Updates(tables));
    events.setEventDataDeserializer(EventType.DELETE_ROWS, new Deletes(tables));
    events.setEventDataDeserializer(
        EventType.EXT_WRITE_ROWS, new Writes(tables).setMayContainExtraInformation(true));
    events.setEventDataDeserializer(
        EventType.EXT_UPDATE_ROWS, new Updates(tables).setMayContainExtraInformation(true));
    events.setEventDataDeserializer(
        EventType.EXT_DELETE_ROWS, new Deletes(tables).setMayContainExtraInformation(true));
    JsonCells.readBy(events, tables);
    return events;
  }

  /** Reads a cell if it holds a date or a time; otherwise reads nothing and returns null. */
  private static Serializable time(ColumnType type, int digits, ByteArrayInputStream in)
      throws IOException {
    return switch (type) {
      case DATE -> Times.readDate(in);
      case TIME -> Times.readOldTime(in);
      case TIME_V2 -> Times.readTime(digits, in);
      case DATETIME -> Times.readOldDateTime(in);
      case DATETIME_V2 -> Times.readDateTime(digits, in);
      case TIMESTAMP -> Instant.ofEpochSecond(in.readLong(4));
      case TIMESTAMP_V2 -> Times.readTimestamp(digits, in);
      case YEAR -> Times.readYear(in);
      default -> null;
    };
  }

  private static final class Writes extends RowDeserializers.WriteRowsDeserializer {
    Writes(Map<Long, TableMapEventData> tables) {
      super(tables, FAIL);
    }

    @Override
    protected Serializable deserializeCell(
        ColumnType type, int meta, int length, ByteArrayInputStream in) throws IOException {
      Serializable time = time(type, meta, in);
      return time == null ? super.deserializeCell(type, meta, length, in) : time;
    }
  }

  private static final class Updates extends RowDeserializers.UpdateRowsDeserializer {
    Updates(Map<Long, TableMapEventData> tables) {
      super(tables, FAIL);
    }

    @Override
    protected Serializable deserializeCell(
        ColumnType type, int meta, int length, ByteArrayInputStream in) throws IOException {
      Serializable time = time(type, meta, in);
      return time == null ? super.deserializeCell(type, meta, length, in) : time;
    }
  }

  private static final class Deletes extends RowDeserializers.DeleteRowsDeserializer {
    Deletes(Map<Long, TableMapEventData> tables) {
      super(tables, FAIL);
    }

    @Override
    protected Serializable deserializeCell(
        ColumnType type, int meta, int length, ByteArrayInputStream in) throws IOException {
      Serializable time = time(type, meta, in);
      return time == null ? super.deserializeCell(type, meta, length, in) : time;
    }
  }
}
